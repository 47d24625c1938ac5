// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of the journal. A thread prepares the next file while the current one is filled. It uses files again if
 * nothing in them is needed, else creates one. If the journal has reached its maximum size, it moves what is still
 * needed of the oldest file to RocksDB.
 */
final class SegmentPool implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStorage.class);

    /** The journal consists of this many files at its maximum size. */
    private static final int SEGMENTS = 16;

    private final Path directory;
    private final RocksOptions options;
    private final FreeSpace space;
    private final long segmentBytes;
    private final Checkpoint checkpoint;
    private final ThreadPoolExecutor executor;

    /** Segments that are needed, in the order of their records. The last one is being filled. Guarded by this. */
    private final Deque<Segment> used = new ArrayDeque<>();

    /** Used by the executor's thread only. */
    private final Deque<Segment> free = new ArrayDeque<>();

    private int lastNumber;
    private @Nullable Future<Segment> next;

    /** Whether the next segment may be prepared, but the disk had too little space for that. */
    private boolean isPostponed;

    /**
     * Prepares no segment yet, see {@link #prepareNext}.
     *
     * @param all the existing segments
     * @param needed those with needed records or copies of them, in the order of their records
     */
    SegmentPool(
            Path directory,
            RocksOptions options,
            FreeSpace space,
            Checkpoint checkpoint,
            String threadName,
            List<Segment> all,
            List<Segment> needed)
            throws IOException {
        this.directory = directory;
        this.options = options;
        this.space = space;
        this.checkpoint = checkpoint;
        segmentBytes = options.journalBytesMax() / SEGMENTS / Journal.BLOCK * Journal.BLOCK;
        // A killed process may have created a file whose name is not durable.
        DurableFiles.syncDirectory(directory);
        used.addAll(needed);
        for (Segment segment : all) {
            lastNumber = Math.max(lastNumber, number(segment.path()));
            if (!needed.contains(segment)) {
                release(segment);
            }
        }
        // The thread ends after one second without work.
        executor = new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
            Thread thread = new Thread(task, threadName);
            thread.setDaemon(true);
            return thread;
        });
        executor.allowCoreThreadTimeOut(true);
    }

    /** Returns all segments in the directory. */
    static List<Segment> list(Path directory) throws IOException {
        List<Segment> segments = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, path -> number(path) > 0)) {
            for (Path path : found) {
                segments.add(new Segment(path, Files.size(path)));
            }
        }
        return segments;
    }

    private static int number(Path path) {
        String name = String.valueOf(path.getFileName());
        return name.matches("[0-9]{1,9}") ? Integer.parseInt(name) : 0;
    }

    /**
     * Returns a segment for a record and for the records after it. Waits until one is ready.
     *
     * @param bytes the length of the record
     * @param sequence its sequence number
     */
    Segment take(long bytes, long sequence) throws IOException {
        Future<Segment> ready = next;
        if (bytes > segmentBytes) {
            ready = executor.submit(() -> create(bytes));
        } else if (isPostponed) {
            isPostponed = false;
            ready = executor.submit(this::prepare);
        } else if (ready == null) {
            ready = executor.submit(() -> free.isEmpty() ? create(segmentBytes) : free.remove());
        } else {
            next = null;
        }
        Segment taken = await(ready);
        taken.setFirstSequence(sequence);
        synchronized (this) {
            used.add(taken);
        }
        return taken;
    }

    /**
     * Begins to prepare the next segment, unless it has begun already. It may use one again whose records are not needed
     * any more. So call this when the first record of the current segment is on disk, and not before the last record of
     * the previous incarnation was repeated.
     */
    void prepareNext() {
        // A failed write of RocksDB cannot be repeated.
        isPostponed = next == null && !space.measure();
        if (next == null && !isPostponed) {
            next = executor.submit(this::prepare);
        }
    }

    private static Segment await(Future<Segment> ready) throws IOException {
        boolean isInterrupted = false;
        try {
            while (true) {
                try {
                    return ready.get();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                }
            }
        } catch (ExecutionException e) {
            throw new IOException("the next file of the journal is not ready: " + e.getCause(), e.getCause());
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private Segment prepare() throws IOException {
        while (free.isEmpty()) {
            List<Segment> needed = needed();
            int unused = checkpoint.countUnused(needed);
            // No record is written to a segment that another one follows.
            boolean hasFull = needed.size() > 1;
            if (unused == 0 && (!hasFull || hasRoom())) {
                try {
                    return create(segmentBytes);
                } catch (IOException e) {
                    if (!hasFull || executor.isShutdown()) {
                        throw e;
                    }
                    LOG.warn("{}: using the oldest file of the journal again: {}", directory, e.toString());
                }
            }
            recycle(needed, Math.max(1, unused));
        }
        return free.remove();
    }

    private synchronized List<Segment> needed() {
        return List.copyOf(used);
    }

    private void recycle(List<Segment> needed, int count) throws IOException {
        List<Segment> leaving = needed.subList(0, count);
        checkpoint.run(leaving, needed.get(count).firstSequence());
        synchronized (this) {
            used.removeAll(leaving);
        }
        for (Segment segment : leaving) {
            release(segment);
        }
    }

    private synchronized boolean hasRoom() {
        return used.stream().mapToLong(Segment::size).sum() + segmentBytes <= options.journalBytesMax();
    }

    private void release(Segment segment) throws IOException {
        if (segment.size() == segmentBytes) {
            free.add(segment);
        } else {
            Files.delete(segment.path());
        }
    }

    private Segment create(long bytes) throws IOException {
        Path path;
        synchronized (this) {
            path = directory.resolve(Integer.toString(++lastNumber));
        }
        // A larger segment is used only once.
        return Segment.create(path, bytes, options.fsync() && bytes == segmentBytes);
    }

    /** Waits until the thread has ended, because another storage may use the directory afterwards. */
    @Override
    public void close() {
        executor.shutdownNow();
        boolean isInterrupted = false;
        while (!executor.isTerminated()) {
            try {
                executor.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

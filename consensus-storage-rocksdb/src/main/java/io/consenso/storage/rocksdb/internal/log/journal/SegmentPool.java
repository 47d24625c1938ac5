// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.ForeignText;
import io.consenso.spi.StorageFullException;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.BusyFiles;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The files of the journal. A thread prepares the next file while the current one is filled. It uses files again if
 * nothing in them is needed, else creates one. If the {@link SpaceBudget} lets the journal grow no more, it moves what
 * is still needed of the oldest file to RocksDB. Each step may fail and be repeated. Thread-safe.
 */
public final class SegmentPool implements Closeable {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    private final Path directory;
    private final boolean fsync;
    private final SpaceBudget budget;
    private final long segmentBytes;
    private final Checkpoints checkpoint;
    private final ThreadPoolExecutor executor;

    /** Segments that are needed, in the order of their records. The last one is being filled. Guarded by this. */
    private final Deque<Segment> used = new ArrayDeque<>();

    /** Guarded by this. Only the executor's thread adds to it after the start. */
    private final Deque<Segment> free = new ArrayDeque<>();

    private final AtomicBoolean hasRefused = new AtomicBoolean();
    private volatile @Nullable Runnable onGrowth;
    private int lastNumber;

    /** The files up to this number are deleted when they are released, because their old records would stay. */
    private int lastRetired;

    /** Takes the needed entries out of segments, so that the pool can use them again. */
    public interface Checkpoints {
        /**
         * Returns how many of the first segments contain no needed entries. The last segment is not counted. The result may
         * be too high if a log changes meanwhile; {@link #run} then moves these entries.
         */
        int countUnused(List<Segment> segments);

        /**
         * Moves what is needed of these segments to RocksDB.
         *
         * @param from the sequence number of the first record that remains
         * @param use what happens to the segments afterwards
         */
        void run(List<Segment> leaving, long from, Use use) throws IOException;
    }

    /**
     * Uses no segment with records again until {@link #start}.
     *
     * @param all the existing segments
     * @param needed those with needed records or copies of them, in the order of their records
     */
    public SegmentPool(
            Path directory,
            boolean fsync,
            SpaceBudget budget,
            Checkpoints checkpoint,
            String threadName,
            List<Segment> all,
            List<Segment> needed)
            throws IOException {
        this.directory = directory;
        this.fsync = fsync;
        this.budget = budget;
        this.checkpoint = checkpoint;
        segmentBytes = budget.segmentBytes();
        // A killed process may have created a file whose name is not durable.
        DurableFiles.syncDirectory(directory);
        used.addAll(needed);
        Set<Segment> kept = Set.copyOf(needed);
        for (Segment segment : all) {
            lastNumber = Math.max(lastNumber, number(segment.path()));
            if (kept.contains(segment)) {
                continue;
            }
            if (free.isEmpty()
                    && segment.size() > 0
                    && segment.isAllocated()
                    && !budget.allows(Use.LOG_GROWTH, segmentBytes)) {
                // Keep this segment as the spare even if its size is unusual, because there is no space for a new one.
                free.add(segment);
            } else {
                release(segment);
            }
        }
        // The thread ends after one second without work.
        executor = new ThreadPoolExecutor(
                1,
                1,
                1,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Surroundings.library().threads(threadName));
        executor.allowCoreThreadTimeOut(true);
    }

    /** Returns all segments in the directory. */
    public static List<Segment> list(Path directory) throws IOException {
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
     * Allows checkpoints. Call this when the last record of the previous incarnation is on disk and applied.
     *
     * @param listener is called after each attempt to prepare a segment
     */
    public void start(Runnable listener) {
        onGrowth = listener;
        prepareNext();
    }

    /**
     * Returns a segment for a record of this length and for the records after it. Waits until one is ready.
     *
     * @throws StorageFullException if there is no space for one now
     */
    public Segment take(long bytes) throws IOException {
        Segment ready = poll(bytes);
        if (ready != null) {
            return ready;
        }
        try {
            return call(() -> onGrowth == null ? createFirst(bytes) : obtain(bytes));
        } catch (StorageFullException e) {
            hasRefused.set(true);
            if (bytes > Blocks.BYTES || onGrowth == null) {
                throw e;
            }
            // Elections, and with them queries, continue as long as there is any space.
            return call(() -> createSmall(bytes));
        }
    }

    private synchronized @Nullable Segment poll(long bytes) {
        for (Segment segment : free) {
            if (segment.size() >= bytes) {
                free.remove(segment);
                return segment;
            }
        }
        return null;
    }

    /** Reports that the first record of a segment is on disk. Only now may the segments before it be used again. */
    void opened(Segment segment, long sequence) {
        segment.setFirstSequence(sequence);
        synchronized (this) {
            used.add(segment);
        }
        prepareNext();
    }

    /**
     * Handles the failure of the first write to a segment. A segment above the usual size is not preallocated, so that
     * write may find the disk full. Then this deletes the segment, and throws {@link StorageFullException}.
     */
    void failed(Segment segment, IOException failure) throws IOException {
        if (segment.size() > segmentBytes && isFull(failure)) {
            BusyFiles.delete(segment.path());
            DurableFiles.syncDirectory(directory);
            hasRefused.set(true);
            throw new StorageFullException(segment + ": " + Diagnosis.describe(failure));
        }
    }

    /** Returns whether a write has found no space since the last call. */
    public boolean takeRefusal() {
        return hasRefused.getAndSet(false);
    }

    public synchronized boolean hasSpare() {
        return !free.isEmpty();
    }

    /** Returns the size of the segments that are needed. */
    public synchronized long usedBytes() {
        return bytesOf(used);
    }

    /** Returns whether the segment that is being filled is larger than a new one. */
    public synchronized boolean isFillingLargeSegment() {
        return !used.isEmpty() && used.getLast().size() > segmentBytes;
    }

    /** Returns the segments that are needed. The last one is being filled. */
    public synchronized List<Segment> needed() {
        return List.copyOf(used);
    }

    private static long bytesOf(Collection<Segment> segments) {
        return segments.stream().mapToLong(Segment::size).sum();
    }

    private void prepareNext() {
        Runnable listener = onGrowth;
        if (listener != null) {
            Future<?> _ = executor.submit(() -> {
                try {
                    prepare();
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    LOG.debug("{}: preparing a file failed, and is repeated", directory, e);
                }
                listener.run();
            });
        }
    }

    /** Prepares the next segment unless it is ready, and waits for that. */
    public void prepareSpare() throws IOException {
        run(this::prepare);
    }

    private void prepare() throws IOException {
        while (!hasSpare()) {
            Segment created = makeRoom(segmentBytes);
            if (created != null) {
                release(created);
            }
        }
    }

    /** Returns a segment for the writer. Tries twice, because RocksDB may report an earlier failure in the background. */
    private Segment obtain(long bytes) throws IOException {
        long size = Math.max(bytes, segmentBytes);
        int failures = 0;
        Segment found = poll(bytes);
        while (found == null) {
            try {
                Segment created = makeRoom(size);
                found = created != null ? created : poll(bytes);
            } catch (StorageFullException e) {
                throw e;
            } catch (IOException e) {
                if (++failures == 2) {
                    throw isFull(e) ? new StorageFullException(Diagnosis.describe(e)) : e;
                }
            }
        }
        return found;
    }

    private static boolean isFull(IOException failure) {
        return Diagnosis.kind(failure) == UnusableStorageException.Kind.FULL;
    }

    /** Returns a new segment of this size, or releases old ones and returns null. */
    private @Nullable Segment makeRoom(long size) throws IOException {
        List<Segment> needed = needed();
        int unused = checkpoint.countUnused(needed);
        long bytes = bytesOf(needed) + size;
        boolean isAllowed = bytes <= budget.journalBytesMax();
        boolean mayGrow = budget.allows(Use.LOG_HISTORY, bytes + size);
        deleteFree(mayGrow ? budget.journalBytesMax() - bytes : 0);
        // Only a segment with a successor can be recycled, because the last one still receives records.
        if (needed.size() <= 1) {
            return create(size);
        }
        if (isAllowed && (unused == 0 || size > segmentBytes) && mayGrow) {
            try {
                return create(size);
            } catch (IOException e) {
                if (executor.isShutdown()) {
                    // Closing should not wait for a checkpoint.
                    throw e;
                }
                LOG.debug("{}: using the oldest file of the journal again", directory, e);
            }
        }
        try {
            recycle(needed, Math.max(1, unused), Use.LOG_GROWTH);
            return null;
        } catch (IOException e) {
            if (!isAllowed || executor.isShutdown()) {
                throw e;
            }
            LOG.debug("{}: adding a file, because a checkpoint failed", directory, e);
            return create(size);
        }
    }

    private void recycle(List<Segment> needed, int count, Use use) throws IOException {
        List<Segment> leaving = needed.subList(0, count);
        checkpoint.run(leaving, needed.get(count).firstSequence(), use);
        synchronized (this) {
            used.removeAll(leaving);
        }
        for (Segment segment : leaving) {
            release(segment);
        }
    }

    /** Writes the floors and the names of all groups to RocksDB, and deletes the first segments if they are unused. */
    public void releaseUnused() throws IOException {
        run(() -> {
            List<Segment> needed = needed();
            recycle(needed, checkpoint.countUnused(needed), Use.CLEANUP);
            deleteFree(0);
        });
    }

    /** Returns whether {@link #releaseUnused} would free space. */
    public boolean hasUnused() {
        synchronized (this) {
            if (free.size() > 1) {
                return true;
            }
        }
        return checkpoint.countUnused(needed()) > 0;
    }

    /** Moves all segments before the one that is being filled to RocksDB. The writer waits for at most one of them. */
    public void releaseFull() throws IOException {
        List<Segment> full = needed();
        for (Segment segment : full.subList(0, full.size() - 1)) {
            run(() -> {
                List<Segment> needed = needed();
                if (needed.getFirst() == segment) {
                    recycle(needed, Math.max(1, checkpoint.countUnused(needed)), Use.CLEANUP);
                    deleteFree(0);
                }
            });
        }
    }

    /** Replaces the free segments by a new one, and uses none of the others again. Returns their highest number. */
    public int retireAll() throws IOException {
        return call(() -> {
            Segment fresh = create(segmentBytes);
            lastRetired = lastNumber - 1;
            List<Segment> old;
            synchronized (this) {
                old = List.copyOf(free);
                free.clear();
                free.add(fresh);
            }
            for (Segment segment : old) {
                release(segment);
            }
            return lastRetired;
        });
    }

    /** Throws unless the files up to this number are deleted. Makes that durable. */
    public void requireDeleted(int last) throws IOException {
        run(() -> {
            for (Segment segment : list(directory)) {
                if (number(segment.path()) <= last) {
                    throw new IOException(segment + " is not deleted");
                }
            }
            DurableFiles.syncDirectory(directory);
        });
    }

    /**
     * Gives the end of the spare segment back to the file system. Returns false if there is none, or if less than
     * {@code keptBytes} would remain.
     */
    public boolean shortenSpare(long bytes, long keptBytes) throws IOException {
        return call(() -> {
            Segment spare = poll(keptBytes + bytes);
            if (spare == null) {
                return false;
            }
            Segment shorter = new Segment(spare.path(), spare.size() - bytes);
            try (RandomAccessFile file = new RandomAccessFile(spare.path().toFile(), "rw")) {
                file.setLength(shorter.size());
            } finally {
                synchronized (this) {
                    free.addFirst(shorter);
                }
            }
            return true;
        });
    }

    /** Deletes free segments while they take more than so many bytes. One stays, the newest. */
    private void deleteFree(long bytesMax) throws IOException {
        while (true) {
            Segment segment;
            synchronized (this) {
                if (free.size() <= 1 || bytesOf(free) <= bytesMax) {
                    return;
                }
                segment = free.remove();
            }
            BusyFiles.delete(segment.path());
        }
    }

    private void release(Segment segment) throws IOException {
        if (segment.size() == segmentBytes && segment.isAllocated() && number(segment.path()) > lastRetired) {
            synchronized (this) {
                free.add(segment);
            }
        } else {
            BusyFiles.delete(segment.path());
        }
    }

    /** Returns a segment for the start of the storage, which may use the last free bytes. */
    private Segment createFirst(long bytes) throws IOException {
        long size = Math.max(bytes, segmentBytes);
        return budget.allows(Use.CLEANUP, size) ? createFile(size) : createSmall(bytes);
    }

    private Segment createSmall(long bytes) throws IOException {
        long size = Math.max(bytes, Math.min(segmentBytes, SpaceBudget.OVERHEAD_BYTES));
        budget.require(Use.CLEANUP, size);
        try {
            return createFile(size);
        } catch (IOException e) {
            throw isFull(e) ? new StorageFullException(Diagnosis.describe(e)) : e;
        }
    }

    private Segment create(long bytes) throws IOException {
        budget.require(Use.LOG_GROWTH, bytes);
        return createFile(bytes);
    }

    private Segment createFile(long bytes) throws IOException {
        // A larger segment is used only once.
        return Segment.create(directory.resolve(Integer.toString(++lastNumber)), bytes, fsync && bytes <= segmentBytes);
    }

    private interface Step {
        void run() throws IOException;
    }

    private void run(Step step) throws IOException {
        call(() -> {
            step.run();
            return true;
        });
    }

    /** Runs the task on the executor's thread, and waits for it in spite of interrupts. */
    private <T> T call(Callable<T> task) throws IOException {
        boolean isInterrupted = false;
        try {
            Future<T> result = executor.submit(task);
            while (true) {
                try {
                    return result.get();
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StorageFullException full) {
                throw full;
            }
            throw new IOException("releasing or adding a file of the journal failed: " + e.getCause(), e.getCause());
        } catch (RejectedExecutionException | CancellationException e) {
            throw new IOException("the storage is closed", e);
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Waits until the thread has ended, because another storage may use the directory afterwards. */
    @Override
    public void close() {
        for (Runnable task : executor.shutdownNow()) {
            if (task instanceof Future<?> awaited) {
                awaited.cancel(false);
            }
        }
        boolean isInterrupted = false;
        while (!executor.isTerminated()) {
            try {
                executor.awaitTermination(1, TimeUnit.MINUTES);
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

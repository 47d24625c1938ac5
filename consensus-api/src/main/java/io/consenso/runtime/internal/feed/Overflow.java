// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.feed.EventFile.Chunk;
import java.io.IOError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the older events of a state in the heap in temporary files, for one of two reasons.
 *
 * <ul>
 *   <li>Events are <em>spilled</em> if they are within {@code feedBytesMax}, but the node has no heap for them. Snapshots
 *       include them. If they cannot be read, the replica halts, and its next start rebuilds them.
 *   <li>The events of a {@link Burst} are in no snapshot. If a file fails, they are lost, and their readers are told so.
 * </ul>
 *
 * <p>Thread-safe, with one writer at a time. Creates a file without the lock, because that may wait for a sync.
 */
final class Overflow implements OlderEvents {
    private static final Logger LOG = ForeignText.logger(Feed.class);
    private static final int CHUNK_BYTES = 128 << 10;
    private static final int UNWRITTEN_BYTES_MAX = 256 << 10;
    private static final long FILE_BYTES_MIN = 16 << 20;

    /** From this many chunks on, only its size ends a chunk, and not its span of time, because each chunk takes heap. */
    private static final int TIMED_CHUNKS_MAX = 1_024;

    private final String name;
    private final LongSupplier bytesMax;
    private final FileSource source;

    // Written under the lock.
    private volatile @Nullable Place keptFrom;
    private volatile long writtenBytes;
    private volatile long oldestMillis = Long.MAX_VALUE;
    private volatile boolean isClosed;

    // Guarded by this.
    private final TreeMap<Place, Chunk> chunksByEnd =
            new TreeMap<>(Comparator.comparingLong(Place::index).thenComparingInt(Place::ordinal));
    private final ArrayDeque<EventBlock> unwritten = new ArrayDeque<>();
    private int unwrittenBytes;
    private @Nullable EventFile file;
    private boolean hasSpilled;

    /** Creates files that are deleted when they are closed. */
    interface FileSource {
        /** Creates a file that will have about this many bytes. */
        FileChannel create(long bytes) throws IOException;
    }

    /** @param bytesMax how much of the newest events of a burst must stay */
    Overflow(String name, LongSupplier bytesMax, FileSource source) {
        this.source = source;
        this.name = name;
        this.bytesMax = bytesMax;
    }

    /** Adds events of a burst. All earlier ones count as such from now on. */
    @Override
    public void append(EventBlock block) {
        try {
            if (add(block)) {
                prepareFile(Math.max(FILE_BYTES_MIN, writtenBytes / 4));
                flush();
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Returns whether the unwritten events are worth a write. */
    private synchronized boolean add(EventBlock block) {
        if (isClosed) {
            return false;
        }
        hasSpilled = false;
        unwritten.add(block);
        unwrittenBytes += block.events().length();
        long keptBytes = bytesMax.getAsLong();
        dropWhile((_, laterBytes) -> laterBytes >= keptBytes);
        return unwrittenBytes >= UNWRITTEN_BYTES_MAX;
    }

    /**
     * Writes spilled events. If that fails, the earlier ones stay.
     *
     * @param keptBytes about how much will stay, which decides the size of the files
     */
    void spill(EventBlock block, long keptBytes) throws IOException {
        prepareFile(Math.max(CHUNK_BYTES, Math.max(keptBytes, writtenBytes) / 2));
        synchronized (this) {
            flush();
            write(block);
            hasSpilled = true;
            publishStart();
        }
    }

    private void prepareFile(long bytes) throws IOException {
        synchronized (this) {
            if (file != null && file.length() < bytes) {
                return;
            }
        }
        var created = new EventFile(source.create(bytes));
        synchronized (this) {
            if (isClosed) {
                created.release();
            } else {
                replaceFile(created);
            }
        }
    }

    private void replaceFile(@Nullable EventFile next) {
        if (file != null) {
            file.release();
        }
        file = next;
    }

    private synchronized void flush() throws IOException {
        while (!unwritten.isEmpty()) {
            write(unwritten.getFirst());
            unwrittenBytes -= unwritten.remove().events().length();
        }
    }

    private void write(EventBlock block) throws IOException {
        EventFile target = file;
        if (target == null) {
            throw new ClosedChannelException();
        }
        Chunk last = chunksByEnd.isEmpty() ? null : chunksByEnd.lastEntry().getValue();
        boolean extendsLast = last != null
                && last.file().equals(target)
                && last.length() + block.events().length() <= CHUNK_BYTES
                && (block.lastMillis() - last.firstMillis() <= EventExpiry.PRECISION_MILLIS
                        || chunksByEnd.size() >= TIMED_CHUNKS_MAX);
        Chunk written = target.append(block, extendsLast ? last : null);
        if (extendsLast) {
            chunksByEnd.pollLastEntry();
        }
        chunksByEnd.put(written.end(), written);
        long total = writtenBytes + block.events().length();
        writtenBytes = total;
    }

    /** Drops the oldest events while the condition holds for their end and for the size of the later ones. */
    synchronized void dropWhile(BiPredicate<Place, Long> mayGo) {
        while (!chunksByEnd.isEmpty()) {
            Chunk oldest = chunksByEnd.firstEntry().getValue();
            long laterBytes = writtenBytes - oldest.length();
            if (!mayGo.test(oldest.end(), laterBytes + unwrittenBytes)) {
                break;
            }
            chunksByEnd.pollFirstEntry();
            writtenBytes = laterBytes;
            oldest.file().release();
        }
        while (chunksByEnd.isEmpty()
                && !unwritten.isEmpty()
                && mayGo.test(
                        unwritten.getFirst().end(),
                        (long) unwrittenBytes - unwritten.getFirst().events().length())) {
            unwrittenBytes -= unwritten.remove().events().length();
        }
        publishStart();
    }

    @Override
    public synchronized long dropBefore(long keptMillis, boolean isExact, BiPredicate<Place, Long> mayGo) {
        dropWhile((end, laterBytes) -> endOfFirstChunk() < keptMillis && mayGo.test(end, laterBytes));
        if (isExact) {
            leaveFileWithDroppedEvents();
        }
        return endOfFirstChunk();
    }

    /** A file keeps the bytes of its dropped chunks until it is closed. So this copies its other chunks to a new file. */
    private void leaveFileWithDroppedEvents() {
        if (chunksByEnd.isEmpty()) {
            replaceFile(null);
        } else if (chunksByEnd.firstEntry().getValue().offset() > 0) {
            try {
                copyChunksOf(chunksByEnd.firstEntry().getValue().file());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void copyChunksOf(EventFile old) throws IOException {
        var copy = new EventFile(source.create(old.length()));
        try {
            for (Map.Entry<Place, Chunk> each : chunksByEnd.entrySet()) {
                if (each.getValue().file().equals(old)) {
                    each.setValue(copy.append(each.getValue().read(), null));
                    old.release();
                }
            }
        } finally {
            copy.release();
            if (old.equals(file)) {
                replaceFile(null);
            }
        }
    }

    private long endOfFirstChunk() {
        return chunksByEnd.isEmpty()
                ? Long.MAX_VALUE
                : chunksByEnd.firstEntry().getValue().lastMillis();
    }

    private void publishStart() {
        Chunk first = chunksByEnd.isEmpty() ? null : chunksByEnd.firstEntry().getValue();
        keptFrom = first != null
                ? first.start()
                : unwritten.isEmpty() ? null : unwritten.getFirst().start();
        oldestMillis = first != null
                ? first.firstMillis()
                : unwritten.isEmpty() ? Long.MAX_VALUE : unwritten.getFirst().firstMillis();
    }

    @Override
    public @Nullable Place keptFrom() {
        return keptFrom;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    @Override
    public long oldestMillis() {
        return oldestMillis;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Returns the newest spilled events, of at least this size if there are so many. */
    synchronized CapturedEvents capture(long bytes) {
        ArrayDeque<Chunk> chunks = new ArrayDeque<>();
        long missing = hasSpilled ? bytes : 0;
        for (var all = chunksByEnd.descendingMap().values().iterator(); missing > 0 && all.hasNext(); ) {
            chunks.addFirst(all.next());
            missing -= chunks.getFirst().length();
        }
        return new CapturedEvents(List.copyOf(chunks));
    }

    @Override
    public synchronized List<Part> read(Place from, int bytes) {
        Place start = keptFrom;
        if (start == null || from.isBefore(start)) {
            return List.of();
        }
        Map.Entry<Place, Chunk> found = chunksByEnd.higherEntry(from);
        if (found == null) {
            return unwritten.stream()
                    .filter(block -> from.isBefore(block.end()))
                    .map(block -> new Part(block.events(), block.end()))
                    .toList();
        }
        try {
            return List.of(new Part(found.getValue().read().events(), found.getKey()));
        } catch (IOException e) {
            if (hasSpilled) {
                throw new IOError(e);
            }
            fail(e);
            return List.of();
        }
    }

    private void fail(IOException cause) {
        LOG.warn(
                "{}: subscribers lose events, because more than feedBytesMax came at once and a temporary file has"
                        + " failed; raise that option, or free some space on the disk of the storage",
                name,
                cause);
        close();
    }

    /** Drops all events, also later ones. */
    synchronized void close() {
        isClosed = true;
        dropWhile((_, _) -> true);
        replaceFile(null);
    }
}

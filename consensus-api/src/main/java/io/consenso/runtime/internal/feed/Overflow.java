// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.internal.memory.DirectMemory;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the events of a {@link Burst} for a state in the heap, in temporary files. They are in no snapshot. If a file fails,
 * all of them are lost, and their readers are told so. Thread-safe.
 */
final class Overflow implements OlderEvents {
    private static final Logger LOG = ForeignText.logger(Feed.class);
    private static final int CHUNK_BYTES = 256 << 10;
    private static final long FILE_BYTES_MIN = 16 << 20;

    private final String name;
    private final LongSupplier bytesMax;
    private final FileSource source;
    private volatile @Nullable Place keptFrom;

    // Guarded by this.
    private final TreeMap<Place, Chunk> chunksByEnd =
            new TreeMap<>(Comparator.comparingLong(Place::index).thenComparingInt(Place::ordinal));
    private final ArrayDeque<FileChannel> files = new ArrayDeque<>();
    private final ArrayDeque<EventBlock> unwritten = new ArrayDeque<>();
    private int unwrittenBytes;
    private long writtenBytes;
    private long fileBytes;
    private long fileBytesMax;
    private boolean isClosed;

    private record Chunk(FileChannel file, long offset, int length) {}

    /** Creates files that are deleted when they are closed. */
    interface FileSource {
        /** Creates a file that will have about this many bytes. */
        FileChannel create(long bytes) throws IOException;
    }

    /** @param bytesMax how much of the newest events must stay */
    Overflow(String name, LongSupplier bytesMax, FileSource source) {
        this.source = source;
        this.name = name;
        this.bytesMax = bytesMax;
    }

    /** One thread at a time. Creates a file without the lock, because that may wait for a sync. */
    @Override
    public void append(EventBlock block) {
        try {
            long newFileBytes = add(block);
            if (newFileBytes > 0) {
                beginFile(source.create(newFileBytes), newFileBytes);
            }
        } catch (IOException e) {
            fail(e);
        }
    }

    /** Returns the size of the file that must be created first, or 0. */
    private synchronized long add(EventBlock block) throws IOException {
        if (isClosed) {
            return 0;
        } else if (keptFrom == null) {
            keptFrom = block.start();
        }
        unwritten.add(block);
        unwrittenBytes += block.events().length();
        dropOldest(bytesMax.getAsLong());
        if (unwrittenBytes < CHUNK_BYTES) {
            return 0;
        } else if (files.isEmpty() || fileBytes >= fileBytesMax) {
            return Math.max(FILE_BYTES_MIN, writtenBytes / 4);
        }
        write();
        return 0;
    }

    private synchronized void beginFile(FileChannel file, long bytes) throws IOException {
        if (isClosed) {
            file.close();
            return;
        }
        files.add(file);
        fileBytes = 0;
        fileBytesMax = bytes;
        write();
    }

    private void dropOldest(long keptBytes) throws IOException {
        while (!chunksByEnd.isEmpty()) {
            Map.Entry<Place, Chunk> oldest = chunksByEnd.firstEntry();
            if (writtenBytes + unwrittenBytes - oldest.getValue().length() < keptBytes) {
                return;
            }
            chunksByEnd.pollFirstEntry();
            keptFrom = oldest.getKey();
            writtenBytes -= oldest.getValue().length();
            if (chunksByEnd.isEmpty() || chunksByEnd.firstEntry().getValue().offset() == 0) {
                files.remove().close();
            }
        }
        while (unwritten.size() > 1
                && unwrittenBytes - unwritten.getFirst().events().length() >= keptBytes) {
            EventBlock oldest = unwritten.remove();
            keptFrom = oldest.end();
            unwrittenBytes -= oldest.events().length();
        }
    }

    private void write() throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(unwrittenBytes);
        unwritten.forEach(block -> block.events().copyTo(chunk));
        for (chunk.flip(); hasNextPiece(chunk); ) {
            files.getLast().write(chunk, fileBytes + chunk.position());
        }
        chunksByEnd.put(unwritten.getLast().end(), new Chunk(files.getLast(), fileBytes, unwrittenBytes));
        fileBytes += unwrittenBytes;
        writtenBytes += unwrittenBytes;
        unwritten.clear();
        unwrittenBytes = 0;
    }

    @Override
    public @Nullable Place keptFrom() {
        return keptFrom;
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
            return List.of(new Part(read(found.getValue()), found.getKey()));
        } catch (IOException e) {
            fail(e);
            return List.of();
        }
    }

    private static Bytes read(Chunk chunk) throws IOException {
        ByteBuffer events = ByteBuffer.allocate(chunk.length());
        while (hasNextPiece(events)) {
            if (chunk.file().read(events, chunk.offset() + events.position()) < 0) {
                throw new EOFException("the file is too short");
            }
        }
        return Bytes.wrap(events.array());
    }

    /** Sets the limit of the buffer for the next read or write. Returns false at its end. */
    private static boolean hasNextPiece(ByteBuffer buffer) {
        int at = buffer.position();
        return buffer.limit(at + DirectMemory.pieceBytes(buffer.capacity() - at))
                .hasRemaining();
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
        keptFrom = null;
        chunksByEnd.clear();
        unwritten.clear();
        while (!files.isEmpty()) {
            try {
                files.remove().close();
            } catch (IOException e) {
                LOG.debug("{}: cannot close a temporary file of the feed", name, e);
            }
        }
    }
}

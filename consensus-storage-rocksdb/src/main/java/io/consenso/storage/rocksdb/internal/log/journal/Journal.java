// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes changes durable. Each call appends one record, with one write unless direct memory is scarce. A record begins
 * at a new block, so no write touches a block of an earlier record.
 *
 * <p>Only one thread at a time may append. After an exception, do not append again, unless it is a {@link
 * StorageFullException}.
 */
public final class Journal implements Closeable {
    private final SegmentPool pool;
    private final long storageId;
    private final long incarnation;
    private final boolean fsync;
    private final EntryRecord.Writer entries = new EntryRecord.Writer();
    private final RecordBuffers buffers = new RecordBuffers();

    /** The last record before the storage was opened. */
    private final @Nullable JournalRecord last;

    private @Nullable Segment segment;
    private @Nullable SegmentFile file;
    private long position;
    private volatile long sequence;
    private volatile long writtenBytes;

    /** Call {@link #repeat} first. */
    public Journal(SegmentPool pool, Identity identity, boolean fsync, RecoveredJournal found) throws IOException {
        this.pool = pool;
        storageId = identity.storageId();
        incarnation = identity.incarnation();
        this.fsync = fsync;
        last = found.last();
        sequence = found.sequence() - 1;
        // A write to a hole of a sparse copy would need space.
        if (last != null && (last.segment().isAllocated() || !pool.hasSpare())) {
            segment = last.segment();
            file = new SegmentFile(segment.path(), fsync);
            position = last.end();
        }
    }

    /** Returns the sequence number of the last record, which is on disk. */
    public long sequence() {
        return sequence;
    }

    /** Returns the size of all records since the storage was opened. */
    public long writtenBytes() {
        return writtenBytes;
    }

    /** Writes the changes in one record. Afterwards they know the places of their entries. */
    public void append(List<GroupChange> changes) throws IOException {
        long bytesMax = 0;
        for (GroupChange change : changes) {
            bytesMax += change.bytesMax();
        }
        long number = sequence + 1;
        ByteBuffer record = buffer(bytesMax);
        Segment target = segment(record, !changes.isEmpty());
        for (GroupChange change : changes) {
            change.encode(record, target, position, entries);
        }
        write(number, record, target);
    }

    /**
     * Writes the last record of the previous incarnation again, with the same sequence number. Its first copy may be only
     * in a cache, if the process was killed or the write failed. Returns the changes in the new copy. If there was no
     * record, writes an empty one.
     */
    public List<GroupChange> repeat() throws IOException {
        ByteBuffer content = last == null ? ByteBuffer.allocate(0) : last.content(new SegmentReader(0));
        long number = sequence + 1;
        ByteBuffer record = buffer(content.remaining());
        Segment target = segment(record, false);
        JournalRecord copy = new JournalRecord(target, position, content.remaining(), number, incarnation);
        record.put(content.duplicate());
        write(number, record, target);
        return copy.changes(content);
    }

    /** Continues after the last record of the previous incarnation, with an empty one. The last one must be on disk. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the writer changes it
    public void skipRepeat() throws IOException {
        sequence++;
        append(List.of());
    }

    /** Returns a buffer for a record with this content. Its limit is an upper bound of the record's length. */
    private ByteBuffer buffer(long contentMax) throws IOException {
        long bytes = Blocks.roundUp(JournalRecord.HEADER + contentMax);
        if (bytes > 1 << 30) {
            throw new IOException("a write of " + contentMax + " bytes is too large");
        }
        return buffers.take((int) bytes).position(JournalRecord.HEADER);
    }

    /**
     * Returns the segment for the record. Takes a new one if the current one has no room.
     *
     * @param keepsEnd whether the last blocks stay free for starts on a full disk, unless another file is ready
     */
    private Segment segment(ByteBuffer record, boolean keepsEnd) throws IOException {
        Segment current = segment;
        long left = current == null ? -1 : current.size() - position - record.limit();
        if (current == null
                || left < 0
                || (keepsEnd && left < current.size() / 64 / Blocks.BYTES * Blocks.BYTES && !pool.hasSpare())) {
            current = pool.take(record.limit());
            use(current);
        }
        return current;
    }

    /** Makes the next record begin this segment, which is from the pool. */
    public void use(Segment next) throws IOException {
        close();
        segment = next;
        file = new SegmentFile(next.path(), fsync);
        position = 0;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the writer changes it
    private void write(long number, ByteBuffer record, Segment target) throws IOException {
        if (file == null) {
            throw new IOException("the journal is closed");
        }
        JournalRecord.seal(record, storageId, incarnation, number);
        try {
            buffers.write(record, file, position);
        } catch (IOException e) {
            if (position == 0) {
                close();
                segment = null;
                pool.failed(target, e);
            }
            throw e;
        }
        if (position == 0) {
            pool.opened(target, number);
        }
        position += record.limit();
        writtenBytes += record.limit();
        sequence = number;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}

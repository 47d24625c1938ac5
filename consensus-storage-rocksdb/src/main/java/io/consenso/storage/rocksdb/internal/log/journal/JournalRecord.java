// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A record of the journal. A record begins at a block boundary with a header: storage id (8 bytes), incarnation
 * (8), sequence number (8), length of the content (4), and a CRC-32C over the header and the content (4). The content is
 * a list of {@link GroupChange}s.
 *
 * @param segment the file
 * @param at the offset of the header
 * @param length the length of the content
 * @param sequence the sequence number
 * @param incarnation the incarnation of the storage that wrote the record
 * @param checksum the checksum of the bytes that were read
 * @param isValid whether the header has this checksum
 */
public record JournalRecord(
        Segment segment, long at, int length, long sequence, long incarnation, int checksum, boolean isValid) {
    public static final int HEADER = 3 * Long.BYTES + 2 * Integer.BYTES;
    private static final int CHECKSUM = HEADER - Integer.BYTES;
    private static final byte[] ZEROS = new byte[Blocks.BYTES];
    private static final int PIECE_BYTES = 256 << 10;

    /** Describes a record that is about to be written. Its {@link #content} cannot be read. */
    JournalRecord(Segment segment, long at, int length, long sequence, long incarnation) {
        this(segment, at, length, sequence, incarnation, 0, false);
    }

    /** Writes the header of a complete record, and zeros up to the next block. The record begins at offset 0. */
    static void seal(ByteBuffer record, long storageId, long incarnation, long sequence) {
        int end = record.position();
        record.putLong(0, storageId)
                .putLong(Long.BYTES, incarnation)
                .putLong(2 * Long.BYTES, sequence)
                .putInt(3 * Long.BYTES, end - HEADER);
        record.putInt(CHECKSUM, checksum(record, 0, end));
        record.put(ZEROS, 0, Math.floorMod(-end, Blocks.BYTES)).flip();
    }

    /** Returns the bits in which the stored checksum of the record that fills the buffer differs from that of its bytes. */
    static int mismatch(ByteBuffer record) {
        return record.getInt(CHECKSUM) ^ checksum(record, 0, record.limit());
    }

    private static int checksum(ByteBuffer buffer, int at, int end) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().limit(at + CHECKSUM).position(at));
        crc.update(buffer.duplicate().limit(end).position(at + HEADER));
        return (int) crc.getValue();
    }

    /**
     * Reads the record that begins at this block, in pieces. Returns null if the block has no header of this storage with
     * at least the sequence number {@code from}.
     */
    static @Nullable JournalRecord read(SegmentReader reader, Segment segment, long at, long storageId, long from)
            throws IOException {
        ByteBuffer header = reader.read(segment, at, HEADER);
        long incarnation = header.getLong(Long.BYTES);
        long sequence = header.getLong(2 * Long.BYTES);
        int length = header.getInt(3 * Long.BYTES);
        int stored = header.getInt(CHECKSUM);
        long lengthMax = Math.min(segment.size() - at, Integer.MAX_VALUE) - HEADER;
        if (header.getLong(0) != storageId || sequence < from || length < 0 || length > lengthMax) {
            return null;
        }
        CRC32C crc = new CRC32C();
        crc.update(header.limit(CHECKSUM));
        for (long done = 0; done < length; done += PIECE_BYTES) {
            crc.update(reader.read(segment, at + HEADER + done, (int) Math.min(PIECE_BYTES, length - done)));
        }
        int checksum = (int) crc.getValue();
        return new JournalRecord(segment, at, length, sequence, incarnation, checksum, checksum == stored);
    }

    /** Reads the record after this one, which a {@link JournalScan} has found valid. */
    public JournalRecord next(SegmentReader reader, long storageId) throws IOException {
        JournalRecord next = read(reader, segment, end(), storageId, sequence + 1);
        if (next == null || !next.isValid || next.sequence != sequence + 1 || next.incarnation != incarnation) {
            throw changed(sequence + 1);
        }
        return next;
    }

    /** Returns the offset of the next record. */
    public long end() {
        return Blocks.roundUp(at + HEADER + length);
    }

    /** Reads the content again, and checks that it is the same. After a failed write, cache and disk may differ. */
    public ByteBuffer content(SegmentReader reader) throws IOException {
        ByteBuffer record = reader.read(segment, at, HEADER + length);
        if (checksum(record, 0, HEADER + length) != checksum) {
            throw changed(sequence);
        }
        return record.slice(HEADER, length);
    }

    private IOException changed(long number) {
        return new IOException("record " + number + " in " + segment + " has changed while it was read");
    }

    /** Returns the changes in the content of this record. */
    public List<GroupChange> changes(ByteBuffer content) throws DamagedRecordException {
        List<GroupChange> changes = new ArrayList<>();
        try {
            while (content.hasRemaining()) {
                changes.add(GroupChange.decode(content, segment, at + HEADER));
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new DamagedRecordException("record " + sequence + " in " + segment + " has invalid content: " + e);
        }
        return changes;
    }
}

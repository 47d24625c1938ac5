// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A valid record of the journal. A record begins at a block boundary with a header: storage id (8 bytes), incarnation
 * (8), sequence number (8), length of the content (4), and a CRC-32C over the header and the content (4). The content is
 * a list of {@link GroupChange}s.
 *
 * @param segment the file
 * @param at the offset of the header
 * @param length the length of the content
 * @param sequence the sequence number
 * @param incarnation the incarnation of the storage that wrote the record
 */
record JournalRecord(Segment segment, long at, int length, long sequence, long incarnation) {
    static final int HEADER = 3 * Long.BYTES + 2 * Integer.BYTES;
    private static final int CHECKSUM = HEADER - Integer.BYTES;
    private static final byte[] ZEROS = new byte[Journal.BLOCK];

    /** Writes the header of a complete record, and zeros up to the next block. The record begins at offset 0. */
    static void seal(ByteBuffer record, long storageId, long incarnation, long sequence) {
        int end = record.position();
        record.putLong(0, storageId)
                .putLong(Long.BYTES, incarnation)
                .putLong(2 * Long.BYTES, sequence)
                .putInt(3 * Long.BYTES, end - HEADER);
        record.putInt(CHECKSUM, checksum(record, 0, end));
        record.put(ZEROS, 0, Math.floorMod(-end, Journal.BLOCK)).flip();
    }

    private static int checksum(ByteBuffer buffer, int at, int end) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.duplicate().limit(at + CHECKSUM).position(at));
        crc.update(buffer.duplicate().limit(end).position(at + HEADER));
        return (int) crc.getValue();
    }

    /**
     * Returns the valid records of this storage in a segment whose sequence number is not below {@code from}. Reads
     * everything, because valid records may follow damaged ones.
     */
    static List<JournalRecord> find(SegmentReader reader, Segment segment, long storageId, long from)
            throws IOException {
        List<JournalRecord> found = new ArrayList<>();
        ByteBuffer content = reader.read(segment, 0, Math.toIntExact(segment.size()));
        int at = 0;
        while (at < content.capacity()) {
            boolean isCandidate = content.getLong(at) == storageId && content.getLong(at + 2 * Long.BYTES) >= from;
            JournalRecord record = isCandidate ? read(segment, content, at) : null;
            if (record != null) {
                found.add(record);
            }
            at = record == null ? at + Journal.BLOCK : (int) record.end();
        }
        return found;
    }

    private static @Nullable JournalRecord read(Segment segment, ByteBuffer content, int at) {
        int length = content.getInt(at + 3 * Long.BYTES);
        if (length < 0
                || length > content.capacity() - at - HEADER
                || content.getInt(at + CHECKSUM) != checksum(content, at, at + HEADER + length)) {
            return null;
        }
        return new JournalRecord(
                segment, at, length, content.getLong(at + 2 * Long.BYTES), content.getLong(at + Long.BYTES));
    }

    /** Returns the offset of the next record. */
    long end() {
        return Journal.roundUp(at + HEADER + length);
    }

    /** Reads the content again. */
    ByteBuffer content(SegmentReader reader) throws IOException {
        return reader.read(segment, at + HEADER, length);
    }

    /** Returns the changes in the content of this record. */
    List<GroupChange> changes(ByteBuffer content) throws DamagedRecordException {
        List<GroupChange> changes = new ArrayList<>();
        while (content.hasRemaining()) {
            changes.add(GroupChange.decode(content, segment, at + HEADER));
        }
        return changes;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive entries of a group that are stored one after the other in the journal.
 *
 * @param first the first index
 * @param last the last index
 * @param segment the file
 * @param at the offset of the first stored entry
 * @param bytes the length of all stored entries
 * @param skipped how many stored entries precede the first index; they were replaced or deleted later
 */
public record JournalRun(long first, long last, Segment segment, long at, int bytes, long skipped) {
    /** The index (8 bytes) and the length (4) before each {@code EntryRecord}. */
    public static final int PREFIX = Long.BYTES + Integer.BYTES;

    /** {@link JournalIndex} has 16 bits for numbers of entries. */
    static final int ENTRIES_MAX = 1 << 16;

    public JournalRun {
        if (skipped + last - first >= ENTRIES_MAX) {
            throw new IllegalArgumentException("a run has too many entries: " + (first - skipped) + " to " + last);
        }
    }

    /** Returns the part of this run between the two indexes, both inclusive. */
    JournalRun between(long from, long to) {
        return new JournalRun(from, to, segment, at, bytes, skipped + from - first);
    }

    /** Reads the {@code EntryRecord}s from this index on, up to one that cannot be found. Throws if that is the first. */
    public List<byte[]> records(SegmentReader reader, String group, long from) throws IOException {
        ByteBuffer content = reader.read(segment, at, bytes);
        List<byte[]> records = new ArrayList<>();
        for (long index = first - skipped; index <= last; index++) {
            long found = content.remaining() < PREFIX ? -1 : content.getLong();
            int length = found == index ? content.getInt() : -1;
            if (length < 0 || length > content.remaining()) {
                if (!records.isEmpty()) {
                    break;
                }
                throw new DamagedRecordException(group, index, "it is not where it was written in " + segment);
            }
            if (index >= from) {
                byte[] record = new byte[length];
                content.get(record);
                records.add(record);
            } else {
                content.position(content.position() + length);
            }
        }
        return records;
    }
}

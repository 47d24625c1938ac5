// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Finds the records in the files of a journal. Its memory does not grow with the length of the files. */
public final class JournalScan {
    private final List<Extent> extents = new ArrayList<>();
    private final List<JournalRecord> invalid = new ArrayList<>();

    /** Records of one incarnation that have consecutive numbers and follow each other in one file. */
    public record Extent(JournalRecord first, JournalRecord last) {
        public long incarnation() {
            return first.incarnation();
        }

        public Segment segment() {
            return first.segment();
        }

        private boolean isContinuedBy(JournalRecord next) {
            return next.isValid()
                    && next.segment() == segment()
                    && next.at() == last.end()
                    && next.sequence() == last.sequence() + 1
                    && next.incarnation() == incarnation();
        }
    }

    private JournalScan() {}

    /**
     * Finds the records of this storage whose sequence number is not below {@code from}. Reads everything, because valid
     * records may follow damaged ones.
     */
    public static JournalScan of(SegmentReader reader, List<Segment> segments, long storageId, long from)
            throws IOException {
        JournalScan scan = new JournalScan();
        for (Segment segment : segments) {
            long at = 0;
            while (at < segment.size()) {
                JournalRecord record = JournalRecord.read(reader, segment, at, storageId, from);
                if (record == null) {
                    at += Blocks.BYTES;
                } else if (record.isValid()) {
                    scan.add(record);
                    at = record.end();
                } else {
                    scan.invalid.add(record);
                    at += Blocks.BYTES;
                }
            }
        }
        return scan;
    }

    /** Adds a record that counts as valid. */
    void add(JournalRecord record) {
        int last = extents.size() - 1;
        if (last >= 0 && extents.get(last).isContinuedBy(record)) {
            extents.set(last, new Extent(extents.get(last).first(), record));
        } else {
            extents.add(new Extent(record, record));
        }
    }

    /** Returns the valid records, in no order. */
    public List<Extent> extents() {
        return List.copyOf(extents);
    }

    /** Returns the records that do not match their checksum: torn writes and damage. Any field may be wrong. */
    public List<JournalRecord> invalid() {
        return List.copyOf(invalid);
    }
}

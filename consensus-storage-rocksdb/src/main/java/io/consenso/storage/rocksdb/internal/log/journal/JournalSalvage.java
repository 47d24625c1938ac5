// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Saves records of the journal that were on disk completely, and whose damage is confined to their entries. A snapshot can
 * replace such entries. Nothing can replace the other parts of a record, such as a vote.
 *
 * <p>The record and each entry have a CRC-32C. This checksum is linear: the mismatch of an entry determines by how much its
 * damage changes the checksum of the record. If that explains the whole mismatch of the record, the rest of it is intact.
 *
 * <p>The storage opens if only the entries of a record are damaged. It refuses other damage in a record if a later
 * record exists or the mark covers it.
 */
public final class JournalSalvage {
    private JournalSalvage() {}

    /** The place of a damaged entry in its record, and the bits in which its checksum is wrong. */
    private record Mismatch(int at, int end, int bits) {}

    /**
     * Adds the records that can be saved to the scan.
     *
     * @param chain the chain of the valid records
     * @param acknowledged the highest sequence number that is known to have been on disk
     * @param started the last incarnation whose start was completed
     */
    public static void run(SegmentReader reader, JournalScan scan, RecordChain chain, long acknowledged, long started)
            throws IOException {
        List<JournalRecord> candidates = new ArrayList<>(scan.invalid());
        candidates.sort(Comparator.comparingLong(JournalRecord::sequence).reversed());
        for (JournalRecord record : candidates) {
            long sequence = record.sequence();
            boolean isMissing = sequence > chain.last()
                    ? sequence <= acknowledged
                    : chain.gaps().stream().anyMatch(gap -> gap.first() <= sequence && sequence <= gap.last());
            // An earlier incarnation may have left a torn write with the same number.
            boolean wasComplete =
                    isFollowed(record, scan) || (sequence == acknowledged && record.incarnation() >= started);
            if (isMissing
                    && wasComplete
                    && isConfined(reader.read(record.segment(), record.at(), JournalRecord.HEADER + record.length()))) {
                scan.add(record);
            }
        }
    }

    private static boolean isFollowed(JournalRecord record, JournalScan scan) {
        long next = record.sequence() + 1;
        return scan.extents().stream()
                .anyMatch(extent -> extent.incarnation() == record.incarnation()
                        && extent.first().sequence() <= next
                        && next <= extent.last().sequence());
    }

    /** Returns whether the record that fills the buffer is intact apart from its entries. */
    static boolean isConfined(ByteBuffer bytes) throws DamagedRecordException {
        List<Mismatch> mismatches = new ArrayList<>();
        try {
            ByteBuffer content = bytes.duplicate().position(JournalRecord.HEADER);
            while (content.hasRemaining()) {
                GroupChange.read(content, (group, index, at, entry) -> {
                    int bits = EntryRecord.mismatch(group, index, entry);
                    if (bits != 0) {
                        mismatches.add(new Mismatch(at, at + entry.limit(), bits));
                    }
                });
            }
        } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
            // A length or a count is damaged.
            return false;
        }
        return explains(bytes, mismatches, true) || explains(bytes, mismatches, false);
    }

    /** @param isInChecksums whether to assume that the checksums of the entries are damaged, or what they cover */
    private static boolean explains(ByteBuffer record, List<Mismatch> mismatches, boolean isInChecksums) {
        ByteBuffer copy = ByteBuffer.allocate(record.limit()).put(record.duplicate());
        int left = 0;
        for (Mismatch mismatch : mismatches) {
            if (isInChecksums) {
                copy.putInt(mismatch.at(), copy.getInt(mismatch.at()) ^ mismatch.bits());
            } else if (mismatch.end() == copy.limit()) {
                left = mismatch.bits();
            } else {
                // A CRC combines its state with the next four bytes, lowest byte first. So this cancels the damage.
                copy.putInt(mismatch.end(), copy.getInt(mismatch.end()) ^ Integer.reverseBytes(mismatch.bits()));
            }
        }
        return JournalRecord.mismatch(copy) == left;
    }
}

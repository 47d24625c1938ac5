// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.file.SharedVolume.Pressure;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Frees the space of deleted rows. Tombstones are small, so RocksDB would not compact them until many more rows are
 * written. A step covers the keys of one file of the last level, so it needs little space. One thread at a time.
 */
final class DeletionSweep {
    /** Unless it is urgent, a sweep must remove one of this many entries, which limits its cost for each deletion. */
    private static final int ENTRIES_PER_DELETION = 16;

    private final RocksDB db;

    /** The ids of the families that the current sweep has not finished. */
    private final Deque<Integer> waiting = new ArrayDeque<>();

    /** Where the first of them continues; null at its start. */
    private byte @Nullable [] from;

    // When the last sweep began. Until one of them changes, another sweep would find nothing.
    private long sequence = -1;
    private Pressure pressure = Pressure.NONE;

    DeletionSweep(RocksDB db) {
        this.db = db;
    }

    /** Returns false if there was nothing to do. If it throws, the next call repeats the step. */
    boolean step(List<ColumnFamilyHandle> families, Pressure now) throws RocksDBException {
        if (waiting.isEmpty()) {
            begin(families, now);
            return !waiting.isEmpty();
        }
        byte[] until = null;
        for (ColumnFamilyHandle family : families) {
            if (family.getID() == waiting.getFirst()) {
                until = endOfStep(family);
                try (var options = new CompactRangeOptions()) {
                    options.setExclusiveManualCompaction(false).setAllowWriteStall(true);
                    db.compactRange(family, from, until, options);
                }
            }
        }
        from = until == null ? null : KeyRange.successor(until);
        if (from == null) {
            waiting.removeFirst();
        }
        return !waiting.isEmpty();
    }

    private void begin(List<ColumnFamilyHandle> families, Pressure now) throws RocksDBException {
        long latest = db.getLatestSequenceNumber();
        if (now == Pressure.NONE || (latest == sequence && now == pressure)) {
            return;
        }
        if (now == Pressure.URGENT) {
            // Only files count their range tombstones.
            try (var flush = new FlushOptions()) {
                db.flush(flush.setWaitForFlush(true).setAllowWriteStall(true), families);
            }
        }
        for (ColumnFamilyHandle family : families) {
            Map<String, String> stored = db.getMapProperty(family, "rocksdb.aggregated-table-properties");
            long entries = Long.parseLong(stored.getOrDefault("num_entries", "0"));
            long deletions = Long.parseLong(stored.getOrDefault("num_deletions", "0"))
                    + db.getLongProperty(family, "rocksdb.num-deletes-active-mem-table");
            if (entries > 0 && deletions > (now == Pressure.URGENT ? 0 : entries / ENTRIES_PER_DELETION)) {
                waiting.add(family.getID());
            }
        }
        sequence = latest;
        pressure = now;
    }

    /** Returns the last key of the next file in the last level, or null if there is no such file. */
    private byte @Nullable [] endOfStep(ColumnFamilyHandle family) {
        List<LevelMetaData> levels = db.getColumnFamilyMetaData(family).levels();
        return levels.get(levels.size() - 1).files().stream()
                .map(SstFileMetaData::largestKey)
                .filter(key -> from == null || Arrays.compareUnsigned(key, from) >= 0)
                .min(Arrays::compareUnsigned)
                .orElse(null);
    }
}

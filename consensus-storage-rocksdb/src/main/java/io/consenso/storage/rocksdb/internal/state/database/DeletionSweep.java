// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.disk.SpaceState;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Frees the space of deleted rows. Tombstones are small, so RocksDB would not compact them until many more rows are
 * written. A sweep also replaces an automatic compaction that stays held. A step covers the keys of one file of the last
 * level, so it needs little space, except
 * that the first one also takes level 0 if the keys are random. One thread at a time.
 */
final class DeletionSweep {
    /**
     * A sweep must remove one of this many entries, which limits its cost for each deletion. After a release of the reserve,
     * it is <i>urgent</i>, and any deletion is enough.
     */
    private static final int ENTRIES_PER_DELETION = 16;

    private final RocksDB db;
    private final ManualCompactions compactions;
    private final SpaceBudget budget;
    private final Set<Integer> held;

    /** The families take turns, so that one whose step does not fit keeps no other from freeing space. */
    private final Deque<Step> waiting = new ArrayDeque<>();

    /** What the last sweep began with. Until that changes, another sweep would find no deletions. */
    private Start start = new Start(-1, false);

    /** @param from null at the start of the family */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Step(int family, byte @Nullable [] from, boolean isForDeletions) {}

    private record Start(long sequence, boolean isUrgent) {}

    /** @param held the ids of the families whose automatic compactions are held, at any time */
    DeletionSweep(RocksDB db, ManualCompactions compactions, SpaceBudget budget, Set<Integer> held) {
        this.db = db;
        this.compactions = compactions;
        this.budget = budget;
        this.held = held;
    }

    /** Returns false if there was nothing to do. A step that is cancelled or throws is repeated later. */
    boolean step(List<ColumnFamilyHandle> families) throws RocksDBException {
        if (waiting.isEmpty()) {
            begin(families);
            return !waiting.isEmpty();
        }
        Step step = waiting.removeFirst();
        for (ColumnFamilyHandle family : families) {
            if (family.getID() == step.family() && (step.isForDeletions() || isOverdue(family))) {
                waiting.addLast(step);
                byte[] until = endOfStep(family, step.from());
                if (compactions.run(
                        db, family, step.from(), until, BottommostLevelCompaction.kIfHaveCompactionFilter)) {
                    waiting.removeLast();
                    if (until != null) {
                        waiting.addLast(new Step(step.family(), KeyRange.successor(until), step.isForDeletions()));
                    }
                }
            }
        }
        return !waiting.isEmpty();
    }

    private void begin(List<ColumnFamilyHandle> families) throws RocksDBException {
        var now = new Start(db.getLatestSequenceNumber(), budget.awaitsDeletions());
        boolean isNew = !now.equals(start) && budget.state() != SpaceState.ENOUGH;
        if (isNew && now.isUrgent()) {
            // Only files count their range tombstones.
            try (var flush = new FlushOptions()) {
                db.flush(flush.setWaitForFlush(true).setAllowWriteStall(true), families);
            }
        }
        for (ColumnFamilyHandle family : families) {
            boolean hasDeletions = isNew && hasDeletions(family, now.isUrgent());
            if (hasDeletions || isOverdue(family)) {
                waiting.add(new Step(family.getID(), null, hasDeletions));
            }
        }
        start = isNew ? now : start;
    }

    private boolean hasDeletions(ColumnFamilyHandle family, boolean isUrgent) throws RocksDBException {
        Map<String, String> stored = db.getMapProperty(family, "rocksdb.aggregated-table-properties");
        long entries = Long.parseLong(stored.getOrDefault("num_entries", "0"));
        long deletions = Long.parseLong(stored.getOrDefault("num_deletions", "0"))
                + db.getLongProperty(family, "rocksdb.num-deletes-active-mem-table");
        return entries > 0 && deletions > (isUrgent ? 0 : entries / ENTRIES_PER_DELETION);
    }

    private boolean isOverdue(ColumnFamilyHandle family) throws RocksDBException {
        return held.contains(family.getID()) && db.getLongProperty(family, "rocksdb.compaction-pending") > 0;
    }

    /** Returns the last key of the next file in the last level, or null if there is no such file. */
    private byte @Nullable [] endOfStep(ColumnFamilyHandle family, byte @Nullable [] from) {
        List<LevelMetaData> levels = db.getColumnFamilyMetaData(family).levels();
        return levels.getLast().files().stream()
                .map(SstFileMetaData::largestKey)
                .filter(key -> from == null || Arrays.compareUnsigned(key, from) >= 0)
                .min(Arrays::compareUnsigned)
                .orElse(null);
    }
}

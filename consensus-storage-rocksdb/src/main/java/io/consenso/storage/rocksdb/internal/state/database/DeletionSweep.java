// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.disk.SpaceState;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Frees the space of deleted rows. Tombstones are small, so RocksDB would not compact them until many more rows are
 * written. A sweep also replaces an automatic compaction that stays held. A step covers the keys of one file of the last
 * level, so it needs little space, except that the first one also takes level 0 if the keys are random.
 *
 * <p>While a query reads an older snapshot, a compaction keeps the deleted rows, and moves their tombstones into the same
 * files. So the end of that snapshot begins another sweep, which rewrites those files. One thread at a time.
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
    private Start start = new Start(-1, -1, false);

    /** @param from null at the start of the family */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Step(int family, byte @Nullable [] from, boolean isForDeletions) {}

    private record Start(long sequence, long oldestReadSequence, boolean isUrgent) {}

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
                SstFileMetaData file = nextFile(family, step.from());
                byte[] until = file == null ? null : file.largestKey();
                BottommostLevelCompaction lastLevel = file != null && canDropTombstones(file)
                        ? BottommostLevelCompaction.kForceOptimized
                        : BottommostLevelCompaction.kIfHaveCompactionFilter;
                if (compactions.run(db, family, step.from(), until, lastLevel)) {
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
        var now = new Start(db.getLatestSequenceNumber(), oldestReadSequence(), budget.awaitsDeletions());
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

    /** Returns the sequence number of the oldest snapshot, or the latest one if no snapshot is open. */
    private long oldestReadSequence() throws RocksDBException {
        long oldest = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        return oldest == 0 ? db.getLatestSequenceNumber() : oldest;
    }

    /**
     * Returns whether a file of the last level may have tombstones, and no snapshot is older than they are. The counts
     * of a file are 0 if RocksDB has not read them. Such a file is rewritten only once, because that sets its sequence
     * numbers to 0.
     */
    private boolean canDropTombstones(SstFileMetaData file) throws RocksDBException {
        boolean mayHaveTombstones = file.largestSeqno() > 0 && (file.numDeletions() > 0 || file.numEntries() == 0);
        return mayHaveTombstones && file.largestSeqno() <= oldestReadSequence();
    }

    /** Returns the next file of the last level that has any files, or null if there is none. */
    private @Nullable SstFileMetaData nextFile(ColumnFamilyHandle family, byte @Nullable [] from) {
        return db.getColumnFamilyMetaData(family).levels().reversed().stream()
                .filter(level -> !level.files().isEmpty())
                .limit(1)
                .flatMap(level -> level.files().stream())
                .filter(file -> from == null || Arrays.compareUnsigned(file.largestKey(), from) >= 0)
                .min(Comparator.comparing(SstFileMetaData::largestKey, Arrays::compareUnsigned))
                .orElse(null);
    }
}

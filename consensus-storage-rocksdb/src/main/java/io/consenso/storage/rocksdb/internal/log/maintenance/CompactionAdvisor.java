// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.maintenance;

import io.consenso.spi.Storage.CompactionAdvice;
import io.consenso.storage.rocksdb.internal.log.group.Group;
import io.consenso.storage.rocksdb.internal.log.journal.Journal;
import io.consenso.storage.rocksdb.internal.log.journal.JournalIndex;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/**
 * Finds the groups that should compact their logs before the journal is full, so that their entries need not move to
 * RocksDB. Thread-safe.
 *
 * <p>A file is <i>old</i> when three quarters of the journal follow it. One snapshot saves moving the entries that a group
 * has after the old files, so these decide what it may cost. An idle group has none, and its entries move once.
 *
 * <p>A <i>round</i> looks at each group once, and lasts until as many bytes are written as a file has. So the snapshots
 * of many groups do not begin at the same time, and each group gets its advice several times before its entries move.
 */
public final class CompactionAdvisor {
    /** Moving takes about 8 ns of CPU time for each byte, and 4 microseconds for each entry. */
    private static final long ENTRY_COST_BYTES = 512;

    /** An empty snapshot takes about 1 ms of CPU time. Its syncs, which delay the journal, count as another one. */
    private static final long SNAPSHOT_COST_BYTES = 256 << 10;

    /** The application must write the snapshot, and its state may have grown since the last one. */
    private static final int SNAPSHOT_BYTE_WEIGHT = 2;

    private final SpaceBudget budget;
    private final SegmentPool pool;
    private final Journal journal;
    private final Collection<Group> groups;

    // Guarded by this.
    private long roundBeganAtBytes;
    private List<RocksLog> round = List.of();
    private int visited;

    /** The first record after the files that were old when the round began, or 0 if none was. */
    private long recentSequence;

    /** @param groups a view of all groups */
    public CompactionAdvisor(SpaceBudget budget, SegmentPool pool, Journal journal, Collection<Group> groups) {
        this.budget = budget;
        this.pool = pool;
        this.journal = journal;
        this.groups = groups;
    }

    /** Returns the advice for the groups whose turn has come. Call it after each write. */
    public synchronized List<CompactionAdvice> next() {
        long written = journal.writtenBytes();
        long done = Math.min(budget.segmentBytes(), written - roundBeganAtBytes);
        List<CompactionAdvice> advice = visitUpTo((int) (round.size() * done / budget.segmentBytes()));
        if (done == budget.segmentBytes()) {
            recentSequence = findRecentSequence();
            round = recentSequence == 0
                    ? List.of()
                    : groups.stream().map(Group::log).toList();
            visited = 0;
            roundBeganAtBytes = written;
        }
        return advice;
    }

    private long findRecentSequence() {
        List<Segment> needed = pool.needed();
        long bytes = 0;
        for (int i = needed.size() - 1; i > 0; i--) {
            bytes += needed.get(i).size();
            if (bytes >= budget.journalBytesMax() / 4 * 3) {
                return needed.get(i).firstSequence();
            }
        }
        return 0;
    }

    private List<CompactionAdvice> visitUpTo(int end) {
        if (visited == end) {
            return List.of();
        }
        List<CompactionAdvice> advice = new ArrayList<>();
        while (visited < end) {
            RocksLog log = round.get(visited++);
            JournalIndex.Tail recent = log.journal().tailSince(recentSequence);
            if (recent != null && snapshotBytesMax(recent) > 0) {
                advice.add(new CompactionAdvice(log.group(), recent.after(), snapshotBytesMax(recent)));
            }
        }
        return Collections.unmodifiableList(advice);
    }

    private static long snapshotBytesMax(JournalIndex.Tail recent) {
        long saved = recent.bytes() + recent.entries() * ENTRY_COST_BYTES - SNAPSHOT_COST_BYTES;
        return Math.min(saved, recent.bytes()) / SNAPSHOT_BYTE_WEIGHT;
    }
}

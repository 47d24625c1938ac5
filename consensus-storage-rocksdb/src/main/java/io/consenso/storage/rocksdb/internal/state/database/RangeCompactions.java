// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.ForeignText;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import io.consenso.storage.rocksdb.internal.state.budget.SharedSpace;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.slf4j.Logger;

/**
 * Frees the files of deleted ranges, which RocksDB would keep until further writes cause a compaction. The call for that
 * blocks, so a thread runs while there is work. Deleting the files directly would take rows from open snapshots.
 *
 * <p>The same thread merges {@link SmallFiles}.
 */
final class RangeCompactions {
    private static final Logger LOG = ForeignText.logger(Logging.STATE_NAME);

    /**
     * A compaction also rewrites the files at both ends of the range. So it pays only if the range takes this many
     * bytes, or half of its table.
     */
    private static final long LARGE_BYTES = 64 << 20;

    private static final long SMALL_BYTES = 1 << 20;
    private static final long POLL_MILLIS = 100;

    private final RocksDB db;
    private final ManualCompactions compactions;
    private final NativeSettings settings;
    private final ColumnFamilies families;
    private final Collection<Long> snapshots;

    // Guarded by this.
    private final Deque<Job> waiting = new ArrayDeque<>();
    private boolean isMergeDue;
    private @Nullable Thread thread;
    private boolean isStopped;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Job(int family, byte[] lower, byte[] upper, long sequence) {}

    private interface Work {
        void run(ColumnFamilyHandle family) throws RocksDBException;
    }

    /** @param snapshots the sequence numbers of the open snapshots, at any time */
    RangeCompactions(
            RocksDB db,
            ManualCompactions compactions,
            NativeSettings settings,
            ColumnFamilies families,
            Collection<Long> snapshots) {
        this.db = db;
        this.compactions = compactions;
        this.settings = settings;
        this.families = families;
        this.snapshots = snapshots;
    }

    /** Returns whether the keys take enough space for a compaction. */
    boolean isWorthwhile(ColumnFamilyHandle family, byte[] lower, byte[] upper) throws RocksDBException {
        try (var from = new Slice(lower);
                var until = new Slice(upper)) {
            long bytes = db.getApproximateSizes(
                            family, List.of(new org.rocksdb.Range(from, until)), SizeApproximationFlag.INCLUDE_FILES)[
                    0];
            return bytes >= LARGE_BYTES
                    || (bytes >= SMALL_BYTES && 2 * bytes >= db.getLongProperty(family, "rocksdb.live-sst-files-size"));
        }
    }

    /** Compacts keys that were just deleted. */
    synchronized void add(ColumnFamilyHandle family, byte[] lower, byte[] upper) {
        KeyRange keys = KeyRange.between(lower, upper);
        waiting.removeIf(earlier ->
                earlier.family() == family.getID() && keys.covers(KeyRange.between(earlier.lower(), earlier.upper())));
        waiting.add(new Job(family.getID(), lower, upper, db.getLatestSequenceNumber()));
        ensureThread();
    }

    /** Begins to merge the small files of all families. */
    synchronized void mergeSmallFiles() {
        isMergeDue = true;
        ensureThread();
    }

    private void ensureThread() {
        if (thread == null) {
            Thread started = Surroundings.library().newThread("consenso-compaction", this::run);
            started.start();
            thread = started;
        }
    }

    private void run() {
        try {
            for (Work work = next(); work != null; work = next()) {
                runOnEachFamily(work);
            }
        } finally {
            onThreadExit();
        }
    }

    private void runOnEachFamily(Work work) {
        try (ColumnFamilies.Pinned pinned = families.pinAll()) {
            for (ColumnFamilyHandle family : pinned.handles()) {
                try {
                    work.run(family);
                } catch (RocksDBException | IllegalArgumentException e) {
                    // The family was dropped, for which RocksDB's Java API has no status. An error of the disk also
                    // fails the next capture.
                    LOG.debug("A compaction in {} has ended early", settings.directory(), e);
                }
            }
        }
    }

    /** Another compaction may have moved the tombstone into the last level, while a snapshot still had the rows. */
    private void compact(Job job, ColumnFamilyHandle family) throws RocksDBException {
        if (family.getID() == job.family()
                && !compactions.run(db, family, job.lower(), job.upper(), BottommostLevelCompaction.kForceOptimized)) {
            synchronized (this) {
                waiting.add(job);
            }
        }
    }

    /** Lets the next job start another thread. */
    private synchronized void onThreadExit() {
        if (Thread.currentThread().equals(thread)) {
            thread = null;
        }
    }

    /** Waits for room, and for the snapshots that still have the rows. Returns null if the thread must end. */
    private synchronized @Nullable Work next() {
        while (!isStopped && (isMergeDue || !waiting.isEmpty())) {
            Job first = waiting.peekFirst();
            if (first != null
                    && snapshots.stream().allMatch(snapshot -> snapshot >= first.sequence())
                    && settings.sharedSpace()
                            .map(SharedSpace::admitsManualCompaction)
                            .orElse(true)) {
                waiting.removeFirst();
                return family -> compact(first, family);
            } else if (isMergeDue) {
                isMergeDue = false;
                return family -> SmallFiles.merge(db, family, compactions, settings.spaceBudget());
            }
            try {
                wait(POLL_MILLIS);
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        onThreadExit();
        return null;
    }

    /** Returns when the database can be closed. Stop the {@link ManualCompactions} first. */
    void stop() {
        Thread running;
        synchronized (this) {
            isStopped = true;
            running = thread;
            notifyAll();
        }
        boolean wasInterrupted = false;
        while (running != null && running.isAlive()) {
            try {
                running.join();
            } catch (InterruptedException _) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

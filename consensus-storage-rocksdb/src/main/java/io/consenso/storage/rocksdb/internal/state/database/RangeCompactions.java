// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.ForeignText;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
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
    private final Collection<Long> snapshots;

    // Guarded by this.
    private final Deque<Job> waiting = new ArrayDeque<>();
    private @Nullable Merge merge;
    private @Nullable CompactRangeOptions options;
    private @Nullable Thread thread;
    private boolean isStopped;

    /** @param release lets the handle of the family be closed */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Job(ColumnFamilyHandle family, byte[] lower, byte[] upper, long sequence, Runnable release) {}

    private record Merge(List<ColumnFamilyHandle> families, Path directory, Runnable release) {}

    /** @param snapshots the sequence numbers of the open snapshots, at any time */
    RangeCompactions(RocksDB db, Collection<Long> snapshots) {
        this.db = db;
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

    /** Compacts keys that were just deleted, and then runs {@code release}. */
    synchronized void add(ColumnFamilyHandle family, byte[] lower, byte[] upper, Runnable release) {
        KeyRange keys = KeyRange.between(lower, upper);
        waiting.removeIf(earlier -> {
            boolean isCovered = earlier.family().getID() == family.getID()
                    && keys.covers(KeyRange.between(earlier.lower(), earlier.upper()));
            if (isCovered) {
                earlier.release().run();
            }
            return isCovered;
        });
        waiting.add(new Job(family, lower, upper, db.getLatestSequenceNumber(), release));
        ensureThread();
    }

    /** Merges the small files of these families, and then runs {@code release}. Replaces a request that still waits. */
    synchronized void merge(List<ColumnFamilyHandle> families, Path directory, Runnable release) {
        dropMerge();
        merge = new Merge(families, directory, release);
        ensureThread();
    }

    private void dropMerge() {
        if (merge != null) {
            merge.release().run();
            merge = null;
        }
    }

    private void ensureThread() {
        if (thread == null) {
            Thread started = Surroundings.library().newThread("consenso-compaction", this::run);
            started.start();
            thread = started;
        }
    }

    private void run() {
        try (var own = new CompactRangeOptions()) {
            try {
                own.setExclusiveManualCompaction(false);
                for (Runnable work = next(own); work != null; work = next(own)) {
                    work.run();
                }
            } finally {
                onThreadExit();
            }
        }
    }

    private void compact(Job job, CompactRangeOptions own) {
        try {
            db.compactRange(job.family(), job.lower(), job.upper(), own);
        } catch (RocksDBException | IllegalArgumentException e) {
            // The database closes, or the family was dropped, for which RocksDB's Java API has no status.
            // An error of the disk also fails the next capture.
            LOG.debug("The compaction of a deleted range has ended early", e);
        } finally {
            job.release().run();
        }
    }

    private void mergeNow(Merge job) {
        try {
            for (ColumnFamilyHandle family : job.families()) {
                try {
                    SmallFiles.merge(db, family, job.directory());
                } catch (RocksDBException | IllegalArgumentException e) {
                    // As above, or another compaction has taken a file, or space is short. The next capture tries
                    // again.
                    LOG.debug("Small files were not merged", e);
                }
            }
        } finally {
            job.release().run();
        }
    }

    /** Lets the next job start another thread. */
    private synchronized void onThreadExit() {
        if (Thread.currentThread().equals(thread)) {
            options = null;
            thread = null;
        }
    }

    /** Waits for the snapshots that still have the rows. Returns null if the thread must end. */
    private synchronized @Nullable Runnable next(CompactRangeOptions own) {
        options = own;
        while (!isStopped && (merge != null || !waiting.isEmpty())) {
            Job first = waiting.peekFirst();
            if (first != null && snapshots.stream().allMatch(snapshot -> snapshot >= first.sequence())) {
                waiting.removeFirst();
                return () -> compact(first, own);
            } else if (merge != null) {
                Merge taken = merge;
                merge = null;
                return () -> mergeNow(taken);
            }
            try {
                wait(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            }
        }
        onThreadExit();
        return null;
    }

    /** Ends all work, and returns when the database can be closed. */
    void stop() {
        Thread running;
        synchronized (this) {
            isStopped = true;
            waiting.forEach(job -> job.release().run());
            waiting.clear();
            dropMerge();
            running = thread;
            if (options != null) {
                options.setCanceled(true);
                db.cancelAllBackgroundWork(false);
            }
            notifyAll();
        }
        boolean wasInterrupted = false;
        while (running != null && running.isAlive()) {
            try {
                running.join();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Runs all manual compactions of one database. A cancelled one ends at its next row, whereas RocksDB's automatic
 * compactions notice an abort only once in 1,024 rows. Thread-safe.
 */
public final class ManualCompactions {
    private final List<CompactRangeOptions> running = new ArrayList<>();
    private boolean isStopped;

    /** Compacts the keys between two inclusive bounds; null is no bound. Returns false if it was cancelled. */
    public boolean run(
            RocksDB db,
            ColumnFamilyHandle family,
            byte @Nullable [] first,
            byte @Nullable [] last,
            BottommostLevelCompaction lastLevel)
            throws RocksDBException {
        try (var options = new CompactRangeOptions()) {
            // The first call of setCanceled creates the flag that a running compaction reads.
            options.setCanceled(false)
                    .setExclusiveManualCompaction(false)
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(lastLevel);
            try {
                if (tryAdd(options)) {
                    db.compactRange(family, first, last, options);
                    return true;
                }
            } catch (RocksDBException | IllegalArgumentException e) {
                // The second one reports a status that RocksDB's Java API does not know.
                if (!options.canceled()) {
                    throw e;
                }
            } finally {
                remove(options);
            }
            return false;
        }
    }

    private synchronized boolean tryAdd(CompactRangeOptions options) {
        return !isStopped && running.add(options);
    }

    private synchronized void remove(CompactRangeOptions options) {
        running.remove(options);
    }

    /** Makes the running compactions end soon. One that waits for an automatic compaction ends only after that. */
    public synchronized void cancel() {
        running.forEach(options -> options.setCanceled(true));
    }

    /** Cancels the running compactions and all later ones, so that the database can be closed. */
    public synchronized void stop() {
        isStopped = true;
        cancel();
    }
}

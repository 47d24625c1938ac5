// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The metrics of a state machine. Most come from the properties that RocksDB always keeps. Its optional statistics would slow
 * each write down.
 */
public final class DatabaseMetrics implements MetricSource {
    static final String MEMTABLES = "rocksdb.cur-size-all-mem-tables";

    private final Supplier<Optional<StateDatabase>> open;

    /** @param open returns the database, on any thread; none while it is closed or being replaced */
    public DatabaseMetrics(Supplier<Optional<StateDatabase>> open) {
        this.open = open;
    }

    @Override
    public double read(Metric metric) {
        return open.get()
                .map(database -> switch (metric) {
                    case ROW_CACHE_HITS -> database.cacheStatistics().hits();
                    case ROW_CACHE_MISSES -> database.cacheStatistics().misses();
                    default -> database.metrics().read(metric);
                })
                .orElse(Double.NaN);
    }

    @Override
    public Optional<String> advice() {
        return open.get().flatMap(database -> database.cacheStatistics().advice());
    }

    /** @param waitedNanos for how long the budget of the node has delayed writes */
    static double read(Metric metric, RocksDB db, List<ColumnFamilyHandle> families, long waitedNanos)
            throws RocksDBException {
        return switch (metric) {
            case STATE_BYTES ->
                // Memtables first, or the rows of a flush that ends meanwhile would be in neither.
                sum(db, families, MEMTABLES)
                        + sum(db, families, "rocksdb.live-sst-files-size")
                        + sum(db, families, "rocksdb.live-blob-file-size");
            case MEMTABLE_BYTES -> sum(db, families, MEMTABLES);
            case STALL_SECONDS ->
                waitedNanos / 1e9 + number(db.getMapProperty("rocksdb.dbstats"), "db.user_write_stall_micros") / 1e6;
            case COMPACTIONS_RUNNING -> (double) db.getLongProperty("rocksdb.num-running-compactions");
            case COMPACTION_PENDING_BYTES -> sum(db, families, "rocksdb.estimate-pending-compaction-bytes");
            case WRITTEN_BYTES -> writtenBytes(db, families);
            default -> Double.NaN;
        };
    }

    private static double sum(RocksDB db, List<ColumnFamilyHandle> families, String property) throws RocksDBException {
        long sum = 0;
        for (ColumnFamilyHandle family : families) {
            sum += db.getLongProperty(family, property);
        }
        return (double) sum;
    }

    private static double writtenBytes(RocksDB db, List<ColumnFamilyHandle> families) throws RocksDBException {
        double gibibytes = 0;
        for (ColumnFamilyHandle family : families) {
            Map<String, String> statistics = db.getMapProperty(family, "rocksdb.cfstats");
            gibibytes += number(statistics, "compaction.Sum.WriteGB") + number(statistics, "compaction.Sum.WblobGB");
        }
        return Math.rint(gibibytes * (1 << 30));
    }

    /** RocksDB writes numbers with the decimal separator of the process. */
    private static double number(Map<String, String> statistics, String name) {
        return Double.parseDouble(statistics.getOrDefault(name, "0").replace(',', '.'));
    }
}

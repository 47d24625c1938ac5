// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.PlainTableConfig;

/**
 * Refuses the calls that RocksDB's plain table format cannot serve. RocksDB would fail them only once the rows are in a
 * file, which halts the replica. The format itself is accepted, because it works for gets and puts. Thread-safe.
 */
final class PlainTables {
    /** Whether a plain table has a prefix extractor, by its name. */
    private final Map<String, Boolean> hasPrefixes = new ConcurrentHashMap<>();

    void note(String table, TuningCheck.TableOptions options) {
        if (options.tableFormatConfig() instanceof PlainTableConfig) {
            hasPrefixes.put(table, options.hasPrefixes());
        }
    }

    boolean canScan(String family, KeyRange range) {
        Boolean isPrefixed = hasPrefixes.get(family);
        return isPrefixed == null || !(isPrefixed || range.isDescending);
    }

    void requireScan(String family, KeyRange range) {
        if (!canScan(family, range)) {
            boolean isPrefixed = hasPrefixes.getOrDefault(family, false);
            throw refusal(family, isPrefixed ? "scan it with a prefix extractor" : "scan it in descending order");
        }
    }

    void requireRangeDeletion(String family) {
        if (hasPrefixes.containsKey(family)) {
            throw refusal(family, "delete a range of it");
        }
    }

    private static UnsupportedOperationException refusal(String table, String action) {
        return new UnsupportedOperationException(
                "tuneTable(" + table + ") calls setTableFormatConfig with a plain table, so RocksDB cannot " + action);
    }
}

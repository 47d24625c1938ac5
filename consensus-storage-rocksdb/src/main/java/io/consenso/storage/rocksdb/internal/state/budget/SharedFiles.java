// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the table files that several databases keep open. All get the same limit, the highest one with which their files
 * fit. So small databases leave their part to large ones. Thread-safe.
 */
public final class SharedFiles {
    /** The highest value of {@code max_open_files}. */
    public static final int LIMIT_MAX = 512;

    /** RocksDB subtracts this from {@code max_open_files}, for its other files. */
    public static final int OTHER_FILES = 10;

    /** RocksDB accepts no lower value. */
    private static final int LIMIT_MIN = 20;

    private final int filesMax;

    /** Guarded by this. */
    private final Map<Runnable, Integer> counts = new HashMap<>();

    private volatile int limit = LIMIT_MAX;

    SharedFiles(int filesMax) {
        this.filesMax = filesMax;
    }

    /** Returns the value of {@code max_open_files} for each database. */
    public int limit() {
        return limit;
    }

    /**
     * Records how many table files a database has. Report 0 when it closes.
     *
     * @param database identifies the database, and runs on any thread when the limit has changed
     */
    public void report(Runnable database, int files) {
        List<Runnable> affected;
        synchronized (this) {
            if (files == 0) {
                counts.remove(database);
            } else {
                counts.put(database, files);
            }
            int before = limit;
            limit = highestLimit();
            affected = limit == before ? List.of() : List.copyOf(counts.keySet());
        }
        affected.forEach(Runnable::run);
    }

    /**
     * Returns the highest limit with which all files fit. It tries only a few values, by halving, because each change
     * of the limit writes a file in each affected database.
     */
    private int highestLimit() {
        int tried = LIMIT_MAX;
        while (tried > LIMIT_MIN && openFiles(tried) > filesMax) {
            tried = Math.max(LIMIT_MIN, tried / 2);
        }
        return tried;
    }

    private long openFiles(int tried) {
        return counts.values().stream()
                .mapToLong(files -> Math.min(files, tried - OTHER_FILES))
                .sum();
    }
}

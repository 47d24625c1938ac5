// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import io.consenso.ForeignText;
import io.consenso.internal.disk.OpenFiles;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Limits the table files that several databases keep open. All get the same limit, the highest one with which their files
 * fit. So small databases leave their part to large ones. All their files must also fit into the part of the process's
 * limit that connections leave. Thread-safe.
 */
public final class SharedFiles {
    /** The highest value of {@code max_open_files}. */
    public static final int LIMIT_MAX = 512;

    /** RocksDB subtracts this from {@code max_open_files}, for its other files. */
    public static final int OTHER_FILES = 10;

    /** RocksDB accepts no lower value. */
    private static final int LIMIT_MIN = 20;

    /** About how many files a database keeps open beside its tables. */
    private static final int FILES_PER_DATABASE = 7;

    /** For the JVM, the log and the snapshots. */
    private static final int FILES_OF_PROCESS = 128;

    private static final Logger LOG = ForeignText.logger(Logging.STATE_NAME);

    private final int filesMax;
    private final long processLimit;

    /** Guarded by this. */
    private boolean hasWarned;

    /** Guarded by this. */
    private final Map<Runnable, Integer> counts = new HashMap<>();

    private volatile int limit = LIMIT_MAX;

    SharedFiles(int filesMax, long processLimit) {
        this.filesMax = filesMax;
        this.processLimit = processLimit;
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
        long room = processLimit
                - OpenFiles.forConnections(processLimit)
                - FILES_OF_PROCESS
                - (long) FILES_PER_DATABASE * counts.size();
        int tried = LIMIT_MAX;
        while (tried > LIMIT_MIN && openFiles(tried) > Math.min(filesMax, room)) {
            tried = Math.max(LIMIT_MIN, tried / 2);
        }
        if (openFiles(tried) > room && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The limit of {} open files is low for {} states in RocksDB. A replica halts if it cannot open a"
                            + " file, so raise ulimit -n",
                    processLimit,
                    counts.size());
        }
        return tried;
    }

    private long openFiles(int tried) {
        return counts.values().stream()
                .mapToLong(files -> Math.min(files, tried - OTHER_FILES))
                .sum();
    }
}

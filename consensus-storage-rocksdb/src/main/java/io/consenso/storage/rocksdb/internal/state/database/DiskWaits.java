// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Adds up for how long reads wait for the disk. Thread-safe.
 *
 * <p>The duration of a whole read cannot tell that: on a busy machine, a read from memory is often slow because its thread had
 * to give up the core. So RocksDB times its system calls, which are only a small part of a read. That costs about a
 * microsecond, so it is on only for the reads that follow a slow one.
 */
final class DiskWaits {
    /** The page cache delivers a block in a few microseconds, and the fastest disks take about this long. */
    private static final long DISK_NANOS_MIN = 50_000;

    private static final long SLOW_READ_NANOS = 100_000;

    // How many reads are timed after one that was slow for any reason, and after one that has waited for the disk.
    private static final int TIMED_AFTER_SLOW_READ = 8;
    private static final int TIMED_AFTER_WAIT = 1_000;

    private final RocksDB db;
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicInteger timedReadsLeft = new AtomicInteger();

    interface Read<T extends @Nullable Object> {
        T run() throws RocksDBException;
    }

    DiskWaits(RocksDB db) {
        this.db = db;
    }

    long nanos() {
        return nanos.get();
    }

    /** Runs a read, and counts its wait. The database must stay open meanwhile. */
    <T extends @Nullable Object> T measure(Read<T> read) throws RocksDBException {
        if (timedReadsLeft.get() > 0) {
            timedReadsLeft.decrementAndGet();
            return time(read);
        }
        long began = System.nanoTime();
        T result = read.run();
        if (System.nanoTime() - began >= SLOW_READ_NANOS) {
            timedReadsLeft.set(TIMED_AFTER_SLOW_READ);
        }
        return result;
    }

    /**
     * The level and the counters belong to the thread, and the application may use them too. So this restores the level, and
     * does not reset the counters.
     */
    private <T extends @Nullable Object> T time(Read<T> read) throws RocksDBException {
        PerfLevel level = db.getPerfLevel();
        db.setPerfLevel(PerfLevel.ENABLE_TIME_EXCEPT_FOR_MUTEX);
        try {
            PerfContext counters = db.getPerfContext();
            long blocksBefore = counters.getBlockReadCount();
            long nanosBefore = counters.getBlockReadTime();
            T result = read.run();
            long waited = counters.getBlockReadTime() - nanosBefore;
            if (waited >= DISK_NANOS_MIN && waited >= DISK_NANOS_MIN * (counters.getBlockReadCount() - blocksBefore)) {
                nanos.addAndGet(waited);
                timedReadsLeft.set(TIMED_AFTER_WAIT);
            }
            return result;
        } finally {
            db.setPerfLevel(level);
        }
    }
}

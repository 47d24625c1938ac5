// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.space;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rocksdb.CompactRangeOptions.BottommostLevelCompaction.kForce;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.NativeLibrary;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RateLimiter;
import org.rocksdb.RocksDB;

@Tag("process")
class ManualCompactionsTest {
    private final ManualCompactions compactions = new ManualCompactions();

    /** The compaction has fewer than 1,024 rows, and would take three minutes. */
    @Test
    void aRunningCompactionIsCancelledAndAStoppedOneNeverBegins(@TempDir Path directory) throws Exception {
        NativeLibrary.load();
        try (var limiter = new RateLimiter(1L << 30);
                var options = new Options()
                        .setCreateIfMissing(true)
                        .setRateLimiter(limiter)
                        .setWritableFileMaxBufferSize(64 << 10);
                var db = RocksDB.open(options, directory.toString());
                var flush = new FlushOptions()) {
            byte[] value = new byte[64 << 10];
            new SplittableRandom(1).nextBytes(value);
            for (int row = 0; row < 360; row++) {
                db.put(Bytes.ofLong(row).toArray(), value);
            }
            db.flush(flush);
            limiter.setBytesPerSecond(128 << 10);
            long flushed = limiter.getTotalBytesThrough();
            var running = new FutureTask<>(() -> compactions.run(db, db.getDefaultColumnFamily(), null, null, kForce));
            new Thread(running).start();
            while (limiter.getTotalBytesThrough() == flushed && !running.isDone()) {
                Thread.sleep(10);
            }
            assertThat(running.isDone()).isFalse();

            compactions.cancel();

            assertThat(running.get(5, TimeUnit.MINUTES)).isFalse();
            limiter.setBytesPerSecond(1L << 30);
            assertThat(compactions.run(db, db.getDefaultColumnFamily(), null, null, kForce))
                    .isTrue();
            compactions.stop();
            assertThat(compactions.run(db, db.getDefaultColumnFamily(), null, null, kForce))
                    .isFalse();
        }
    }
}

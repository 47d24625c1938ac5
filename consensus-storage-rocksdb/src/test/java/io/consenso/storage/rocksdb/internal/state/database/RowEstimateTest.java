// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.NativeLibrary;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RowEstimateTest {
    @Test
    void theFirstRowsGiveTheSizeOfATable(@TempDir Path directory) throws IOException, RocksDBException {
        NativeLibrary.require(directory);
        try (var options = new Options();
                var flush = new FlushOptions();
                RocksDB db = RocksDB.open(options.setCreateIfMissing(true), directory.toString())) {
            for (long row = 0; row < 20_000; row++) {
                db.put(Bytes.ofLong(row).toArray(), new byte[100]);
            }
            db.flush(flush);
            long fileBytes = db.getLongProperty("rocksdb.live-sst-files-size");

            assertThat(RowEstimate.sampled(db, db.getDefaultColumnFamily(), fileBytes))
                    .isBetween(16_000L, 24_000L);
        }
    }
}

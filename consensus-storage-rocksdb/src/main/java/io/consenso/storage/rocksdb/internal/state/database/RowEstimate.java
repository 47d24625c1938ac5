// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.TableProperties;

/** Estimates the rows of a table. RocksDB's own estimate leaves out the files that it has found when it was opened. */
final class RowEstimate {
    /** Reading the properties of a file takes time, so a larger table is judged by its first rows. */
    private static final long COUNTED_BYTES_MAX = 1L << 30;

    private static final int SAMPLE_BYTES = 512 << 10;

    private RowEstimate() {}

    static long of(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
        long fileBytes = db.getLongProperty(family, "rocksdb.live-sst-files-size");
        return fileBytes > COUNTED_BYTES_MAX ? sampled(db, family, fileBytes) : counted(db, family);
    }

    /** Subtracts each tombstone twice: RocksDB counts it as an entry, and it hides another entry. */
    private static long counted(RocksDB db, ColumnFamilyHandle family) throws RocksDBException {
        long rows = 0;
        for (TableProperties file : db.getPropertiesOfAllTables(family).values()) {
            rows += file.getNumEntries() - 2 * file.getNumDeletions();
        }
        for (String memory : List.of("active-mem-table", "imm-mem-tables")) {
            rows += db.getLongProperty(family, "rocksdb.num-entries-" + memory)
                    - 2 * db.getLongProperty(family, "rocksdb.num-deletes-" + memory);
        }
        return Math.max(0, rows);
    }

    static long sampled(RocksDB db, ColumnFamilyHandle family, long fileBytes) throws RocksDBException {
        long rows = 0;
        long bytes = 0;
        try (RocksIterator sample = db.newIterator(family)) {
            for (sample.seekToFirst(); sample.isValid() && bytes < SAMPLE_BYTES; sample.next()) {
                rows++;
                bytes += sample.key().length + sample.value().length;
            }
            sample.status();
            if (!sample.isValid()) {
                return rows;
            }
            try (var from = new Slice(new byte[0]);
                    var until = new Slice(sample.key())) {
                List<org.rocksdb.Range> range = List.of(new org.rocksdb.Range(from, until));
                long stored = db.getApproximateSizes(family, range, SizeApproximationFlag.INCLUDE_FILES)[0];
                return (long) ((double) rows * fileBytes / (stored > 0 ? stored : bytes));
            }
        }
    }
}

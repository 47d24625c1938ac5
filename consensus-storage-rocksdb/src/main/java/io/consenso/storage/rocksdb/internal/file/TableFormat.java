// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import org.rocksdb.BlockBasedTableConfig;

/**
 * Keeps new tables readable for RocksDB 10, because a node can go back to Consenso 0.8, which may run with that version.
 * From 11.1 on, RocksDB can mark the blocks of an index as uniform, and an older one cannot read such a table.
 */
public final class TableFormat {
    private TableFormat() {}

    /** Returns the settings with which RocksDB 10.2 and newer can read a new table. */
    public static BlockBasedTableConfig portable() {
        return new BlockBasedTableConfig().setFormatVersion(5).setUniformCvThreshold(-1);
    }
}

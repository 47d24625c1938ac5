// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The last small rows that a command has read and not changed since. A write to an indexed table needs the old row. */
final class RecentReads {
    private static final int ROWS_MAX = 8;
    private static final int VALUE_BYTES_MAX = 64 << 10;

    private final IndexedBatch batch;
    private final List<Read> reads = new ArrayList<>();

    private record Read(String family, Row row) {
        boolean isOf(String table, byte[] key) {
            return Arrays.equals(row.key, key) && family.equals(table);
        }
    }

    RecentReads(IndexedBatch batch) {
        this.batch = batch;
    }

    void add(String family, byte[] key, byte @Nullable [] value) {
        if (value == null || value.length <= VALUE_BYTES_MAX) {
            reads.removeIf(read -> read.isOf(family, key));
            if (reads.size() == ROWS_MAX) {
                reads.remove(0);
            }
            reads.add(new Read(family, new Row(key, value)));
        }
    }

    /** Returns the value of a row that is about to change, and reads it if necessary. */
    byte @Nullable [] take(String family, byte[] key) {
        for (int i = 0; i < reads.size(); i++) {
            if (reads.get(i).isOf(family, key)) {
                return reads.remove(i).row().value;
            }
        }
        return batch.get(family, key);
    }

    void clear() {
        reads.clear();
    }
}

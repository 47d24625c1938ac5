// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import org.jspecify.annotations.Nullable;

/** Replaces all rows by those of a stream. It also keeps tables that this build does not name. */
final class StreamImport implements TableLoader {
    private final IndexedBatch batch;
    private @Nullable Thread owner = Thread.currentThread();

    StreamImport(IndexedBatch batch) {
        this.batch = batch;
    }

    /** Deletes the rows that the view has. */
    void delete(SnapshotView view) {
        for (String table : view.familyNames()) {
            view.rows(table, KeyRange.ALL).forEach(row -> write(table, row.getKey(), null));
        }
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V value) {
        write(table.name(), table.encodeKey(key), table.encodeValue(value));
    }

    private void write(String table, byte[] key, byte @Nullable [] value) {
        if (!Thread.currentThread().equals(owner)) {
            throw new IllegalStateException("the tables can be filled only during readSnapshot, and on its thread");
        }
        batch.put(table, key, value);
        batch.save();
    }

    void end() {
        owner = null;
    }
}

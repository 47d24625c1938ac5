// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.UserData;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills empty tables with the rows of a stream. It also keeps tables that this build does not name. A stream has no entries
 * of indexes, so they are derived from the rows.
 */
final class StreamImport implements TableLoader {
    private final IndexedBatch batch;
    private final Indexes indexes;
    private @Nullable Thread owner = Thread.currentThread();

    StreamImport(IndexedBatch batch, Indexes indexes) {
        this.batch = batch;
        this.indexes = indexes;
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V value) {
        byte[] encodedKey = table.encodeKey(key);
        byte[] encodedValue = indexes.encode(table, key, value);
        if (!Thread.currentThread().equals(owner)) {
            throw new IllegalStateException("the tables can be filled only during readSnapshot, and on its thread");
        }
        List<Indexes.Change> changes;
        try {
            changes = indexes.changes(batch, table.name(), encodedKey, encodedValue);
        } catch (RuntimeException e) {
            // Unlike a command, a stream has no sender that knows the row.
            throw UserData.summarize(
                    new IllegalArgumentException(
                            "the row " + key + " of " + table + " does not fit its indexes: " + e.getMessage(), e),
                    "a row of " + table + " does not fit its indexes");
        }
        batch.put(table.name(), encodedKey, encodedValue);
        changes.forEach(change -> batch.put(change.family(), change.entry().key, change.entry().value));
        batch.save();
    }

    void end() {
        owner = null;
    }
}

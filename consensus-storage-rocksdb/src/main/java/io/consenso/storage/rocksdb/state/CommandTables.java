// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables during one command or callback. */
final class CommandTables implements Tables, Indexes.Rows {
    /** The most rows that a range deletes one by one. It decides about rejections, so all builds need the same. */
    private static final int INDEXED_RANGE_ROWS_MAX = 10_000;

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final Indexes indexes;
    private final int version;
    private final @Nullable Effects digest;

    /** Null after the command. Another thread never finds itself here, so the field needs no synchronization. */
    private @Nullable Thread owner = Thread.currentThread();

    CommandTables(StateDatabase database, IndexedBatch batch, Indexes indexes, int version, @Nullable Effects digest) {
        this.database = database;
        this.batch = batch;
        this.indexes = indexes;
        this.version = version;
        this.digest = digest;
    }

    @Override
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        requireOwner();
        return table.decodeValue(batch.get(database.familyOf(table), table.encodeKey(key)));
    }

    @Override
    public <I, K, V> Optional<V> get(TableIndex<I, K, V> index, I key) {
        requireOwner();
        return indexes.get(this, index, key);
    }

    @Override
    public byte @Nullable [] get(String family, byte[] key) {
        return batch.get(family, key);
    }

    @Override
    public <K, V> Stream<Map.Entry<K, V>> scan(Range<K, V> range) {
        requireOwner();
        database.requireNamed(range.table());
        return indexes.scan(this, range);
    }

    @Override
    public Stream<Map.Entry<byte[], byte[]>> rows(String family, KeyRange range) {
        return batch.scan(family, range, this::requireOwner);
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V value) {
        write(table, table.encodeKey(key), table.encodeValue(value));
    }

    @Override
    public <K> void delete(Table<K, ?> table, K key) {
        write(table, table.encodeKey(key), null);
    }

    /** Makes all checks first, because the application may catch a rejection and go on. */
    private void write(Table<?, ?> table, byte[] key, byte @Nullable [] value) {
        requireOwner();
        String family = database.familyOf(table);
        List<Indexes.Change> changes = indexes.changes(batch, family, key, value);
        long bytes = IndexedBatch.size(key, value);
        for (int i = 0; i < changes.size(); i++) {
            bytes += changes.get(i).entry().heapBytes();
        }
        requireRoom(bytes);
        store(family, key, value);
        for (int i = 0; i < changes.size(); i++) {
            Indexes.Change change = changes.get(i);
            store(change.family(), change.entry().key, change.entry().value);
        }
    }

    private void requireRoom(long bytes) {
        if (batch.unsavedBytes() + bytes > COMMAND_BYTES_MAX) {
            throw new ConsensusException.Rejected("a command can write at most " + COMMAND_BYTES_MAX + " bytes");
        }
    }

    private void store(String family, byte[] key, byte @Nullable [] value) {
        batch.put(family, key, value);
        if (digest != null) {
            digest.digestRow(family, Bytes.wrap(key), value == null ? null : Bytes.wrap(value));
        }
    }

    @Override
    public <K, V> void deleteRange(Range<K, V> range) {
        requireOwner();
        String table = database.familyOf(range.table());
        KeyRange keys = range.keys();
        List<TableIndex<?, ?, ?>> ofTable = indexes.of(table);
        if (range.index() != null || !(ofTable.isEmpty() || keys.covers(KeyRange.ALL))) {
            keysOf(range).forEach(key -> write(range.table(), key, null));
        } else if (!keys.isEmpty()) {
            database.requireRangeDeletion(table);
            requireRoom((1 + ofTable.size()) * IndexedBatch.size(keys.lower, keys.upper));
            erase(table, keys);
            ofTable.forEach(index -> erase(index.family(), keys));
        }
    }

    private List<byte[]> keysOf(Range<?, ?> range) {
        TableIndex<?, ?, ?> index = range.index();
        if (index != null) {
            indexes.requireReadable(index);
        }
        List<byte[]> keys = new ArrayList<>();
        long bytes = 0;
        for (Iterator<Map.Entry<byte[], byte[]>> found =
                        rows(range.family(), range.keys()).iterator();
                found.hasNext(); ) {
            Map.Entry<byte[], byte[]> next = found.next();
            byte[] key = index == null ? next.getKey() : next.getValue();
            keys.add(key);
            bytes += IndexedBatch.size(
                    key, index == null ? next.getValue() : get(range.table().name(), key));
            if (keys.size() > INDEXED_RANGE_ROWS_MAX || bytes > COMMAND_BYTES_MAX) {
                throw new ConsensusException.Rejected(
                        "RANGE_TOO_LARGE",
                        range.table() + " has indexes, so a part of it can be deleted only up to "
                                + INDEXED_RANGE_ROWS_MAX + " rows and " + COMMAND_BYTES_MAX
                                + " bytes; delete the whole table, or fewer rows in each command");
            }
        }
        return keys;
    }

    private void erase(String family, KeyRange keys) {
        if (digest != null) {
            // The digest ignores the order of writes to different rows. So it must learn which ones this undoes.
            for (byte[] written : keys.partOf(batch.unsaved(family)).keySet()) {
                digest.digestRow(family, Bytes.wrap(written), null);
            }
            digest.digestRow(
                    "range of " + family, Bytes.wrap(keys.writeTo(new Fields()).toArray()), null);
        }
        batch.deleteRange(family, keys);
    }

    @Override
    public int version() {
        return version;
    }

    void end() {
        owner = null;
    }

    private void requireOwner() {
        if (!Thread.currentThread().equals(owner)) {
            throw new IllegalStateException("the tables can be used only during their command, and on its thread");
        }
    }
}

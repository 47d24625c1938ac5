// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tables during one command or callback. */
final class CommandTables implements Tables {
    private final StateDatabase database;
    private final IndexedBatch batch;
    private final int version;
    private final @Nullable Effects digest;

    /** Null after the command. Another thread never finds itself here, so the field needs no synchronization. */
    private @Nullable Thread owner = Thread.currentThread();

    CommandTables(StateDatabase database, IndexedBatch batch, int version, @Nullable Effects digest) {
        this.database = database;
        this.batch = batch;
        this.version = version;
        this.digest = digest;
    }

    @Override
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        requireOwner();
        return table.decodeValue(batch.get(database.familyOf(table), table.encodeKey(key)));
    }

    @Override
    public <K, V> Stream<Map.Entry<K, V>> scan(Range<K, V> range) {
        requireOwner();
        String family = database.familyOf(range.table());
        return batch.scan(family, range.keys(), this::requireOwner).map(range.table()::decode);
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V value) {
        write(table, table.encodeKey(key), table.encodeValue(value));
    }

    @Override
    public <K> void delete(Table<K, ?> table, K key) {
        write(table, table.encodeKey(key), null);
    }

    private void write(Table<?, ?> table, byte[] key, byte @Nullable [] value) {
        requireOwner();
        if (batch.unsavedBytes() + IndexedBatch.size(key, value) > COMMAND_BYTES_MAX) {
            throw new ConsensusException.Rejected("a command can write at most " + COMMAND_BYTES_MAX + " bytes");
        }
        batch.put(database.familyOf(table), key, value);
        if (digest != null) {
            digest.digestRow(table.name(), Bytes.wrap(key), value == null ? null : Bytes.wrap(value));
        }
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.internal.disk.ExpiringKeys;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.RowPrefetch;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.io.IOError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the rows of the library in column families whose names no table, index or shadow can have. */
public final class ReservedFamilies implements ReservedRows {
    private final Supplier<Optional<StateDatabase>> database;
    private final Supplier<IndexedBatch> batch;
    private final Supplier<FrozenRows> views;
    private final Supplier<ExpiringKeys> keys;
    private final Supplier<RowPrefetch> prefetch;

    /** Takes suppliers of what is open now. That of the database is called on any thread. */
    public ReservedFamilies(
            Supplier<Optional<StateDatabase>> database,
            Supplier<IndexedBatch> batch,
            Supplier<FrozenRows> views,
            Supplier<ExpiringKeys> keys,
            Supplier<RowPrefetch> prefetch) {
        this.database = database;
        this.batch = batch;
        this.views = views;
        this.keys = keys;
        this.prefetch = prefetch;
    }

    private static String nameOf(Family family) {
        return switch (family) {
            case TIMERS -> ColumnFamilies.TIMERS;
            case TIMER_NAMES -> ColumnFamilies.TIMER_NAMES;
            case EVENTS -> "$events";
        };
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return batch.get().get(nameOf(family), key);
    }

    @Override
    public Stream<Map.Entry<byte[], byte[]>> scan(Family family, byte[] from, byte[] until) {
        return batch.get().scan(nameOf(family), KeyRange.between(from, until));
    }

    @Override
    public void put(Family family, byte[] key, byte @Nullable [] value) {
        batch.get().put(nameOf(family), key, value);
    }

    @Override
    public void save() {
        batch.get().save();
    }

    @Override
    public void append(Family family, byte[] key, byte[] value) {
        open().write(nameOf(family), List.of(new Row(key, value)));
    }

    private StateDatabase open() {
        return database.get().orElseThrow(() -> new IOError(new IOException("the state is not open")));
    }

    @Override
    public void deleteBelow(Family family, byte[] key) {
        // From the first key each time, so that small deletions add up to one that is worth a compaction.
        batch.get().deleteRange(nameOf(family), KeyRange.ALL.until(key));
        save();
    }

    @Override
    public boolean canFree(Family family) {
        return open().canFreeRange(nameOf(family));
    }

    @Override
    public void freeBelow(Family family, byte[] key) {
        open().freeRange(nameOf(family), KeyRange.ALL.until(key));
    }

    @Override
    public double compressedFraction(Family family) {
        return open().compressedFraction(nameOf(family));
    }

    @Override
    public List<Map.Entry<byte[], byte[]>> readAppended(Family family, byte[] from, int bytes) {
        return database.get()
                .map(open -> open.readUncached(nameOf(family), from, bytes))
                .orElse(List.of());
    }

    @Override
    public boolean isFlushing() {
        return database.get().filter(StateDatabase::isFlushing).isPresent();
    }

    @Override
    public boolean buffersDeletions() {
        return database.get().isPresent() && batch.get().hasSavedDeletions();
    }

    @Override
    public void writeBuffered() {
        batch.get().write();
    }

    @Override
    public ExpiringKeys idempotencyKeys() {
        return keys.get();
    }

    @Override
    public RowPrefetch prefetch() {
        return prefetch.get();
    }

    @Override
    public View view() {
        FrozenRows view = views.get();
        return new View() {
            @Override
            public Stream<Map.Entry<byte[], byte[]>> all(Family family) {
                return view.rows(nameOf(family), KeyRange.ALL);
            }

            @Override
            public void release() {
                view.release();
            }
        };
    }
}

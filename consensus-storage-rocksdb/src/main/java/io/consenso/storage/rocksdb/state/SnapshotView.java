// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.internal.disk.InspectableView;
import io.consenso.internal.query.RunningQuery;
import io.consenso.storage.rocksdb.internal.file.NativeCalls;
import io.consenso.storage.rocksdb.internal.state.batch.FrozenRows;
import io.consenso.storage.rocksdb.internal.state.batch.Scan;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.inspect.TableInspector;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.proto.StateManifest;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/** A snapshot of RocksDB. {@link #release} waits for the running reads, so it never frees what a native call uses. */
final class SnapshotView implements TableView, Indexes.Rows, FrozenRows, InspectableView {
    private static final NavigableMap<byte[], byte[]> NO_WRITES = Collections.emptyNavigableMap();

    private final NativeCalls calls = new NativeCalls();
    private final StateDatabase database;
    private final Indexes indexes;
    private final long index;
    private final int version;
    private final StateManifest manifest;
    private final BiFunction<Bytes, TableView, Bytes> answers;
    private final ReadOptions snapshot;
    private final long putsBefore;
    private final boolean mayHaveStaleEntries;

    SnapshotView(
            StateDatabase database,
            Indexes indexes,
            long index,
            int version,
            StateManifest manifest,
            BiFunction<Bytes, TableView, Bytes> answers) {
        this.database = database;
        this.indexes = indexes;
        this.index = index;
        this.version = version;
        this.manifest = manifest;
        this.answers = answers;
        putsBefore = indexes.stale().puts();
        mayHaveStaleEntries = indexes.stale().mayExist();
        snapshot = database.takeSnapshot();
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        return indexes.decode(table, key, get(database.familyOf(table.name()), table.storedKey(key, this)));
    }

    @Override
    public <I, K, V> Optional<V> get(TableIndex<I, K, V> tableIndex, I key) {
        return indexes.get(this, tableIndex, key);
    }

    @Override
    public byte @Nullable [] get(String family, byte[] key) {
        byte[] value = call(() -> database.get(snapshot, family, key));
        RunningQuery.noteRead(value == null ? 0 : Row.size(key, value));
        return value;
    }

    @Override
    public <K, V> Stream<Map.Entry<K, V>> scan(Range<K, V> range) {
        database.requireNamed(range.table().name());
        return indexes.scan(this, range);
    }

    @Override
    public Stream<Map.Entry<byte[], byte[]>> rows(String family, KeyRange range) {
        Scan.Source stored = new Scan.Source() {
            @Override
            public void requireValid() {
                requireUnreleased();
            }

            @Override
            public boolean read(KeyRange keys, int rowsMax, Collection<Map.Entry<byte[], byte[]>> target) {
                boolean hasMore = call(() -> database.read(snapshot, family, keys, rowsMax, target));
                RunningQuery.noteRead(target.stream()
                        .mapToLong(row -> Row.size(row.getKey(), row.getValue()))
                        .sum());
                return hasMore;
            }
        };
        return Scan.of(stored, NO_WRITES, range);
    }

    @Override
    public boolean mayHaveStaleEntries() {
        return mayHaveStaleEntries;
    }

    @Override
    public void passed(TableIndex<?, ?, ?> tableIndex, KeyRange entries) {
        indexes.stale().report(tableIndex, entries, putsBefore);
    }

    @Override
    public Bytes query(Bytes query) {
        try {
            return answers.apply(query, this);
        } finally {
            requireIntact();
        }
    }

    void requireIntact() {
        database.requireIntact();
    }

    @Override
    public boolean writeTo(OutputStream out) throws IOException {
        RowStream.write(this, out);
        return true;
    }

    @Override
    public Bytes inspect(Bytes request, int bytesMax) {
        return new TableInspector(this, manifest, version).inspect(request, bytesMax);
    }

    @Override
    public List<String> familyNames() {
        return call(() -> database.familyNames(snapshot));
    }

    @Override
    public synchronized void release() {
        calls.close();
        database.release(snapshot);
    }

    private <T extends @Nullable Object> T call(Supplier<T> read) {
        RunningQuery.requireMayContinue();
        return calls.run(read::get, () -> {
            throw released();
        });
    }

    private void requireUnreleased() {
        RunningQuery.requireMayContinue();
        if (calls.isClosed()) {
            throw released();
        }
    }

    private static IllegalStateException released() {
        return new IllegalStateException("the view can be used only during the call that received it");
    }
}

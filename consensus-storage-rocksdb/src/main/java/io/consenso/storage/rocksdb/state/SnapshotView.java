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

/**
 * A snapshot of RocksDB. {@link #release} waits for the running reads, so it never frees what a native call uses.
 *
 * <p>Queries share a snapshot, but each gets a copy of this object that knows the query. So its limits also hold if it reads on
 * other threads.
 */
final class SnapshotView implements TableView, Indexes.Rows, FrozenRows, InspectableView {
    private static final NavigableMap<byte[], byte[]> NO_WRITES = Collections.emptyNavigableMap();

    private final NativeCalls calls;
    private final StateDatabase database;
    private final Indexes indexes;
    private final long index;
    private final int version;
    private final StateManifest manifest;
    private final BiFunction<Bytes, TableView, Bytes> answers;
    private final ReadOptions snapshot;
    private final long putsBefore;
    private final boolean mayHaveStaleEntries;

    /** Null in the shared view, which the library also reads for its own purposes. */
    private final @Nullable RunningQuery owner;

    private final boolean isStreaming;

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
        calls = new NativeCalls();
        owner = null;
        isStreaming = false;
        snapshot = database.takeSnapshot();
    }

    private SnapshotView(SnapshotView original, boolean isStreaming) {
        calls = original.calls;
        database = original.database;
        indexes = original.indexes;
        index = original.index;
        version = original.version;
        manifest = original.manifest;
        answers = original.answers;
        snapshot = original.snapshot;
        putsBefore = original.putsBefore;
        mayHaveStaleEntries = original.mayHaveStaleEntries;
        owner = original.runningQuery();
        this.isStreaming = isStreaming;
    }

    /** Returns the query that owns this view. A view that several queries share has no owner, so the query of this thread counts. */
    private @Nullable RunningQuery runningQuery() {
        return owner == null ? RunningQuery.current() : owner;
    }

    @Override
    public <T> Optional<T> feature(Class<T> type) {
        return type.isInstance(this) ? Optional.of(type.cast(new SnapshotView(this, isStreaming))) : Optional.empty();
    }

    @Override
    public TableView streaming() {
        return new SnapshotView(this, true);
    }

    @Override
    public void count(byte[] key, byte[] value) {
        RunningQuery query = isStreaming ? null : runningQuery();
        if (query != null) {
            query.count(Row.size(key, value));
        }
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
        String family = database.familyOf(table.name());
        byte[] storedKey = table.storedKey(key, this);
        byte[] value = get(family, storedKey);
        if (value != null) {
            count(storedKey, value);
        }
        return indexes.decode(table, key, value);
    }

    @Override
    public <I, K, V> Optional<V> get(TableIndex<I, K, V> tableIndex, I key) {
        return indexes.get(this, tableIndex, key);
    }

    @Override
    public byte @Nullable [] get(String family, byte[] key) {
        return call(() -> database.get(snapshot, family, key));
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
                return call(() -> database.read(snapshot, family, keys, rowsMax, target));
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
            return answers.apply(query, new SnapshotView(this, isStreaming));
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
    public void release() {
        synchronized (calls) {
            calls.close();
            database.release(snapshot);
        }
    }

    private <T extends @Nullable Object> T call(Supplier<T> read) {
        requireUnreleased();
        return calls.run(read::get, () -> {
            throw released();
        });
    }

    private void requireUnreleased() {
        RunningQuery query = runningQuery();
        if (calls.isClosed() || (query != null && query.hasEnded())) {
            throw released();
        } else if (query != null) {
            query.requireInTime();
        }
    }

    private static IllegalStateException released() {
        return new IllegalStateException("the view can be used only during the call that received it");
    }
}

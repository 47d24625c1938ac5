// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.inspect;

import io.consenso.internal.disk.InspectableView;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.storage.rocksdb.internal.state.batch.FrozenRows;
import io.consenso.storage.rocksdb.internal.state.batch.IdempotencyKeys;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.batch.ReservedFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.database.Tuning;
import io.consenso.storage.rocksdb.internal.state.manifest.ManifestFile;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.proto.StateManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;

/** Reads a copy of the files of a state, which RocksDB may change. One thread uses it. */
public final class CopiedState implements FrozenRows, AutoCloseable {
    private final StateManifest manifest;
    private final StateDatabase database;
    private final IndexedBatch batch;

    public CopiedState(Path directory) throws IOException {
        manifest = ManifestFile.read(directory);
        database = StateDatabase.open(directory, new Untuned());
        batch = new IndexedBatch(database);
    }

    /** Returns whether the directory has a database of RocksDB. */
    public static boolean isIn(Path directory) {
        return Files.exists(directory.resolve("CURRENT"));
    }

    public InspectableView tables() {
        return new TableInspector(this, manifest, 0);
    }

    public ReservedRows reservedRows() {
        return new ReservedFamilies(
                () -> Optional.of(database),
                () -> batch,
                () -> this,
                () -> new IdempotencyKeys(database, batch),
                () -> {
                    throw new IllegalStateException("a copy applies no commands");
                });
    }

    @Override
    public byte @Nullable [] get(String family, byte[] key) {
        return batch.get(family, key);
    }

    @Override
    public Stream<Map.Entry<byte[], byte[]>> rows(String family, KeyRange range) {
        return batch.scan(family, range);
    }

    @Override
    public List<String> familyNames() {
        return database.familyNames(null);
    }

    @Override
    public void release() {}

    @Override
    public void close() {
        database.close();
    }

    private static final class Untuned implements Tuning {
        @Override
        public String owner() {
            return "a copied state";
        }

        @Override
        public Set<String> tables() {
            return Set.of();
        }

        @Override
        public OptionalLong ownMemoryBytes() {
            return OptionalLong.of(32 << 20);
        }

        @Override
        public int directoriesFrom() {
            return 1;
        }

        @Override
        public void tuneDatabase(DBOptions options) {}

        @Override
        public void tuneTable(String table, ColumnFamilyOptions options) {}
    }
}

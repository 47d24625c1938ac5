// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;

/**
 * The deletions that go to RocksDB before their command has ended, because they may not fit the heap. An undo log in the
 * database has their keys, and a snapshot of RocksDB keeps their values.
 *
 * <p>Only the command sees this state. Views and captures are taken between commands, and after a crash the database is
 * rebuilt from a capture.
 */
final class EarlyDeletions {
    private static final byte[] PREFIX = {'u'};

    private final StateDatabase database;
    private @Nullable ReadOptions before;
    private long parts;

    EarlyDeletions(StateDatabase database) {
        this.database = database;
    }

    /** Returns how often the current command has called {@link #delete}. */
    long parts() {
        return parts;
    }

    /** Deletes rows. No write of an earlier command may be waiting. */
    void delete(String family, List<byte[]> keys) {
        if (before == null) {
            before = database.takeSnapshot();
        }
        List<Row> rows = keys.stream().map(key -> new Row(key, null)).sorted().toList();
        Fields part = new Fields().text(family);
        rows.forEach(row -> part.bytes(row.key));
        store(parts, part.toArray());
        parts++;
        database.write(family, rows);
    }

    /** Puts the deleted rows back. */
    void undo() {
        if (before != null) {
            end(this::restore);
        }
    }

    private void restore(String family, List<byte[]> keys) {
        database.write(
                family,
                keys.stream()
                        .map(key -> new Row(key, database.get(before, family, key)))
                        .toList());
    }

    /** Passes on the family and the keys of each part, and removes the undo log. */
    void end(BiConsumer<String, List<byte[]>> reader) {
        ReadOptions snapshot = before;
        if (snapshot == null) {
            return;
        }
        try {
            for (long part = 0; part < parts; part++) {
                byte[] stored = database.get(null, StateDatabase.OWN_FAMILY, key(part));
                ByteBuffer in = ByteBuffer.wrap(Objects.requireNonNull(stored));
                String family = Fields.readText(in);
                List<byte[]> keys = new ArrayList<>();
                while (in.hasRemaining()) {
                    keys.add(Fields.readBytes(in));
                }
                reader.accept(family, keys);
                store(part, null);
            }
        } finally {
            parts = 0;
            before = null;
            database.release(snapshot);
        }
    }

    private void store(long part, byte @Nullable [] value) {
        database.write(StateDatabase.OWN_FAMILY, List.of(new Row(key(part), value)));
    }

    private static byte[] key(long part) {
        return new Fields().raw(PREFIX).number(part).toArray();
    }
}

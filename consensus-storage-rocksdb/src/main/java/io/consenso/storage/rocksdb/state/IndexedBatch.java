// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The writes that are not in RocksDB yet, sorted by key, with one save point.
 *
 * <p>RocksDB's own indexed batch rebuilds its whole index at each rollback, so an entry with many rejected commands would
 * take quadratic time. Its iterators also must not be used across a write.
 */
final class IndexedBatch {
    /** What a write takes in the heap besides its key and its value. */
    static final int WRITE_OVERHEAD_BYTES = 128;

    private static final long FULL_BYTES = 4 << 20;
    private static final byte[] DELETION = new byte[0];

    private final StateDatabase database;
    private final Map<String, NavigableMap<byte[], byte[]>> families = new HashMap<>();
    private final Deque<Undo> undos = new ArrayDeque<>();
    private long bytes;
    private long savedBytes;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Undo(NavigableMap<byte[], byte[]> rows, byte[] key, byte @Nullable [] previous) {}

    IndexedBatch(StateDatabase database) {
        this.database = database;
    }

    static boolean isDeletion(byte[] value) {
        return value == DELETION;
    }

    /** Returns the writes to a column family, including later ones. See {@link #isDeletion}. */
    NavigableMap<byte[], byte[]> rows(String family) {
        return families.computeIfAbsent(family, name -> new TreeMap<>(Arrays::compareUnsigned));
    }

    byte @Nullable [] get(String family, byte[] key) {
        byte[] value = rows(family).get(key);
        if (value == null) {
            return database.get(null, family, key);
        }
        return isDeletion(value) ? null : value;
    }

    /** Adds a write. Without a value, it deletes the key. */
    void put(String family, byte[] key, byte @Nullable [] value) {
        NavigableMap<byte[], byte[]> rows = rows(family);
        undos.push(new Undo(rows, key, rows.put(key, value == null ? DELETION : value)));
        bytes += size(key, value);
    }

    static long size(byte[] key, byte @Nullable [] value) {
        return (long) WRITE_OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
    }

    long unsavedBytes() {
        return bytes - savedBytes;
    }

    /** Sets the save point. Writes a large batch at once, which no view can notice: views are taken between entries. */
    void save() {
        undos.clear();
        savedBytes = bytes;
        if (bytes >= FULL_BYTES) {
            write();
        }
    }

    /** Undoes the writes after the save point. */
    void rollBack() {
        for (Undo undo = undos.poll(); undo != null; undo = undos.poll()) {
            if (undo.previous() == null) {
                undo.rows().remove(undo.key());
            } else {
                undo.rows().put(undo.key(), undo.previous());
            }
        }
        bytes = savedBytes;
    }

    /** Passes the saved writes to RocksDB, as one batch. */
    void write() {
        database.requireIntact();
        if (bytes > 0) {
            database.write(families, bytes);
            families.values().forEach(Map::clear);
            bytes = 0;
            savedBytes = 0;
        }
    }
}

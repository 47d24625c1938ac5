// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes what one pass of a migration derives from the rows of its source.
 *
 * <p>If the pass makes new keys, it also stores the keys that each source row has derived, and its <em>claim</em> on each
 * of them. So the rows of a former value can be removed without the application's function, which may have been corrected
 * since. A key stays while any source row claims it, and has the value of the highest one.
 */
final class ShadowRows {
    private static final int DERIVED_KEYS = 'k';
    private static final int CLAIM = 'c';

    private final IndexedBatch batch;
    private final int number;
    private final boolean keepsKeys;
    private final String shadow;

    /** Receives each written row, for the comparison of replicas. */
    interface Digest {
        void add(String table, Bytes key, @Nullable Bytes value);
    }

    ShadowRows(IndexedBatch batch, int number, MigrationLayout.Pass pass) {
        this.batch = batch;
        this.number = number;
        keepsKeys = pass.keepsKeys();
        shadow = pass.shadow();
    }

    /** Returns whether anything is derived from this key. */
    boolean has(byte[] source) {
        return (keepsKeys ? batch.get(shadow, source) : batch.get(ColumnFamilies.WORK, keysOf(source))) != null;
    }

    /** Returns the rows that are derived from this key. */
    List<Row> rowsOf(byte[] source) {
        if (keepsKeys) {
            byte[] value = batch.get(shadow, source);
            return value == null ? List.of() : List.of(new Row(source, value));
        }
        return storedKeys(source).stream()
                .map(row -> new Row(row.key, batch.get(ColumnFamilies.WORK, claim(row.key, source))))
                .toList();
    }

    /** Returns the source keys in a range from which a pass that makes new keys has derived anything. */
    Stream<byte[]> sourcesIn(KeyRange range) {
        byte[] prefix = keysOf(new byte[0]);
        return endsOfKeys(range.behind(prefix), prefix.length);
    }

    /** Returns the source keys that claim a key. */
    Stream<byte[]> claimants(byte[] key) {
        byte[] prefix = claim(key, new byte[0]);
        return batch.get(shadow, key) == null ? Stream.empty() : endsOfKeys(KeyRange.prefix(prefix), prefix.length);
    }

    private Stream<byte[]> endsOfKeys(KeyRange range, int from) {
        return batch.scan(ColumnFamilies.WORK, range)
                .map(row -> Arrays.copyOfRange(row.getKey(), from, row.getKey().length));
    }

    /** Adds the rows of a source key that is higher than all earlier ones. */
    void add(byte[] source, List<Row> rows, Digest digest) {
        for (Row row : rows) {
            write(row.key, row.value, digest);
            if (!keepsKeys) {
                batch.put(ColumnFamilies.WORK, claim(row.key, source), row.value);
            }
        }
        if (!keepsKeys && !rows.isEmpty()) {
            storeKeys(source, rows);
        }
    }

    /** Replaces the rows of a source key. */
    void replace(byte[] source, List<Row> rows, Digest digest) {
        if (keepsKeys) {
            write(source, rows.isEmpty() ? null : rows.getFirst().value, digest);
            return;
        }
        Set<Row> changed = storedKeys(source);
        rows.forEach(changed::remove);
        changed.forEach(gone -> batch.put(ColumnFamilies.WORK, claim(gone.key, source), null));
        for (Row row : rows) {
            byte[] claim = claim(row.key, source);
            if (!Arrays.equals(batch.get(ColumnFamilies.WORK, claim), row.value)) {
                batch.put(ColumnFamilies.WORK, claim, row.value);
                changed.add(row);
            }
        }
        if (!changed.isEmpty()) {
            storeKeys(source, rows);
            changed.forEach(row -> write(row.key, highestClaim(row.key), digest));
        }
    }

    private byte @Nullable [] highestClaim(byte[] key) {
        return batch.scan(
                        ColumnFamilies.WORK,
                        KeyRange.prefix(claim(key, new byte[0])).descending())
                .findFirst()
                .map(Map.Entry::getValue)
                .orElse(null);
    }

    private Set<Row> storedKeys(byte[] source) {
        Set<Row> keys = new TreeSet<>();
        byte[] stored = batch.get(ColumnFamilies.WORK, keysOf(source));
        for (ByteBuffer in = ByteBuffer.wrap(stored == null ? new byte[0] : stored); in.hasRemaining(); ) {
            keys.add(new Row(Fields.readBytes(in), null));
        }
        return keys;
    }

    private void storeKeys(byte[] source, List<Row> rows) {
        var keys = new Fields();
        rows.forEach(row -> keys.bytes(row.key));
        batch.put(ColumnFamilies.WORK, keysOf(source), rows.isEmpty() ? null : keys.toArray());
    }

    private void write(byte[] key, byte @Nullable [] value, Digest digest) {
        batch.put(shadow, key, value);
        digest.add(shadow, Bytes.wrap(key), value == null ? null : Bytes.wrap(value));
    }

    private byte[] keysOf(byte[] source) {
        return new Fields().number(DERIVED_KEYS).number(number).raw(source).toArray();
    }

    private byte[] claim(byte[] key, byte[] source) {
        return new Fields().number(CLAIM).number(number).bytes(key).raw(source).toArray();
    }
}

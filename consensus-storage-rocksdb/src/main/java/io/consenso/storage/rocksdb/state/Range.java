// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

/**
 * Selects rows of a {@link Table} for {@link TableReader#scan}. Immutable.
 *
 * <pre>{@code
 * BOOKINGS.prefix("ann/").descending()
 * ACCOUNTS.all().from("a").until("n")
 * }</pre>
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class Range<K, V> {
    private final Table<K, V> table;
    private final KeyRange keys;

    Range(Table<K, V> table, KeyRange keys) {
        this.table = table;
        this.keys = keys;
    }

    /** Returns this range without the keys below this one. */
    public Range<K, V> from(K inclusive) {
        return new Range<>(table, keys.from(table.encodeKey(inclusive)));
    }

    /** Returns this range without this key and those above it. */
    public Range<K, V> until(K exclusive) {
        return new Range<>(table, keys.until(table.encodeKey(exclusive)));
    }

    /** Returns the same rows with the highest key first. */
    public Range<K, V> descending() {
        return new Range<>(table, keys.descending());
    }

    Table<K, V> table() {
        return table;
    }

    KeyRange keys() {
        return keys;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects rows of a {@link Table}, in the order of its keys or of a {@link TableIndex}. Immutable.
 *
 * <pre>{@code
 * BOOKINGS.prefix("ann/").descending()
 * ACCOUNTS.all().from("a").until("n")
 * READINGS.where("boiler").atLeast(monday).below(friday)
 * }</pre>
 *
 * <p>{@link #atLeast} and the methods like it bound the <em>next field</em>: the first field of the key that {@code where}
 * has not fixed. They throw {@link IllegalArgumentException} if there is none, or if it has another type than the value.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class Range<K, V> {
    private final Table<K, V> table;
    private final @Nullable TableIndex<?, K, V> index;
    private final List<Object> fixed;
    private final KeyRange keys;
    private final boolean skipsLaterWrites;

    Range(Table<K, V> table, @Nullable TableIndex<?, K, V> index, KeyRange keys) {
        this(table, index, List.of(), keys, false);
    }

    private Range(
            Table<K, V> table,
            @Nullable TableIndex<?, K, V> index,
            List<Object> fixed,
            KeyRange keys,
            boolean skipsLaterWrites) {
        this.table = table;
        this.index = index;
        this.fixed = fixed;
        this.keys = keys;
        this.skipsLaterWrites = skipsLaterWrites;
    }

    /**
     * Returns this range without the keys below this one.
     *
     * @throws IllegalStateException if this is a range of an index, unless it has fixed all fields of one that is not unique
     */
    public Range<K, V> from(K inclusive) {
        return with(keys.from(encodeKey(inclusive)));
    }

    /** Returns this range without this key and those above it. Throws like {@link #from}. */
    public Range<K, V> until(K exclusive) {
        return with(keys.until(encodeKey(exclusive)));
    }

    /** Returns the rows of this range whose next field has this value or a higher one. */
    public Range<K, V> atLeast(Object value) {
        return with(keys.from(encodeNext(value)));
    }

    /** Returns the rows of this range whose next field is higher than this value. */
    public Range<K, V> above(Object value) {
        return with(keys.above(KeyRange.prefix(encodeNext(value))));
    }

    /** Returns the rows of this range whose next field has this value or a lower one. */
    public Range<K, V> atMost(Object value) {
        byte[] upper = KeyRange.prefix(encodeNext(value)).upper;
        return upper == null ? this : with(keys.until(upper));
    }

    /** Returns the rows of this range whose next field is lower than this value. */
    public Range<K, V> below(Object value) {
        return with(keys.until(encodeNext(value)));
    }

    /** Returns the rows of this range whose next field begins with this {@code String} or these {@code Bytes}. */
    public Range<K, V> startingWith(Object start) {
        byte[] whole = encodeNext(start);
        if (!fields().hasEnd(fixed.size())) {
            throw new IllegalArgumentException("only a String or Bytes can be the start of a field");
        }
        return with(keys.within(KeyRange.prefix(Arrays.copyOf(whole, whole.length - KeyField.END_BYTES))));
    }

    /** Returns the same rows with the highest key first. */
    public Range<K, V> descending() {
        return with(keys.descending());
    }

    /**
     * Returns a range whose scan skips the rows that the command writes after its call of {@code scan}. Use it to update or
     * insert rows during a scan: each row then comes at most once, even if it moves ahead in an index.
     *
     * <p>The scan still sees the earlier writes of its command. It does not return a row that the command changes before
     * the scan has reached it. Each call of {@code page} is a scan of its own, so a later page can repeat a moved row. In a
     * query, this method has no effect.
     */
    public Range<K, V> skipLaterWrites() {
        return new Range<>(table, index, fixed, keys, true);
    }

    boolean skipsLaterWrites() {
        return skipsLaterWrites;
    }

    /** Fixes the leading fields of a range of all rows. */
    Range<K, V> where(Object first, Object[] more) {
        var fixing = new Range<>(table, index, fields().spread(first, more), keys, skipsLaterWrites);
        return fixing.with(KeyRange.prefix(fixing.encodeFixed().toByteArray()));
    }

    Range<K, V> with(KeyRange other) {
        return new Range<>(table, index, fixed, other, skipsLaterWrites);
    }

    private KeyCodec<?> fields() {
        return index == null ? table.fields() : index.fields();
    }

    private ByteArrayOutputStream encodeFixed() {
        var out = new ByteArrayOutputStream();
        for (int i = 0; i < fixed.size(); i++) {
            fields().writeField(i, fixed.get(i), out);
        }
        return out;
    }

    private byte[] encodeNext(Object value) {
        ByteArrayOutputStream out = encodeFixed();
        fields().writeField(fixed.size(), value, out);
        return out.toByteArray();
    }

    private byte[] encodeKey(K key) {
        if (index == null) {
            return table.encodeKey(key);
        } else if (index.isUnique() || fixed.size() < fields().fieldCount()) {
            throw new IllegalStateException("this range of " + index
                    + " is not in the order of the table's keys; bound it with atLeast or below");
        }
        ByteArrayOutputStream out = encodeFixed();
        out.writeBytes(table.encodeKey(key));
        return out.toByteArray();
    }

    /** Returns the key in {@link #family} at which a scan has found this row. */
    byte[] positionOf(Map.Entry<K, V> row) {
        byte[] key = table.encodeKey(row.getKey());
        return index == null ? key : Objects.requireNonNull(index.entryOf(key, row));
    }

    /** Returns the column family of {@link #keys}. */
    String family() {
        return index == null ? table.name() : index.family();
    }

    Table<K, V> table() {
        return table;
    }

    @Nullable
    TableIndex<?, K, V> index() {
        return index;
    }

    KeyRange keys() {
        return keys;
    }
}

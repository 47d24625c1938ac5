// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.StateView;
import io.consenso.internal.codec.DecodingFailures;
import io.consenso.internal.codec.LegacyEncoding;
import io.consenso.internal.disk.TableCodec;
import io.consenso.spi.NamedTable;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.rows.DepthSafeCodec;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Names a column family of a {@link RocksStateMachine}, and the codecs of its keys and values. Immutable; declare it as a
 * constant.
 *
 * <p>If the keys are {@linkplain #of(String, Class, Codec) given by their class}, rows are ordered by the fields of their
 * keys. With a codec, they are ordered by the unsigned bytes of their keys; with {@link Codec#LONG}, negative keys come last.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class Table<K, V> implements NamedTable<K, V> {
    private final String name;
    private final DepthSafeCodec<K> keys;
    private final DepthSafeCodec<V> values;
    private final @Nullable KeyCodec<K> fields;
    private final String layout;
    private final @Nullable RowConversion<K, ?, V> conversion;

    private Table(String name, Codec<K> keys, Codec<V> values) {
        this(name, keys, values, null);
    }

    private Table(String name, Codec<K> keys, Codec<V> values, @Nullable RowConversion<K, ?, V> conversion) {
        this.conversion = conversion;
        this.name = name;
        this.keys = new DepthSafeCodec<>(Objects.requireNonNull(keys));
        this.values = new DepthSafeCodec<>(Objects.requireNonNull(values));
        fields = keys instanceof KeyCodec<K> ordered ? ordered : null;
        layout = fields == null ? "" : fields.layout();
    }

    /**
     * Returns a table.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores; not {@code default}
     */
    public static <K, V> Table<K, V> of(String name, Codec<K> keys, Codec<V> values) {
        if (!ColumnFamilies.isTable(name)) {
            throw new IllegalArgumentException("the name of a table has 1 to 64 letters, digits, dots, hyphens and"
                    + " underscores, and is not 'default': " + name);
        }
        return new Table<>(name, keys, values);
    }

    /**
     * Returns a table whose keys sort as their fields do: by the first field, then by the second, and so on.
     *
     * <pre>{@code
     * record Reading(String sensor, Instant time) {}
     *
     * static final Table<Reading, Long> READINGS = Table.of("readings", Reading.class, Codec.LONG);
     * }</pre>
     *
     * <p>A key or a field is a {@code boolean}, {@code byte}, {@code short}, {@code int}, {@code long}, {@code double},
     * {@code String}, {@link Bytes}, {@code UUID}, {@code Instant}, {@code LocalDate}, an enum, or a record of these. It is
     * never null. The order is that of {@code compareTo}, but bytes and UUIDs count as unsigned.
     *
     * <p>A later build may rename a record and its fields, and add constants at the end of an enum. A renamed constant needs
     * a {@link KeyName}. Any other change needs {@link MigrationStep#fill}, and so does the change between a codec and a
     * class. Without that step, a replica that has rows does not start.
     *
     * @throws IllegalArgumentException if the class cannot be a key
     */
    public static <K, V> Table<K, V> of(String name, Class<K> keys, Codec<V> values) {
        return of(name, KeyCodec.of(keys), values);
    }

    /**
     * Returns this table with a new row type, to which a migration converts the stored rows. Pass the result to the
     * constructor of the state machine, and use it in all versions: in commands, queries, indexes, loaders and steps.
     *
     * <pre>{@code
     * static final Table<Long, Job> JOBS = Table.of("jobs", Codec.LONG, Jackson2Codec.of(OldJob.class))
     *         .convertedIn(2, Jackson2Codec.of(Job.class), (id, old) -> old.upgraded(), (id, job) -> OldJob.of(job));
     * }</pre>
     *
     * <p>Until the group has that version, rows keep the former type on disk, and each read and write converts them. If a
     * value does not survive the conversion to the former type and back, its put changes nothing, and throws {@link
     * io.consenso.ConsensusException.Rejected} with the code {@code TOO_EARLY}.
     *
     * <p>Both functions must depend only on their arguments. If one throws, so does the read or write that needs it. A node
     * warns once if a put replaces a row that they cannot restore. For the next change, call this method on the result.
     *
     * @param version the first version of the application that stores the new type
     * @param codec the codec of the new type
     * @param upgrade computes the new value from the key and the former value
     * @param downgrade computes the value that the former build would have written
     * @throws IllegalArgumentException unless the version is above 1, and above that of the previous conversion
     */
    public <W> Table<K, W> convertedIn(
            int version,
            Codec<W> codec,
            BiFunction<? super K, ? super V, ? extends W> upgrade,
            BiFunction<? super K, ? super W, ? extends V> downgrade) {
        return new Table<>(name, keys.codec(), codec, new RowConversion<K, V, W>(version, this, upgrade, downgrade));
    }

    @Nullable
    RowConversion<K, ?, V> conversion() {
        return conversion;
    }

    /** Returns the version of the last conversion, or 1. */
    int firstVersion() {
        return conversion == null ? 1 : conversion.version();
    }

    /** Returns the form of this table whose row type a version stores. */
    Table<K, ?> storedIn(int version) {
        return conversion == null || version >= conversion.version()
                ? this
                : conversion.former().storedIn(version);
    }

    /** Returns any column family as a table of bytes. */
    static Table<Bytes, Bytes> raw(String family) {
        return new Table<>(family, Codec.BYTES, Codec.BYTES);
    }

    @Override
    public String name() {
        return name;
    }

    /** Returns the range of all rows. Its methods narrow it. */
    public Range<K, V> all() {
        return new Range<>(this, null, KeyRange.ALL);
    }

    /**
     * Returns the range of the rows whose keys begin with these fields. Its methods bound the next field.
     *
     * @param first the value of the first field, or a whole key
     * @throws IllegalArgumentException if a value does not have the type of its field, or the keys are given by a codec
     */
    public Range<K, V> where(Object first, Object... more) {
        return all().where(first, more);
    }

    /**
     * Returns the range of the rows whose encoded keys begin with the encoding of this key. If the keys are given by their
     * class, the last field counts as a prefix if it is a {@code String} or {@link Bytes}.
     */
    public Range<K, V> prefix(K prefix) {
        Bytes encoded = keys.encode(prefix);
        boolean hasEnd = fields != null && fields.hasEnd(fields.fieldCount() - 1);
        return encodedPrefix(hasEnd ? encoded.slice(0, encoded.length() - KeyField.END_BYTES) : encoded);
    }

    /** Returns the range of the rows whose encoded keys begin with these bytes, such as the first field of a key. */
    public Range<K, V> encodedPrefix(Bytes prefix) {
        return new Range<>(this, null, KeyRange.prefix(prefix.toArray()));
    }

    /**
     * Returns an index of this table.
     *
     * @param name as for a table
     * @param type the class of the keys of the index, as in {@link #of(String, Class, Codec)}
     * @param keyOfValue computes that key from the value of a row
     */
    public <I> TableIndex<I, K, V> index(String name, Class<I> type, Function<? super V, ? extends I> keyOfValue) {
        Objects.requireNonNull(keyOfValue);
        return TableIndex.of(this, name, type, (_, value) -> keyOfValue.apply(value));
    }

    /** Returns an index whose keys depend on the key and the value of a row. */
    public <I> TableIndex<I, K, V> index(
            String name, Class<I> type, BiFunction<? super K, ? super V, ? extends I> keyOfRow) {
        return TableIndex.of(this, name, type, keyOfRow);
    }

    DepthSafeCodec<K> keyCodec() {
        return keys;
    }

    DepthSafeCodec<V> valueCodec() {
        return values;
    }

    KeyCodec<K> fields() {
        if (fields == null) {
            throw new IllegalArgumentException(
                    "the keys of " + name + " have no fields, because a codec gives them; use prefix, from and until");
        }
        return fields;
    }

    /** Returns the {@link KeyCodec#layout}; empty if a codec gives the keys. */
    String keyLayout() {
        return layout;
    }

    byte[] encodeKey(K key) {
        return keys.encode(Objects.requireNonNull(key, "the key is null")).toArray();
    }

    /** Returns the bytes under which the row of a key is stored. A row from the {@link LegacyEncoding} stays where it is. */
    byte[] storedKey(K key, Indexes.Rows rows) {
        byte[] encoded = encodeKey(key);
        if (fields != null || !LegacyEncoding.hasDiffered()) {
            return encoded;
        }
        // The codec of the keys may wrap one for JSON, so it must run again.
        byte[] legacy = LegacyEncoding.callForLookup(() -> encodeKey(key));
        return Arrays.equals(legacy, encoded) || rows.get(name, legacy) == null ? encoded : legacy;
    }

    byte[] encodeValue(V value) {
        return values.encode(Objects.requireNonNull(value, "the value is null")).toArray();
    }

    /** Returns the bytes that a version stores for a value. */
    byte[] encodeValue(int version, K key, V value) {
        return conversion == null || version >= conversion.version()
                ? encodeValue(value)
                : conversion.encode(version, this, key, value);
    }

    K decodeKey(byte[] key) {
        try {
            return keys.decode(Bytes.wrap(key));
        } catch (RuntimeException e) {
            throw DecodingFailures.mark(e);
        }
    }

    /** Decodes a value that a version has stored. */
    V decodeValue(int version, K key, byte[] value) {
        try {
            return conversion == null || version >= conversion.version()
                    ? values.decode(Bytes.wrap(value))
                    : conversion.decode(version, key, value);
        } catch (RuntimeException e) {
            throw DecodingFailures.mark(e);
        }
    }

    Map.Entry<K, V> decode(int version, byte[] key, byte[] value) {
        K decoded = decodeKey(key);
        return Map.entry(decoded, decodeValue(version, decoded, value));
    }

    Map.Entry<K, V> decode(Map.Entry<byte[], byte[]> row) {
        return decode(Integer.MAX_VALUE, row.getKey(), row.getValue());
    }

    @Override
    public String toString() {
        return name;
    }

    static final class Rows implements TableCodec {
        @Override
        public <K> List<Bytes> storedKeys(NamedTable<K, ?> named, K key) {
            Table<K, ?> table = (Table<K, ?>) named;
            Bytes legacy = Bytes.wrap(LegacyEncoding.callForLookup(() -> table.encodeKey(key)));
            return List.of(legacy, Bytes.wrap(table.encodeKey(key)));
        }

        @Override
        public Optional<Bytes> storedValue(StateView view, String table, Bytes storedKey) {
            return view.feature(TableView.class)
                    .orElseThrow(() -> new IllegalArgumentException("the view has no tables"))
                    .get(raw(table), storedKey);
        }

        @Override
        public <K> K keyOf(NamedTable<K, ?> table, Bytes storedKey) {
            return ((Table<K, ?>) table).keys.decode(storedKey);
        }

        @Override
        public <K, V> V valueOf(NamedTable<K, V> table, int version, K key, Bytes storedValue) {
            return ((Table<K, V>) table).decodeValue(version, key, storedValue.toArray());
        }
    }
}

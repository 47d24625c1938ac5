// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Codec;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Names a column family of a {@link RocksStateMachine}, and the codecs of its keys and values. Immutable; declare it as a
 * constant.
 *
 * <p>Rows are ordered by the unsigned bytes of their keys. With {@link Codec#LONG}, negative keys come last.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public final class Table<K, V> {
    private final String name;
    private final Codec<K> keys;
    private final Codec<V> values;

    private Table(String name, Codec<K> keys, Codec<V> values) {
        this.name = name;
        this.keys = new DepthSafeCodec<>(Objects.requireNonNull(keys));
        this.values = new DepthSafeCodec<>(Objects.requireNonNull(values));
    }

    /**
     * Returns a table.
     *
     * @param name 1 to 64 ASCII letters, digits, dots, hyphens and underscores; not {@code default}
     */
    public static <K, V> Table<K, V> of(String name, Codec<K> keys, Codec<V> values) {
        if (!isName(name)) {
            throw new IllegalArgumentException("the name of a table has 1 to 64 letters, digits, dots, hyphens and"
                    + " underscores, and is not 'default': " + name);
        }
        return new Table<>(name, keys, values);
    }

    /** Returns any column family as a table of bytes. */
    static Table<Bytes, Bytes> raw(String family) {
        return new Table<>(family, Codec.BYTES, Codec.BYTES);
    }

    static boolean isName(String name) {
        return name.matches("[A-Za-z0-9._-]{1,64}") && !name.equals(StateDatabase.OWN_FAMILY);
    }

    public String name() {
        return name;
    }

    /** Returns the range of all rows. Its methods narrow it. */
    public Range<K, V> all() {
        return new Range<>(this, KeyRange.ALL);
    }

    /** Returns the range of the rows whose encoded keys begin with the encoding of this key. */
    public Range<K, V> prefix(K prefix) {
        return encodedPrefix(keys.encode(prefix));
    }

    /** Returns the range of the rows whose encoded keys begin with these bytes, such as the first field of a key. */
    public Range<K, V> encodedPrefix(Bytes prefix) {
        return new Range<>(this, KeyRange.prefix(prefix.toArray()));
    }

    byte[] encodeKey(K key) {
        return keys.encode(Objects.requireNonNull(key, "the key is null")).toArray();
    }

    byte[] encodeValue(V value) {
        return values.encode(Objects.requireNonNull(value, "the value is null")).toArray();
    }

    Optional<V> decodeValue(byte @Nullable [] value) {
        return value == null ? Optional.empty() : Optional.of(values.decode(Bytes.wrap(value)));
    }

    Map.Entry<K, V> decode(Map.Entry<byte[], byte[]> row) {
        return Map.entry(keys.decode(Bytes.wrap(row.getKey())), values.decode(Bytes.wrap(row.getValue())));
    }

    @Override
    public String toString() {
        return name;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** A range of encoded keys, and the direction in which it is read. Immutable. */
public final class KeyRange {
    public static final KeyRange ALL = new KeyRange(new byte[0], null, false);
    public static final KeyRange NONE = ALL.until(new byte[0]);

    /** Inclusive. */
    public final byte[] lower;

    /** Exclusive, or null if there is no bound. */
    public final byte @Nullable [] upper;

    public final boolean isDescending;

    private KeyRange(byte[] lower, byte @Nullable [] upper, boolean isDescending) {
        this.lower = lower;
        this.upper = upper;
        this.isDescending = isDescending;
    }

    public static KeyRange between(byte[] lower, byte @Nullable [] upper) {
        return new KeyRange(lower, upper, false);
    }

    public static KeyRange only(byte[] key) {
        return between(key, successor(key));
    }

    /** Returns the lowest key above this one. */
    public static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    public static KeyRange prefix(byte[] prefix) {
        for (int length = prefix.length; length > 0; length--) {
            if (prefix[length - 1] != (byte) 0xFF) {
                byte[] upper = Arrays.copyOf(prefix, length);
                upper[length - 1]++;
                return new KeyRange(prefix, upper, false);
            }
        }
        return ALL.from(prefix);
    }

    public KeyRange from(byte[] key) {
        return Arrays.compareUnsigned(key, lower) > 0 ? new KeyRange(key, upper, isDescending) : this;
    }

    public KeyRange until(byte[] key) {
        return upper == null || Arrays.compareUnsigned(key, upper) < 0 ? new KeyRange(lower, key, isDescending) : this;
    }

    public KeyRange descending() {
        return new KeyRange(lower, upper, true);
    }

    /** Returns what remains to be read after this key. */
    public KeyRange after(byte[] key) {
        return isDescending ? until(key) : from(successor(key));
    }

    /** Returns the keys that are higher than all of another range. */
    public KeyRange above(KeyRange other) {
        return other.upper == null ? until(new byte[0]) : from(other.upper);
    }

    /** Returns the keys that are read before those of another range. */
    public KeyRange before(KeyRange other) {
        return isDescending ? above(other) : until(other.lower);
    }

    /** Returns the keys that are read after those of another range. */
    public KeyRange past(KeyRange other) {
        return isDescending ? until(other.lower) : above(other);
    }

    /** Returns the keys that another range has, too. */
    public KeyRange within(KeyRange other) {
        return other.upper == null ? from(other.lower) : from(other.lower).until(other.upper);
    }

    /** Returns the smallest range that has the keys of both. */
    public KeyRange span(KeyRange other) {
        boolean endsLast = upper == null || (other.upper != null && Arrays.compareUnsigned(upper, other.upper) > 0);
        return between(
                Arrays.compareUnsigned(lower, other.lower) < 0 ? lower : other.lower, endsLast ? upper : other.upper);
    }

    /** Returns the range that has each of these keys behind a prefix. */
    public KeyRange behind(byte[] prefix) {
        KeyRange rest = prefix(prefix).from(new Fields().raw(prefix).raw(lower).toArray());
        return upper == null
                ? rest
                : rest.until(new Fields().raw(prefix).raw(upper).toArray());
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(key, lower) >= 0 && (upper == null || Arrays.compareUnsigned(key, upper) < 0);
    }

    public boolean covers(KeyRange other) {
        return other.until(lower).isEmpty() && other.above(this).isEmpty();
    }

    public boolean isEmpty() {
        return upper != null && Arrays.compareUnsigned(lower, upper) >= 0;
    }

    /** Compares two keys in the order of reading. */
    public int compare(byte[] one, byte[] other) {
        return isDescending ? Arrays.compareUnsigned(other, one) : Arrays.compareUnsigned(one, other);
    }

    /** Returns the entry of this range that is read first. */
    public <V> Map.@Nullable Entry<byte[], V> first(NavigableMap<byte[], V> rows) {
        if (rows.isEmpty() || isEmpty()) {
            return null;
        }
        NavigableMap<byte[], V> part = partOf(rows);
        return isDescending ? part.lastEntry() : part.firstEntry();
    }

    /** Returns a view of the entries in this range, which must not be empty. */
    public <V> NavigableMap<byte[], V> partOf(NavigableMap<byte[], V> rows) {
        return upper == null ? rows.tailMap(lower, true) : rows.subMap(lower, true, upper, false);
    }

    /** Writes the bounds without the direction. */
    public Fields writeTo(Fields out) {
        out.bytes(lower);
        return upper == null ? out.number(0) : out.number(1).bytes(upper);
    }

    public static KeyRange read(ByteBuffer in) {
        return between(Fields.readBytes(in), Fields.readInt(in) == 0 ? null : Fields.readBytes(in));
    }
}

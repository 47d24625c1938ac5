// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/** A range of encoded keys, and the direction in which it is read. Immutable. */
final class KeyRange {
    static final KeyRange ALL = new KeyRange(new byte[0], null, false);

    /** Inclusive. */
    final byte[] lower;

    /** Exclusive, or null if there is no bound. */
    final byte @Nullable [] upper;

    final boolean isDescending;

    private KeyRange(byte[] lower, byte @Nullable [] upper, boolean isDescending) {
        this.lower = lower;
        this.upper = upper;
        this.isDescending = isDescending;
    }

    static KeyRange prefix(byte[] prefix) {
        for (int length = prefix.length; length > 0; length--) {
            if (prefix[length - 1] != (byte) 0xFF) {
                byte[] upper = Arrays.copyOf(prefix, length);
                upper[length - 1]++;
                return new KeyRange(prefix, upper, false);
            }
        }
        return ALL.from(prefix);
    }

    KeyRange from(byte[] key) {
        return Arrays.compareUnsigned(key, lower) > 0 ? new KeyRange(key, upper, isDescending) : this;
    }

    KeyRange until(byte[] key) {
        return upper == null || Arrays.compareUnsigned(key, upper) < 0 ? new KeyRange(lower, key, isDescending) : this;
    }

    KeyRange descending() {
        return new KeyRange(lower, upper, true);
    }

    /** Returns what remains to be read after this key. */
    KeyRange after(byte[] key) {
        return isDescending ? until(key) : from(Arrays.copyOf(key, key.length + 1));
    }

    boolean isEmpty() {
        return upper != null && Arrays.compareUnsigned(lower, upper) >= 0;
    }

    /** Compares two keys in the order of reading. */
    int compare(byte[] one, byte[] other) {
        return isDescending ? Arrays.compareUnsigned(other, one) : Arrays.compareUnsigned(one, other);
    }

    /** Returns the entry of this range that is read first. */
    <V> Map.@Nullable Entry<byte[], V> first(NavigableMap<byte[], V> rows) {
        if (rows.isEmpty() || isEmpty()) {
            return null;
        }
        NavigableMap<byte[], V> part =
                upper == null ? rows.tailMap(lower, true) : rows.subMap(lower, true, upper, false);
        return isDescending ? part.lastEntry() : part.firstEntry();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.util.IdentityHashMap;

/**
 * Keeps spare bytes behind the long values that APPEND has built, so that most appends copy only their tail. An append
 * writes behind the end of the old value, so a reply or snapshot that still has that value sees no change.
 *
 * <p>The spare bytes are not part of the state. They differ between replicas, so {@link MemoryLimit} cannot count them.
 */
public final class GrowingValues {
    /** Shorter values are cheap to copy, and get no spare bytes. */
    private static final int LONG_VALUE_BYTES = 8 << 10;

    /** A value gets at most this fraction as spare bytes. So an appended byte causes about this many to be copied. */
    private static final int SPARE_DIVISOR = 64;

    /** The array of each long value that APPEND has built. It begins with that value. */
    private IdentityHashMap<Bytes, byte[]> arrays = new IdentityHashMap<>();

    /** Returns the value that replaces {@code head}, which is empty or the instance that the store has. */
    public Bytes append(Bytes head, Bytes tail) {
        int length = head.length() + tail.length();
        byte[] array = arrays.remove(head);
        if (array == null || array.length < length) {
            int spare = length < LONG_VALUE_BYTES ? 0 : length / SPARE_DIVISOR;
            array = new byte[Math.min(length + spare, MemoryLimit.longestInSameRegions(length))];
            head.copyTo(array, 0);
        }
        tail.copyTo(array, head.length());
        Bytes value = Bytes.wrap(array, 0, length);
        if (length >= LONG_VALUE_BYTES) {
            arrays.put(value, array);
        }
        return value;
    }

    /** Forgets a value that has left the store. */
    public void remove(Bytes value) {
        if (value.length() >= LONG_VALUE_BYTES) {
            arrays.remove(value);
        }
    }

    public void clear() {
        arrays = new IdentityHashMap<>();
    }
}

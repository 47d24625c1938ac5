// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.rows;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A write that is not in RocksDB yet. Its key alone determines equality and order. */
public final class Row implements Comparable<Row> {
    /** What a write takes in the heap besides its key and its value. */
    private static final int WRITE_OVERHEAD_BYTES = 128;

    public final byte[] key;

    /** Null if the row deletes the key. */
    public final byte @Nullable [] value;

    public Row(byte[] key, byte @Nullable [] value) {
        this.key = key;
        this.value = value;
    }

    public static long size(byte[] key, byte @Nullable [] value) {
        return (long) WRITE_OVERHEAD_BYTES + key.length + (value == null ? 0 : value.length);
    }

    public long heapBytes() {
        return size(key, value);
    }

    @Override
    public int compareTo(Row other) {
        return Arrays.compareUnsigned(key, other.key);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Row row && Arrays.equals(key, row.key);
    }

    /** The factor is larger than a byte. With that of {@link Arrays#hashCode}, many numbers would collide. */
    @Override
    public int hashCode() {
        int hash = 0;
        for (byte part : key) {
            hash = hash * 16_777_619 + part;
        }
        return hash;
    }
}

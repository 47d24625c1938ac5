// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import java.nio.ByteBuffer;

/**
 * The keys of the database. A key is the number of a group (4 bytes) and an index (8 bytes), both big-endian. So the
 * entries of a group are adjacent and in order.
 *
 * <p>The first entry has index 1. Index 0 holds the {@link GroupRecord} of the group. Group 0 is the storage itself:
 * index 0 holds its {@link StorageRecord}, and index n holds the name of group n.
 */
public final class Keys {
    public static final int LENGTH = Integer.BYTES + Long.BYTES;
    public static final int STORAGE = 0;

    private Keys() {}

    public static byte[] of(int group, long index) {
        return put(ByteBuffer.allocate(LENGTH), group, index).array();
    }

    static ByteBuffer put(ByteBuffer target, int group, long index) {
        return target.putInt(group).putLong(index);
    }

    public static int group(byte[] key) {
        return ByteBuffer.wrap(key).getInt();
    }

    public static long index(byte[] key) {
        return ByteBuffer.wrap(key).getLong(Integer.BYTES);
    }
}

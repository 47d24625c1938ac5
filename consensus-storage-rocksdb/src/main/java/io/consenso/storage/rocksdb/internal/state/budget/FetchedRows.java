// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Passes small prefetched rows to the commands of a node, which saves a second search through RocksDB. A row may be
 * overwritten by another one at any time, and the command then finds its block in the cache. Thread-safe.
 *
 * <p>A row is never stale. It carries the sequence number that its database had before the read, and is valid only while the
 * database still has that number. Every write raises it.
 */
public final class FetchedRows {
    // Together at most 4 MiB of heap.
    private static final int SLOT_BITS = 12;
    private static final int ROW_BYTES_MAX = 900;

    private final AtomicReferenceArray<@Nullable Fetched> slots = new AtomicReferenceArray<>(1 << SLOT_BITS);

    /** The result of a read. */
    public static final class Fetched {
        /** Null if the key has no row. */
        public final byte @Nullable [] value;

        public final long sequence;
        private final Object family;
        private final byte[] key;

        private Fetched(Object family, byte[] key, byte @Nullable [] value, long sequence) {
            this.family = family;
            this.key = key;
            this.value = value;
            this.sequence = sequence;
        }
    }

    /** Keeps a copy of a row. Only the same object finds it again as its {@code family}. */
    public void put(Object family, byte[] key, byte @Nullable [] value, long sequence) {
        if (key.length + (value == null ? 0 : value.length) <= ROW_BYTES_MAX) {
            slots.set(slotOf(key), new Fetched(family, key.clone(), value == null ? null : value.clone(), sequence));
        }
    }

    /** Removes and returns the row of a key, if it is here. The caller must compare its sequence number. */
    @SuppressWarnings("ReferenceEquality") // comparing handles calls RocksDB
    public @Nullable Fetched take(Object family, byte[] key) {
        int slot = slotOf(key);
        Fetched row = slots.get(slot);
        return row != null
                        && row.family == family
                        && Arrays.equals(row.key, key)
                        && slots.compareAndSet(slot, row, null)
                ? row
                : null;
    }

    private static int slotOf(byte[] key) {
        long hash = 0;
        for (byte part : key) {
            hash = (hash + part) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> (Long.SIZE - SLOT_BITS));
    }
}

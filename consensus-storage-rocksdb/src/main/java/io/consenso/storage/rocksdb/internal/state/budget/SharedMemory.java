// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import io.consenso.internal.memory.SharedBytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * One block cache for several databases. Their memtables take their size from it, so the cache has what they leave. The
 * native objects exist while a database uses them. Thread-safe.
 */
public final class SharedMemory {
    private static final long MIB = 1L << 20;

    /** Memtables take the cache in pieces of 256 KiB. These could fill a small shard, which would then cache nothing. */
    private static final long SHARD_BYTES_MIN = 8 * MIB;

    private static final int SHARD_BITS_MAX = 6;

    private final long bytes;
    private final long memtableBytesOfOne;
    private final MemtableLimit memtables;
    private final SharedBytes buffers = new SharedBytes();
    private @Nullable Natives natives;
    private int users;

    /**
     * The objects for the options of a database.
     *
     * @param charging takes the size of the memtables from the cache, and never flushes them
     */
    public record Natives(Cache cache, WriteBufferManager charging) {}

    /** @param bytesOfOne the part for the memtables of one database */
    public SharedMemory(long bytes, long bytesOfOne) {
        this.bytes = bytes;
        // A capture flushes the memtables while commands wait, so they stay small.
        memtableBytesOfOne = Math.min(bytesOfOne, 32 * MIB);
        memtables = new MemtableLimit(bytes / 8 * 3, memtableBytesOfOne);
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the limit for the memtables of one database. */
    public long memtableBytesOfOne() {
        return memtableBytesOfOne;
    }

    /** Returns the count of the writes that wait in the heap. */
    public SharedBytes buffers() {
        return buffers;
    }

    public MemtableLimit memtables() {
        return memtables;
    }

    /** Returns the native objects, which are valid until {@link #release}. */
    public synchronized Natives acquire() {
        if (natives == null) {
            int shardBits = 63 - Long.numberOfLeadingZeros(Math.max(1, bytes / SHARD_BYTES_MIN));
            Cache cache = new LRUCache(bytes, Math.min(SHARD_BITS_MAX, shardBits));
            natives = new Natives(cache, new WriteBufferManager(0, cache));
        }
        users++;
        return natives;
    }

    public synchronized void release() {
        if (--users == 0 && natives != null) {
            natives.charging().close();
            natives.cache().close();
            natives = null;
        }
    }
}

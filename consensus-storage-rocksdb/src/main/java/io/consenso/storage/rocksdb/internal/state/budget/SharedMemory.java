// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import io.consenso.internal.memory.SharedBytes;
import io.consenso.storage.rocksdb.internal.state.cache.RowCache;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * Divides the memory of several databases between one {@link RowCache} and one block cache. Their memtables take their size from
 * the block cache, so it has what they leave. The native objects exist while a database uses them. Thread-safe.
 */
public final class SharedMemory {
    private static final long MIB = 1L << 20;

    /** Memtables take the cache in pieces of 256 KiB. These could fill a small shard, which would then cache nothing. */
    private static final long SHARD_BYTES_MIN = 8 * MIB;

    private static final int SHARD_BITS_MAX = 6;

    /**
     * Up to this size, RocksDB needs most of the memory for memtables, filters and indexes, so rows get only a quarter. They get
     * two thirds of the rest.
     */
    private static final long SMALL_BYTES = 112 * MIB;

    private final long bytes;
    private final long rowBytes;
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
    public record Natives(Cache cache, WriteBufferManager charging, RowCache rows) {}

    /** @param bytesOfOne the part for the memtables of one database */
    public SharedMemory(long bytes, long bytesOfOne) {
        this.bytes = bytes;
        long share = Math.min(bytes, SMALL_BYTES) / 4 + Math.max(0, bytes - SMALL_BYTES) / 3 * 2;
        rowBytes = bytes < 2 * MIB ? 0 : Math.min(share, RowCache.BYTES_MAX);
        // A capture flushes the memtables while commands wait, so they stay small.
        memtableBytesOfOne = Math.min(bytesOfOne, 32 * MIB);
        memtables = new MemtableLimit(Math.min(bytes / 8 * 3, (bytes - rowBytes) / 2), memtableBytesOfOne);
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
            long blockBytes = bytes - rowBytes;
            int shardBits = 63 - Long.numberOfLeadingZeros(Math.max(1, blockBytes / SHARD_BYTES_MIN));
            Cache cache = new LRUCache(blockBytes, Math.min(SHARD_BITS_MAX, shardBits));
            natives = new Natives(cache, new WriteBufferManager(0, cache), new RowCache(rowBytes));
        }
        users++;
        return natives;
    }

    public synchronized void release() {
        if (--users == 0 && natives != null) {
            natives.charging().close();
            natives.cache().close();
            natives.rows().close();
            natives = null;
        }
    }
}

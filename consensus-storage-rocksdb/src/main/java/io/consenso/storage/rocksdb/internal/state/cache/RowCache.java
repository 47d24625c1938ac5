// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.lang.foreign.Arena;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches the rows of several databases, and also the fact that a key has no row. It may forget any row at any time. It knows
 * nothing of RocksDB: {@link CachedRows} keeps the rows of each database current. Memory is taken as rows arrive.
 * Thread-safe.
 */
public final class RowCache implements AutoCloseable {
    /** A larger row is never cached. Depending on the size of the cache, the limit can be lower. */
    public static final int ROW_BYTES_MAX = RowSegments.SEGMENT_BYTES_MAX / 4;

    /** Each shard takes some heap even while it is empty, so there is a limit. */
    public static final long BYTES_MAX = 64L << 30;

    /** Of so many keys, the cache remembers one after it has dropped its row. */
    static final int SAMPLING = 256;

    private static final long SHARD_BYTES_MAX = (long) RowSegments.COUNT * RowSegments.SEGMENT_BYTES_MAX;

    /**
     * A shared arena counts neither against the JVM's limit on the heap nor against that on direct buffers, unlike an
     * automatic one. Closing it pauses every thread of the JVM for a moment, so all shards use the same one.
     */
    @SuppressWarnings("MustBeClosedChecker") // close() closes the arena
    private final Arena memory = Arena.ofShared();

    private final RowCacheShard[] shards;
    private final AtomicLong tables = new AtomicLong();

    /** The key of a row, with an id from {@link #newTable}. */
    static final class Key {
        final long table;
        final byte[] bytes;
        final long hash;

        Key(long table, byte[] bytes) {
            this.table = table;
            this.bytes = bytes;
            long mixed = table * 0xC2B2AE3D27D4EB4FL;
            for (byte part : bytes) {
                mixed = Long.rotateLeft((mixed + part) * 0x9E3779B97F4A7C15L, 29);
            }
            mixed *= 0x9E3779B97F4A7C15L;
            hash = mixed ^ (mixed >>> Integer.SIZE);
        }
    }

    /** Creates a cache that takes at most so much native memory. With 0, it keeps nothing. */
    public RowCache(long bytes) {
        shards = new RowCacheShard[Math.toIntExact(1 + (bytes - 1) / SHARD_BYTES_MAX)];
        for (int i = 0; i < shards.length; i++) {
            shards[i] = new RowCacheShard(memory, (int) (bytes / shards.length));
        }
    }

    /** Returns an id under which no row is cached. To forget all rows of a table, give it a new id. */
    long newTable() {
        return tables.incrementAndGet();
    }

    /** Returns a copy of the row, without a value if the key has none. Returns null if the cache does not know the key. */
    @Nullable
    Row get(Key key) {
        return shardOf(key).get(key);
    }

    /**
     * Adds a row that was read, unless the key is known.
     *
     * @param isCurrent must confirm the value. No {@link #update} of the key runs between that answer and the addition
     */
    void offer(Key key, byte @Nullable [] value, BooleanSupplier isCurrent) {
        shardOf(key).offer(key, value, isCurrent);
    }

    /** Replaces the row of a known key, and ignores any other key. */
    void update(Key key, byte @Nullable [] value) {
        shardOf(key).update(key, value);
    }

    /** Returns whether the key is in the {@linkplain #SAMPLING sample}, and its row was lately dropped for lack of room. */
    boolean isSampledAndDropped(Key key) {
        return (int) key.hash % SAMPLING == 0 && shardOf(key).hasDropped((int) key.hash);
    }

    private RowCacheShard shardOf(Key key) {
        return shards[(int) (((key.hash >>> Integer.SIZE) * shards.length) >>> Integer.SIZE)];
    }

    /** Frees the memory. From now on, the cache keeps nothing. */
    @Override
    public synchronized void close() {
        for (RowCacheShard shard : shards) {
            shard.close();
        }
        if (memory.scope().isAlive()) {
            memory.close();
        }
    }
}

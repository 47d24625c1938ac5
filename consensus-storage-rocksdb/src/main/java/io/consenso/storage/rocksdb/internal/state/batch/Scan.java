// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.storage.rocksdb.internal.state.database.CacheWarmer;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a range in batches, and merges them with writes that are not in RocksDB yet. It holds no native
 * iterator between two batches, so it need not be closed.
 */
public final class Scan implements Spliterator<Map.Entry<byte[], byte[]>> {
    private static final int FIRST_ROWS = 8;
    private static final int ROWS_MAX = 2048;
    private static final int PREFETCHED_ROWS_MAX = 128;

    private final Source source;
    private final NavigableMap<byte[], byte[]> pending;
    private final Deque<Map.Entry<byte[], byte[]>> stored = new ArrayDeque<>();
    private KeyRange remaining;
    private boolean hasMoreStored = true;
    private int rows = FIRST_ROWS;

    /** Stored rows that do not change during the scan. */
    public interface Source {
        /** Throws if the scan may no longer be used. */
        void requireValid();

        /** See {@link StateDatabase#read}. */
        boolean read(KeyRange range, int rowsMax, Collection<Map.Entry<byte[], byte[]>> target);

        /** Returns whether the deletion of a range has removed a row since it was read. */
        default boolean hides(byte[] key) {
            return false;
        }
    }

    private Scan(Source source, NavigableMap<byte[], byte[]> pending, KeyRange range) {
        this.source = source;
        this.pending = pending;
        remaining = range;
    }

    public static Stream<Map.Entry<byte[], byte[]>> of(
            Source source, NavigableMap<byte[], byte[]> pending, KeyRange range) {
        source.requireValid();
        return StreamSupport.stream(new Scan(source, pending, range), false);
    }

    /** Returns the first rows of a range, but at most 128. It reads the same batches as a command that uses that many rows. */
    public static List<Map.Entry<byte[], byte[]>> prefetch(
            CacheWarmer cache, String family, KeyRange range, int rowsMax) {
        Source source = new Source() {
            @Override
            public void requireValid() {}

            @Override
            public boolean read(KeyRange keys, int rows, Collection<Map.Entry<byte[], byte[]>> target) {
                return target.addAll(cache.scan(family, keys, rows));
            }
        };
        return of(source, Collections.emptyNavigableMap(), range)
                .limit(Math.max(0, Math.min(rowsMax, PREFETCHED_ROWS_MAX)))
                .toList();
    }

    @Override
    public boolean tryAdvance(Consumer<? super Map.Entry<byte[], byte[]>> action) {
        source.requireValid();
        for (Map.Entry<byte[], byte[]> row = next(); row != null; row = next()) {
            remaining = remaining.after(row.getKey());
            if (!IndexedBatch.isDeletion(row.getValue()) && !source.hides(row.getKey())) {
                action.accept(row);
                return true;
            }
        }
        return false;
    }

    private Map.@Nullable Entry<byte[], byte[]> next() {
        if (stored.isEmpty() && hasMoreStored) {
            hasMoreStored = !remaining.isEmpty() && source.read(remaining, rows, stored);
            rows = Math.min(ROWS_MAX, rows * 4);
        }
        Map.Entry<byte[], byte[]> written = remaining.first(pending);
        if (written == null) {
            return stored.poll();
        }
        int order = stored.isEmpty() ? 1 : remaining.compare(stored.getFirst().getKey(), written.getKey());
        if (order < 0) {
            return stored.removeFirst();
        }
        if (order == 0) {
            stored.removeFirst();
        }
        return written;
    }

    @Override
    public @Nullable Spliterator<Map.Entry<byte[], byte[]>> trySplit() {
        return null;
    }

    @Override
    public long estimateSize() {
        return Long.MAX_VALUE;
    }

    @Override
    public int characteristics() {
        return ORDERED | NONNULL;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.internal.state.rows.TombstoneRanges;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the first rows of the queues in a column family. A new iterator searches each file of level 0, so even a read
 * that skips all tombstones gets slower with the number of recent writes. Not thread-safe.
 *
 * <p>A <em>window</em> is a range of keys whose rows are all in this cache. The windows use {@link TombstoneRanges}
 * only as a set of ranges.
 */
final class QueueHeadCache {
    private static final long BYTES_MAX = 1 << 20;

    private final NavigableMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private TombstoneRanges windows = new TombstoneRanges();
    private long rowBytes;

    /** Returns the first rows of a range that its window still has, or null if the range begins in no window. */
    @Nullable
    List<Map.Entry<byte[], byte[]>> read(KeyRange range, int rowsMax) {
        KeyRange window = windows.next(range, TombstoneRanges.LATEST);
        if (window == null || !range.before(window).isEmpty()) {
            return null;
        }
        NavigableMap<byte[], byte[]> part = range.within(window).partOf(rows);
        List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
        for (Map.Entry<byte[], byte[]> row : (range.isDescending ? part.descendingMap() : part).entrySet()) {
            found.add(Map.entry(row.getKey(), row.getValue()));
            if (found.size() == rowsMax) {
                break;
            }
        }
        return found;
    }

    /**
     * Keeps the first rows of a range. The window ends with the last of them, so that reads go on extending the
     * tombstone ranges.
     */
    void add(KeyRange range, ScanBatch first) {
        if (first.rows().isEmpty()) {
            return;
        }
        for (Map.Entry<byte[], byte[]> row : first.rows()) {
            if (rows.put(row.getKey(), row.getValue()) == null) {
                rowBytes += Row.size(row.getKey(), row.getValue());
            }
        }
        windows.add(range.before(first.rest(range)), 0, List.of());
        if (rowBytes + windows.heapBytes() > BYTES_MAX) {
            clear();
        }
    }

    /** Updates the cache after a write. A deletion removes its row, and a put evicts the whole window of its key. */
    void onWrite(Row written) {
        TombstoneRanges.Range window = windows.find(written.key);
        if (window == null) {
            return;
        } else if (written.value == null) {
            remove(written.key);
            return;
        }
        windows.remove(window);
        List.copyOf(window.keys().partOf(rows).keySet()).forEach(this::remove);
    }

    private void remove(byte[] key) {
        byte[] value = rows.remove(key);
        rowBytes -= value == null ? 0 : Row.size(key, value);
    }

    void clear() {
        windows = new TombstoneRanges();
        rows.clear();
        rowBytes = 0;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes of finished commands to one column family, until they go to RocksDB in the order of their keys. A memtable
 * takes many sorted rows several times faster than scattered ones, and it gets only the last write to each key.
 */
final class BufferedRows {
    private final List<Row> rows = new ArrayList<>();

    /** Filled by reads, so that a table that is only written does not pay for it. */
    private final Map<Row, Row> index = new HashMap<>();

    private int indexed;
    private long heapBytes;

    /** The sorted rows that {@link #passSlice} has not passed yet. Null until its first call. */
    private @Nullable List<Row> rest;

    void add(Row row) {
        rows.add(row);
        heapBytes += row.heapBytes();
    }

    long heapBytes() {
        return heapBytes;
    }

    /** Returns the last write to a key. */
    @Nullable
    Row find(byte[] key) {
        for (; indexed < rows.size(); indexed++) {
            index.put(rows.get(indexed), rows.get(indexed));
        }
        return index.get(new Row(key, null));
    }

    /**
     * Returns the last write to each key, in the order of the keys. Comparing rows would take longer than writing them. So
     * it sorts numbers that have a part of the key above the position of the row, and compares rows only if that part is equal.
     */
    List<Row> sorted() {
        long positionMask = 2L * Integer.highestOneBit(rows.size()) - 1;
        int common = commonPrefixLength();
        long[] order = new long[rows.size()];
        for (int i = 0; i < order.length; i++) {
            order[i] = (signedPart(rows.get(i).key, common) & ~positionMask) | i;
        }
        Arrays.sort(order);
        List<Row> sorted = new ArrayList<>(order.length);
        for (int from = 0, until = 0; from < order.length; from = until) {
            for (; until < order.length && ((order[from] ^ order[until]) & ~positionMask) == 0; until++) {
                sorted.add(rows.get((int) (order[until] & positionMask)));
            }
            if (until - from > 1) {
                sortAndKeepLast(sorted.subList(sorted.size() - (until - from), sorted.size()));
            }
        }
        return sorted;
    }

    /**
     * Passes the next sorted rows of about this size to the writer. Returns whether they were the last. No row may be
     * added afterwards, but {@link #find} still finds all.
     */
    boolean passSlice(long bytes, Consumer<List<Row>> writer) {
        List<Row> left = rest == null ? sorted() : rest;
        int count = 0;
        for (long taken = 0; count < left.size() && taken < bytes; count++) {
            taken += left.get(count).heapBytes();
        }
        writer.accept(left.subList(0, count));
        rest = left.subList(count, left.size());
        return rest.isEmpty();
    }

    private int commonPrefixLength() {
        byte[] first = rows.getFirst().key;
        int common = first.length;
        for (Row row : rows) {
            int mismatch = Arrays.mismatch(first, row.key);
            common = mismatch < 0 ? common : Math.min(common, mismatch);
        }
        return common;
    }

    /** Returns eight bytes of a key, padded with zeros, as a number whose signed order is their unsigned order. */
    private static long signedPart(byte[] key, int from) {
        long part = 0;
        for (int i = from; i < from + Long.BYTES; i++) {
            part = (part << Byte.SIZE) | (i < key.length ? Byte.toUnsignedInt(key[i]) : 0);
        }
        return part ^ Long.MIN_VALUE;
    }

    /** The sort is stable, so the writes to one key stay in their order. */
    private static void sortAndKeepLast(List<Row> rows) {
        rows.sort(null);
        int kept = 0;
        for (int i = 0; i < rows.size(); i++) {
            if (i == rows.size() - 1 || !rows.get(i).equals(rows.get(i + 1))) {
                rows.set(kept++, rows.get(i));
            }
        }
        rows.subList(kept, rows.size()).clear();
    }
}

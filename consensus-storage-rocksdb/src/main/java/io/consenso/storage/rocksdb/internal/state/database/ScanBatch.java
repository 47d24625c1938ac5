// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/** The first rows of a range, as one iterator of RocksDB finds them. */
record ScanBatch(List<Map.Entry<byte[], byte[]>> rows, End end) {
    /** The size after which a batch of reads or writes ends. */
    static final int BYTES = 256 << 10;

    static final ScanBatch NONE = new ScanBatch(List.of(), End.OF_RANGE);

    /** A batch with more rows does not fill the cache. */
    static final int CACHED_ROWS_MAX = 128;

    /** The skip limit: stepping over more consecutive deleted or overwritten rows costs more than a new seek. */
    private static final int SKIPS_MAX = 100;

    enum End {
        OF_RANGE,

        /** More rows may follow. */
        OF_BATCH,

        /** The iterator has given up in front of many deleted rows. More rows may follow them. */
        AT_SKIP_LIMIT
    }

    /** @param limitsSkips whether to give up in front of many deleted rows */
    static ScanBatch read(
            RocksDB db, ColumnFamilyHandle family, ReadOptions from, KeyRange range, int rowsMax, boolean limitsSkips)
            throws RocksDBException {
        try (var lower = new Slice(range.lower);
                Slice upper = range.upper == null ? null : new Slice(range.upper);
                var bounded = new ReadOptions(from)) {
            // A long scan must not push everything else out of the cache.
            bounded.setTotalOrderSeek(true)
                    .setFillCache(rowsMax <= CACHED_ROWS_MAX)
                    .setMaxSkippableInternalKeys(limitsSkips ? SKIPS_MAX : 0)
                    .setIterateLowerBound(lower);
            if (upper != null) {
                bounded.setIterateUpperBound(upper);
            }
            try (RocksIterator iterator = db.newIterator(family, bounded)) {
                return read(iterator, range.isDescending, rowsMax);
            }
        }
    }

    private static ScanBatch read(RocksIterator iterator, boolean isDescending, int rowsMax) throws RocksDBException {
        Runnable start = isDescending ? iterator::seekToLast : iterator::seekToFirst;
        Runnable step = isDescending ? iterator::prev : iterator::next;
        List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
        long bytes = 0;
        for (start.run(); iterator.isValid(); step.run()) {
            Map.Entry<byte[], byte[]> row = Map.entry(iterator.key(), iterator.value());
            bytes += Row.size(row.getKey(), row.getValue());
            rows.add(row);
            if (rows.size() == rowsMax || bytes >= BYTES) {
                return new ScanBatch(rows, End.OF_BATCH);
            }
        }
        try {
            // An iterator takes damaged data for the end.
            iterator.status();
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status == null || status.getCode() != Status.Code.Incomplete) {
                throw e;
            }
            return new ScanBatch(rows, End.AT_SKIP_LIMIT);
        }
        return new ScanBatch(rows, End.OF_RANGE);
    }

    /** See {@link StateDatabase#readUncached}. */
    static List<Map.Entry<byte[], byte[]>> readUncached(RocksDB db, ColumnFamilyHandle family, byte[] from, int bytes)
            throws RocksDBException {
        List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
        try (var uncached = new ReadOptions();
                RocksIterator iterator =
                        db.newIterator(family, uncached.setTotalOrderSeek(true).setFillCache(false))) {
            long left = bytes;
            for (iterator.seek(from); iterator.isValid(); iterator.next()) {
                byte[] value = iterator.value();
                rows.add(Map.entry(iterator.key(), value));
                left -= value.length;
                if (left <= 0) {
                    break;
                }
            }
            iterator.status();
        }
        return rows;
    }

    /** See {@link StateDatabase#sample}. The status of the iterator is ignored on purpose. */
    static List<Map.Entry<byte[], byte[]>> sample(RocksDB db, ColumnFamilyHandle family, int rowsMax) {
        List<Map.Entry<byte[], byte[]>> rows = new ArrayList<>();
        try (var reads = new ReadOptions();
                RocksIterator iterator = db.newIterator(
                        family,
                        reads.setTotalOrderSeek(true).setFillCache(false).setMaxSkippableInternalKeys(10_000))) {
            long bytes = 0;
            for (iterator.seekToFirst();
                    iterator.isValid() && rows.size() < rowsMax && bytes < BYTES;
                    iterator.next()) {
                byte[] value = iterator.value();
                rows.add(Map.entry(iterator.key(), value));
                bytes += value.length;
            }
        }
        return rows;
    }

    /** Returns the keys of the range that lie before the first row. */
    KeyRange emptyStart(KeyRange range) {
        return rows.isEmpty()
                ? range
                : range.before(KeyRange.only(rows.getFirst().getKey()));
    }

    /** Returns the keys of the range that lie after the last row. */
    KeyRange rest(KeyRange range) {
        return rows.isEmpty() ? range : range.after(rows.getLast().getKey());
    }
}

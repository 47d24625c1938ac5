// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Keeps the rows of one database in the {@link RowCache} equal to the latest ones in RocksDB. Every change of the database must
 * pass through {@link #beforeWrite} or {@link #changeAnyRows}, on the one thread that writes. Any thread may read.
 *
 * <p>The other ways in which rows change need no code here. The writes of a rejected command never reach the database. Rows are
 * cached under an id for their column family, and a migration replaces or drops whole families. A restore from files opens
 * another database, whose families get new ids.
 *
 * <p>A reader sees the database as of a sequence number of RocksDB. The cache has the right row for it only if the key was not
 * written after that number. The same condition lets the reader add what it has read. To check it, the keys are divided into
 * <em>stripes</em> by their hash, and each stripe knows its last write.
 */
public final class CachedRows {
    private static final int STRIPES = 512;

    private final RocksDB db;
    private final RowCache cache;
    private final RowCacheStatistics statistics = new RowCacheStatistics(System::nanoTime);

    /** For each stripe, the first sequence number of the last write. It is set before the cache or RocksDB changes. */
    private final AtomicLongArray lastWrites = new AtomicLongArray(STRIPES);

    /** The ids in the cache, by the id of the family, which RocksDB never uses again. */
    private final Map<Integer, Long> tables = new ConcurrentHashMap<>();

    public interface Read {
        byte @Nullable [] run() throws RocksDBException;
    }

    public interface Change {
        void run() throws RocksDBException;
    }

    public CachedRows(RocksDB db, RowCache cache) {
        this.db = db;
        this.cache = cache;
    }

    public RowCacheStatistics statistics() {
        return statistics;
    }

    /** Returns the latest value of a key. {@code read} gets it from RocksDB if the cache cannot tell. */
    public byte @Nullable [] getLatest(ColumnFamilyHandle family, byte[] key, Read read) throws RocksDBException {
        return get(family, key, db.getLatestSequenceNumber(), read);
    }

    /** Returns the value of a key in the snapshot with this sequence number. {@code read} reads from that snapshot. */
    public byte @Nullable [] get(ColumnFamilyHandle family, byte[] key, long sequence, Read read)
            throws RocksDBException {
        var cached = new RowCache.Key(tableOf(family), key);
        Row row = cache.get(cached);
        // Check the stripe afterwards, because a write may begin at any time.
        if (row != null && isUnchangedSince(cached, sequence)) {
            statistics.hit();
            return row.value;
        }
        byte[] value = read.run();
        statistics.miss(row == null && cache.isSampledAndDropped(cached));
        cache.offer(cached, value, () -> isUnchangedSince(cached, sequence));
        return value;
    }

    private boolean isUnchangedSince(RowCache.Key key, long sequence) {
        return lastWrites.get(stripeOf(key)) <= sequence;
    }

    private static int stripeOf(RowCache.Key key) {
        return (int) (key.hash >>> Integer.SIZE) & (STRIPES - 1);
    }

    private long tableOf(ColumnFamilyHandle family) {
        return tables.computeIfAbsent(family.getID(), _ -> cache.newTable());
    }

    /**
     * Takes rows that are about to be written in one batch. If that write fails, the cache is ahead of RocksDB, so the
     * caller must repeat it or close the database. A row that is only written takes no room in the cache.
     */
    public void beforeWrite(ColumnFamilyHandle family, List<Row> rows) {
        long table = tableOf(family);
        long sequence = db.getLatestSequenceNumber() + 1;
        for (Row row : rows) {
            var cached = new RowCache.Key(table, row.key);
            lastWrites.set(stripeOf(cached), sequence);
            cache.update(cached, row.value);
        }
    }

    /** Runs a change whose keys are not known, such as the deletion of a range, and forgets all rows of its family. */
    public void changeAnyRows(ColumnFamilyHandle family, Change change) throws RocksDBException {
        long sequence = db.getLatestSequenceNumber() + 1;
        for (int stripe = 0; stripe < STRIPES; stripe++) {
            lastWrites.set(stripe, sequence);
        }
        try {
            change.run();
        } finally {
            // Only now, because the change may be several writes, and a prefetch may add rows between them.
            tables.remove(family.getID());
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.cache.CachedRows;
import io.consenso.storage.rocksdb.internal.state.cache.RowCache;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Reads the latest rows of a {@link StateDatabase} on any thread, to bring them into the caches. The results that it
 * returns may be outdated at once, and lack the writes that still wait in the heap. So they may serve only to choose
 * further reads.
 *
 * <p>A read finds nothing if the database is closed, the family is gone or RocksDB fails. A command that needs a damaged block
 * meets the error itself.
 */
public final class CacheWarmer {
    /** A read usually loads a block of 4 KiB. With 32 KiB for each, the reads that are ahead take an eighth of the memory. */
    private static final long MEMORY_BYTES_PER_READ = 32 << 10;

    /** Larger values stay out of the heap, because many threads read at once. */
    private static final int VALUE_BYTES_MAX = 256 << 10;

    /** Takes the place of such a value. The row cache refuses it, because of its length. */
    private static final byte[] TOO_LARGE = new byte[RowCache.ROW_BYTES_MAX + 1];

    private static final int USUAL_VALUE_BYTES = 1 << 10;

    private final RocksDB db;
    private final NativeSettings options;
    private final ColumnFamilies families;
    private final StoredRanges ranges;
    private final ReadOptions latest;
    private final CachedRows cached;
    private final DiskWaits waits;

    private interface FamilyRead<T> {
        T run(ColumnFamilyHandle family) throws RocksDBException;
    }

    CacheWarmer(
            RocksDB db,
            NativeSettings options,
            ColumnFamilies families,
            StoredRanges ranges,
            ReadOptions latest,
            CachedRows cached) {
        this.db = db;
        this.options = options;
        this.families = families;
        this.ranges = ranges;
        this.latest = latest;
        this.cached = cached;
        waits = new DiskWaits(db);
    }

    /** Returns the value of a key, or null if it has none or a very large one. */
    @SuppressWarnings("ReferenceEquality") // TOO_LARGE is a marker, not a value
    public byte @Nullable [] get(String family, byte[] key) {
        FamilyRead<Optional<byte[]>> get =
                handle -> Optional.ofNullable(cached.getLatest(handle, key, () -> fetch(handle, key)));
        return read(family, get, Optional.empty())
                .filter(value -> value != TOO_LARGE)
                .orElse(null);
    }

    private byte @Nullable [] fetch(ColumnFamilyHandle family, byte[] key) throws RocksDBException {
        byte[] start = new byte[USUAL_VALUE_BYTES];
        int length = db.get(family, latest, key, start);
        if (length <= start.length) {
            return length == RocksDB.NOT_FOUND ? null : Arrays.copyOf(start, length);
        }
        return length > VALUE_BYTES_MAX ? TOO_LARGE : db.get(family, latest, key);
    }

    /** Returns the first rows of a range; at most 128, and fewer if they are large or lie behind many deleted ones. */
    public List<Map.Entry<byte[], byte[]>> scan(String family, KeyRange range, int rowsMax) {
        int rows = Math.min(rowsMax, ScanBatch.CACHED_ROWS_MAX);
        return rows > 0 && options.plainTables().canScan(family, range)
                ? read(family, handle -> ranges.readerOf(handle).peek(range, rows), List.of())
                : List.of();
    }

    /** Finds the handle within the call, because a migration closes the handles of the tables that it has replaced. */
    private <T> T read(String family, FamilyRead<T> read, T otherwise) {
        return families.shared()
                .call(
                        () -> {
                            ColumnFamilyHandle handle = families.find(null, family);
                            return handle == null ? otherwise : waits.measure(() -> read.run(handle));
                        },
                        otherwise);
    }

    /** Returns for how long these reads have waited for the disk, all added up. */
    public long waitNanos() {
        return waits.nanos();
    }

    /** Returns how many reads fit into the cache without pushing much else out. */
    public int readsMax() {
        return (int) Math.min(Integer.MAX_VALUE, options.memoryBytes() / MEMORY_BYTES_PER_READ);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Reads and deletes ranges in all column families of a {@link StateDatabase}, which holds its lock during each call. */
final class StoredRanges {
    /** After a new range tombstone, the next read sorts all those of the memtable. */
    private static final int TOMBSTONES_PER_FLUSH = 128;

    private static final long METADATA_BYTES = 3 << 18;

    private final RocksDB db;
    private final ColumnFamilies families;
    private final ReadOptions latest;
    private final WriteOptions writes;
    private final Collection<Long> snapshots;
    private final RangeCompactions compactions;

    // By the id of the family, which RocksDB never uses again.
    private final Map<Integer, FamilyReader> readers = new ConcurrentHashMap<>();
    private final Map<Integer, Integer> rangeDeletions = new HashMap<>();
    private final Map<Integer, Compression> compressions = new HashMap<>();

    private record Compression(long storedBytes, long rawBytes) {}

    /** @param snapshots the sequence numbers of the open snapshots, at any time */
    StoredRanges(
            RocksDB db,
            ColumnFamilies families,
            ReadOptions latest,
            WriteOptions writes,
            Collection<Long> snapshots,
            RangeCompactions compactions) {
        this.db = db;
        this.families = families;
        this.latest = latest;
        this.writes = writes;
        this.snapshots = snapshots;
        this.compactions = compactions;
    }

    FamilyReader readerOf(ColumnFamilyHandle family) {
        return readers.computeIfAbsent(family.getID(), _ -> new FamilyReader(db, family, latest, snapshots));
    }

    /** Writes a range tombstone, in a time that does not depend on the rows below it. */
    void delete(ColumnFamilyHandle family, KeyRange range, boolean mustCompact) throws RocksDBException {
        byte[] upper = range.upper == null ? endOf(family, range) : range.upper;
        try {
            db.deleteRange(family, writes, range.lower, upper);
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status == null || status.getCode() != Status.Code.NotSupported) {
                throw e;
            }
            deleteEachRow(family, range);
        }
        readerOf(family).onRangeDeletion(range);
        if (mustCompact || compactions.isWorthwhile(family, range.lower, upper)) {
            compactions.add(family, range.lower, upper);
        }
        if (rangeDeletions.merge(family.getID(), 1, Integer::sum) % TOMBSTONES_PER_FLUSH == 0) {
            families.shared().beginFlush(List.of(family));
        }
    }

    /**
     * Deletes a range and compacts it. The tombstone gets a file of its own. Together with the newest rows, that file
     * would overlap all others, and the compaction would copy the whole family.
     */
    void free(ColumnFamilyHandle family, KeyRange range) throws RocksDBException {
        flush(family);
        delete(family, range, true);
        flush(family);
    }

    private void flush(ColumnFamilyHandle family) throws RocksDBException {
        try (var flush = new FlushOptions()) {
            db.flush(flush.setWaitForFlush(true).setAllowWriteStall(true), family);
        }
    }

    /** Returns about how much {@link #free} writes: the memtables, and the file in which the range ends. */
    long bytesToFree(ColumnFamilyHandle family) throws RocksDBException {
        long unflushed = db.getLongProperty(family, "rocksdb.cur-size-all-mem-tables");
        long largest = db.getColumnFamilyMetaData(family).levels().stream()
                .flatMap(level -> level.files().stream())
                .mapToLong(SstFileMetaData::size)
                .reduce(unflushed, Math::max);
        return unflushed + largest + METADATA_BYTES;
    }

    double compressedFraction(ColumnFamilyHandle family) throws RocksDBException {
        long stored = db.getLongProperty(family, "rocksdb.live-sst-files-size");
        Compression known = compressions.get(family.getID());
        if (known == null || known.storedBytes() != stored) {
            // This may open each file, so it is repeated only when the files have changed.
            String raw = db.getMapProperty(family, "rocksdb.aggregated-table-properties")
                    .getOrDefault("raw_value_size", "0");
            known = new Compression(stored, Long.parseLong(raw));
            compressions.put(family.getID(), known);
        }
        return stored == 0 ? 1 : (double) stored / Math.max(stored, known.rawBytes());
    }

    /** RocksDB refuses range tombstones if the application has set a row cache. That would halt all replicas. */
    private void deleteEachRow(ColumnFamilyHandle family, KeyRange range) throws RocksDBException {
        ScanBatch scanned = ScanBatch.NONE;
        do {
            scanned = ScanBatch.read(db, family, latest, scanned.rest(range), Integer.MAX_VALUE, false);
            List<Row> deletions = scanned.rows().stream()
                    .map(row -> new Row(row.getKey(), null))
                    .toList();
            try (WriteBatch batch = BatchEncoder.encode(family.getID(), deletions)) {
                long bytes = deletions.stream().mapToLong(Row::heapBytes).sum();
                families.shared().write(writes, batch, bytes);
            }
        } while (scanned.end() == ScanBatch.End.OF_BATCH && !scanned.rest(range).isEmpty());
    }

    /**
     * Returns a key above all rows of an unbounded range, because a range tombstone needs an upper bound. It searches
     * only the keys from sixteen bytes 0xFF on. That is cheap, because few tables have rows or tombstones there.
     */
    private byte[] endOf(ColumnFamilyHandle family, KeyRange range) throws RocksDBException {
        byte[] high = new byte[2 * Long.BYTES];
        Arrays.fill(high, (byte) 0xFF);
        KeyRange top = range.from(high).descending();
        List<Map.Entry<byte[], byte[]>> last =
                ScanBatch.read(db, family, latest, top, 1, false).rows();
        return KeyRange.successor(last.isEmpty() ? top.lower : last.getFirst().getKey());
    }

    /**
     * Returns the tombstone ranges of these families for {@link #restoreTombstoneRanges}; no bytes if there are none.
     * Forgets all others.
     */
    byte[] encodeTombstoneRanges(List<ColumnFamilyHandle> current) {
        List<Integer> ids = current.stream().map(ColumnFamilyHandle::getID).toList();
        readers.keySet().retainAll(ids);
        rangeDeletions.keySet().retainAll(ids);
        var out = new Fields();
        for (ColumnFamilyHandle family : current) {
            byte[] encoded = readerOf(family).encodeTombstoneRanges();
            if (encoded.length > 0) {
                out.number(family.getID()).bytes(encoded);
            }
        }
        return out.toArray();
    }

    void restoreTombstoneRanges(List<ColumnFamilyHandle> current, ByteBuffer in) {
        while (in.hasRemaining()) {
            int id = Fields.readInt(in);
            byte[] encoded = Fields.readBytes(in);
            current.stream()
                    .filter(family -> family.getID() == id)
                    .forEach(family -> readerOf(family).restoreTombstoneRanges(encoded));
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.batch.LaterWrites;
import io.consenso.storage.rocksdb.internal.state.batch.RepeatedRows;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The tables during one command or callback. */
final class CommandTables implements Tables, Indexes.Rows {
    // These limits decide about writes and rejections, so all builds need the same.
    // A small range is deleted like single rows. A larger one needs a sweep of each whole index, or an undo log.
    private static final int SMALL_RANGE_ROWS_MAX = 1_000;
    private static final long SMALL_RANGE_BYTES_MAX = 1 << 20;

    private static final Logger LOG = ForeignText.logger(RocksStateMachine.class);

    /** Names of tables and indexes. Static, so that the partitions of a node do not repeat a warning. */
    private static final Set<String> WARNED = ConcurrentHashMap.newKeySet();

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final Indexes indexes;
    private final int version;
    private final @Nullable Effects digest;

    /** Null until a scan needs it. */
    private @Nullable LaterWrites laterWrites;

    /** Null after the command. Another thread never finds itself here, so the field needs no synchronization. */
    private @Nullable Thread owner = Thread.currentThread();

    CommandTables(StateDatabase database, IndexedBatch batch, Indexes indexes, int version, @Nullable Effects digest) {
        this.database = database;
        this.batch = batch;
        this.indexes = indexes;
        this.version = version;
        this.digest = digest;
    }

    @Override
    public <K, V> Optional<V> get(Table<K, V> table, K key) {
        requireOwner();
        String family = database.familyOf(table.name());
        return indexes.decode(table, key, batch.get(family, table.storedKey(key, this)));
    }

    @Override
    public <I, K, V> Optional<V> get(TableIndex<I, K, V> index, I key) {
        requireOwner();
        return indexes.get(this, index, key);
    }

    @Override
    public byte @Nullable [] get(String family, byte[] key) {
        return batch.get(family, key);
    }

    @Override
    public <K, V> Stream<Map.Entry<K, V>> scan(Range<K, V> range) {
        requireOwner();
        database.requireNamed(range.table().name());
        String table = range.table().name();
        if (range.skipsLaterWrites()) {
            if (laterWrites == null) {
                laterWrites = new LaterWrites();
            }
            return indexes.scan(this, range, laterWrites.unwrittenFromNow(table));
        } else if (range.index() == null) {
            return indexes.scan(this, range);
        }
        var repeats = new RepeatedRows(batch.unsaved(table));
        return indexes.scan(this, range, key -> {
            if (repeats.isRepeat(key) && WARNED.add(range.family())) {
                LOG.warn(
                        "A scan of the index {} returned a row again, because its command had moved that row ahead."
                                + " To get each row once, scan range.skipLaterWrites(). That changes the outcome of the"
                                + " command, so use it only from the next version of the application on",
                        range.family());
            }
            return true;
        });
    }

    @Override
    public Stream<Map.Entry<byte[], byte[]>> rows(String family, KeyRange range) {
        return batch.scan(family, range, this::requireOwner);
    }

    @Override
    public boolean mayHaveStaleEntries() {
        return indexes.stale().mayExist();
    }

    @Override
    public void passed(TableIndex<?, ?, ?> index, KeyRange entries) {
        batch.deleteSaved(index.family(), entries);
        if (!batch.hasUnsaved(index.table().name())) {
            // A rejection undoes the deletion, and a take from an empty queue is often rejected.
            indexes.stale().report(index, entries, indexes.stale().puts());
        }
    }

    @Override
    public <K, V> void put(Table<K, V> table, K key, V value) {
        byte[] encodedKey = keyToWrite(table, key);
        byte[] encodedValue = indexes.encode(table, key, value);
        if (version < table.firstVersion()) {
            warnIfLossy(table, key, encodedKey);
        }
        write(table, encodedKey, encodedValue);
    }

    private <K, V> boolean changesOnRewrite(Table<K, V> table, K key, byte[] stored) {
        try {
            V value = indexes.decode(table, key, stored).orElseThrow();
            return !Arrays.equals(indexes.encode(table, key, value), stored);
        } catch (RuntimeException _) {
            // A put must still be able to replace a row that cannot be converted.
            return false;
        }
    }

    /** Rejects nothing, because the former build may overwrite the row in the same way. */
    private <K> void warnIfLossy(Table<K, ?> table, K key, byte[] encodedKey) {
        requireOwner();
        byte[] stored = WARNED.contains(table.name()) ? null : batch.get(database.familyOf(table.name()), encodedKey);
        if (stored != null && changesOnRewrite(table, key, stored) && WARNED.add(table.name())) {
            LOG.warn(
                    "A command overwrites a row of {} that the functions of convertedIn do not restore, so a rollback may"
                            + " find a field changed. Keep that field in the new row type, or use MigrationStep.convert",
                    table);
        }
    }

    @Override
    public <K> void delete(Table<K, ?> table, K key) {
        write(table, keyToWrite(table, key), null);
    }

    private <K> byte[] keyToWrite(Table<K, ?> table, K key) {
        requireOwner();
        return table.storedKey(key, this);
    }

    /** Makes all checks first, because the application may catch a rejection and go on. */
    private void write(Table<?, ?> table, byte[] key, byte @Nullable [] value) {
        requireOwner();
        String family = database.familyOf(table.name());
        List<Indexes.Change> changes = indexes.changes(batch, family, key, value);
        long bytes = Row.size(key, value);
        for (int i = 0; i < changes.size(); i++) {
            bytes += changes.get(i).isNote() ? 0 : changes.get(i).entry().heapBytes();
        }
        requireRoom(bytes);
        store(family, key, value);
        if (laterWrites != null) {
            laterWrites.add(family, key);
        }
        for (int i = 0; i < changes.size(); i++) {
            Indexes.Change change = changes.get(i);
            if (change.isNote()) {
                batch.putUncounted(change.family(), change.entry().key, change.entry().value);
                continue;
            }
            store(change.family(), change.entry().key, change.entry().value);
            if (change.entry().value != null) {
                indexes.stale().onPut(change);
            }
        }
    }

    private void requireRoom(long bytes) {
        if (batch.unsavedBytes() + bytes > COMMAND_BYTES_MAX) {
            // Rejected.code() knows this text, which must not change.
            throw new ConsensusException.Rejected("a command can write at most " + COMMAND_BYTES_MAX + " bytes");
        }
    }

    private void store(String family, byte[] key, byte @Nullable [] value) {
        batch.put(family, key, value);
        digestRow(family, key, value);
    }

    private void digestRow(String family, byte[] key, byte @Nullable [] value) {
        if (digest != null) {
            digest.digestRow(family, Bytes.wrap(key), value == null ? null : Bytes.wrap(value));
        }
    }

    @Override
    public <K, V> void deleteRange(Range<K, V> range) {
        requireOwner();
        String table = database.familyOf(range.table().name());
        TableIndex<?, K, V> index = range.index();
        KeyRange keys = range.keys();
        if (index != null) {
            deleteThrough(indexes.requireReadable(index), keys);
            return;
        }
        List<TableIndex<?, ?, ?>> ofTable = indexes.of(table);
        boolean leavesEntries = !ofTable.isEmpty() && !keys.covers(KeyRange.ALL);
        List<byte[]> rows = leavesEntries ? keysIfFew(table, keys) : null;
        if (rows != null) {
            rows.forEach(key -> write(range.table(), key, null));
        } else if (!keys.isEmpty()) {
            database.requireRangeDeletion(table);
            requireRoom((1 + ofTable.size()) * Row.size(keys.lower, keys.upper));
            erase(table, keys);
            for (TableIndex<?, ?, ?> next : ofTable) {
                if (leavesEntries) {
                    indexes.stale().onRangeDeletion(next, keys);
                } else {
                    erase(next.family(), keys);
                    indexes.stale().onClear(next);
                }
            }
        }
    }

    /** The earlier writes count, so that many small ranges do not exceed the limit of a command either. */
    private @Nullable List<byte[]> keysIfFew(String table, KeyRange range) {
        List<byte[]> keys = new ArrayList<>();
        long bytes = batch.unsavedBytes();
        for (Iterator<Map.Entry<byte[], byte[]>> found = rows(table, range).iterator(); found.hasNext(); ) {
            Map.Entry<byte[], byte[]> row = found.next();
            keys.add(row.getKey());
            bytes += Row.size(row.getKey(), row.getValue());
            if (keys.size() > SMALL_RANGE_ROWS_MAX || bytes > SMALL_RANGE_BYTES_MAX) {
                return null;
            }
        }
        return keys;
    }

    /**
     * The first rows of a range of an index.
     *
     * @param rest the entries behind them, or null if the range is small and these are all its rows
     */
    private record Part(List<Row> rows, @Nullable KeyRange rest) {}

    private <K, V> Part firstPart(TableIndex<?, K, V> index, KeyRange range, long earlierBytes) {
        List<Row> rows = new ArrayList<>();
        long bytes = earlierBytes;
        for (var found = IndexScan.of(this, index, range).iterator(); found.hasNext(); ) {
            IndexScan.Found<K, V> row = found.next();
            rows.add(new Row(row.key(), row.value()));
            bytes += Row.size(row.key(), row.value());
            if (rows.size() > SMALL_RANGE_ROWS_MAX || bytes > SMALL_RANGE_BYTES_MAX) {
                return new Part(rows, range.after(row.entry()));
            }
        }
        return new Part(rows, null);
    }

    /** The rows of a range of an index lie anywhere in the table, so each needs its own deletion. */
    private void deleteThrough(TableIndex<?, ?, ?> index, KeyRange range) {
        Part part = firstPart(index, range, batch.unsavedBytes());
        if (part.rest() == null) {
            part.rows().forEach(row -> write(index.table(), row.key, null));
            return;
        }
        requireRoom(Row.size(range.lower, range.upper));
        // The digest keeps its rows in the heap until the command ends, so it gets one for all keys.
        long checksum = 0;
        try {
            while (true) {
                checksum += deleteUncounted(index, part.rows());
                KeyRange rest = part.rest();
                if (rest == null || rest.isEmpty()) {
                    break;
                }
                // The next part may throw, and the application may catch that and go on.
                batch.deleteSaved(index.family(), range.before(rest));
                part = firstPart(index, rest, 0);
            }
            erase(index.family(), range);
        } finally {
            digestRow("keys of " + index.family(), Bytes.ofLong(checksum).toArray(), null);
        }
    }

    /**
     * Deletes rows with their entries. The caller deletes the saved entries of this index, as a range. Returns a checksum
     * of the keys. It ignores their order, because another build may declare the indexes in another one.
     */
    private long deleteUncounted(TableIndex<?, ?, ?> index, List<Row> rows) {
        String table = index.table().name();
        Map<String, List<byte[]>> early = new TreeMap<>();
        long checksum = 0;
        for (Row row : rows) {
            boolean isInHeap = batch.unsaved(table).containsKey(row.key);
            List<Indexes.Change> changes = new ArrayList<>(indexes.changes(batch, table, row.key, row.value, null));
            changes.add(new Indexes.Change(table, new Row(row.key, null)));
            for (Indexes.Change change : changes) {
                checksum += change.isNote() ? 0 : checksumOf(change);
                if (isInHeap) {
                    batch.putUncounted(change.family(), change.entry().key, null);
                    if (!change.isNote()) {
                        digestRow(change.family(), change.entry().key, null);
                    }
                } else if (!change.family().equals(index.family())) {
                    early.computeIfAbsent(change.family(), _ -> new ArrayList<>())
                            .add(change.entry().key);
                }
            }
        }
        early.forEach(batch::deleteEarly);
        return checksum;
    }

    private static long checksumOf(Indexes.Change change) {
        var checksum = new CRC32C();
        checksum.update(Bytes.ofUtf8(change.family()).toArray());
        checksum.update(change.entry().key);
        // A CRC is linear, so different blocks of consecutive keys would have the same sum.
        long mixed = checksum.getValue() * 0x9E3779B97F4A7C15L;
        return mixed ^ (mixed >>> 32);
    }

    private void erase(String family, KeyRange keys) {
        if (digest != null) {
            // The digest ignores the order of writes to different rows. So it must learn which ones this undoes.
            for (byte[] written : keys.partOf(batch.unsaved(family)).keySet()) {
                digest.digestRow(family, Bytes.wrap(written), null);
            }
            digest.digestRow(
                    "range of " + family, Bytes.wrap(keys.writeTo(new Fields()).toArray()), null);
        }
        batch.deleteRange(family, keys);
    }

    @Override
    public int version() {
        return version;
    }

    void end() {
        owner = null;
    }

    private void requireOwner() {
        if (!Thread.currentThread().equals(owner)) {
            throw new IllegalStateException("the tables can be used only during their command, and on its thread");
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.metrics.MetricSource;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.internal.file.NativeCalls;
import io.consenso.storage.rocksdb.internal.file.NativePath;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import io.consenso.storage.rocksdb.internal.state.cache.CachedRows;
import io.consenso.storage.rocksdb.internal.state.cache.RowCacheStatistics;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.internal.state.rows.TombstoneRanges;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The open RocksDB of a state machine. A native call on a closed object crashes the JVM. So {@link #close} waits for
 * the running {@link NativeCalls}. After the first error of RocksDB, every call throws {@link IOError}.
 */
public final class StateDatabase {
    /** The column family that every database has. It keeps the version of the group, and where tables have moved. */
    public static final String OWN_FAMILY = "default";

    /**
     * The key of the last write before a capture. Its value is its own sequence number, followed by the tombstone
     * ranges.
     */
    private static final byte[] LAST_WRITE = {'n'};

    /** Fewer rows are deleted one by one, because many range tombstones slow down all reads. */
    private static final int RANGE_ROWS_MIN = 64;

    private static final long BYTES_BETWEEN_CHECKS = 256 << 10;
    private static final long QUICK_FLUSH_BYTES = 4 << 20;

    private final NativeCalls calls = new NativeCalls();
    private final Path directory;
    private final Set<String> named;
    private final NativeSettings options;
    private final ReadOptions latest;
    private final WriteOptions writes;
    private final ColumnFamilies families;

    /** The open snapshots, with their sequence numbers. */
    private final Map<ReadOptions, Long> snapshots = new ConcurrentHashMap<>();

    private final RocksDB db;
    private final ManualCompactions compactions = new ManualCompactions();
    private final RangeCompactions background;
    private final StoredRanges ranges;
    private final FileRewrite rewrite;
    private final DatabaseSpace space;
    private final CachedRows cached;
    private final DiskWaits waits;
    private final CacheWarmer warmer;
    private volatile @Nullable IOException failure;
    private boolean isFreed;
    private long uncheckedBytes;
    private long uncapturedBytes;

    private interface Call<T extends @Nullable Object> {
        T run() throws RocksDBException, IOException;
    }

    private StateDatabase(Path directory, Set<String> tables, NativeSettings options)
            throws RocksDBException, IOException {
        this.directory = directory;
        this.options = options;
        named = tables;
        latest = options.keep(new ReadOptions());
        writes = options.keep(new WriteOptions()).setDisableWAL(true);
        boolean isNew = isEmpty(directory);
        Set<String> all = new TreeSet<>();
        all.add(OWN_FAMILY);
        if (!isNew) {
            // RocksDB opens only with all its column families, also those that this build does not name.
            for (byte[] name : RocksDB.listColumnFamilies(options.keep(new Options()), NativePath.of(directory))) {
                all.add(new String(name, StandardCharsets.UTF_8));
            }
        }
        List<String> stored = all.stream().map(ColumnFamilies::tableOf).toList();
        named.stream().filter(name -> !stored.contains(name)).forEach(all::add);
        List<ColumnFamilyDescriptor> descriptors =
                all.stream().map(options::family).toList();
        List<Integer> held = DatabaseSpace.holdAtOpen(descriptors, options);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        db = RocksDB.open(options.database(isNew), NativePath.of(directory), descriptors, handles);
        Iterator<ColumnFamilyHandle> handle = handles.iterator();
        Map<String, ColumnFamilyHandle> opened = new HashMap<>();
        all.forEach(name -> opened.put(name, handle.next()));
        try {
            families = new ColumnFamilies(db, options, writes, opened);
        } catch (Throwable t) {
            db.close();
            throw t;
        }
        background = new RangeCompactions(db, compactions, options, families, snapshots.values());
        ranges = new StoredRanges(db, families, latest, writes, snapshots.values(), background);
        rewrite = new FileRewrite(db, directory, compactions, families, snapshots.values(), calls);
        cached = new CachedRows(db, options.rowCache());
        waits = new DiskWaits(db);
        warmer = new CacheWarmer(db, options, families, ranges, latest, cached);
        space = new DatabaseSpace(
                db,
                families,
                options,
                compactions,
                held.stream().map(handles::get).toList());
        space.attach();
    }

    public static StateDatabase open(Path directory, Tuning tuning) throws IOException {
        NativeLibrary.require(directory);
        var options = new NativeSettings(tuning, directory);
        try {
            return new StateDatabase(directory, tuning.tables(), options);
        } catch (RocksDBException e) {
            options.close();
            throw new IOException("RocksDB cannot open " + directory + ": " + e.getMessage(), e);
        } catch (Throwable t) {
            options.close();
            throw t;
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(directory))) {
            return files.findAny().isEmpty();
        }
    }

    public FileRewrite rewrite() {
        return rewrite;
    }

    public CacheWarmer warmer() {
        return warmer;
    }

    /** Returns for how long the reads of the latest rows, which are those of commands, have waited for the disk. */
    public long waitNanos() {
        return waits.nanos();
    }

    /** Forgets the tombstone ranges, also those of the last capture, because their bounds can be deleted keys. */
    public void forgetTombstoneRanges() {
        call(() -> {
            families.handles().forEach(family -> ranges.readerOf(family).forgetTombstoneRanges());
            write(OWN_FAMILY, List.of(new Row(LAST_WRITE, new Fields().number(0).toArray())));
            return true;
        });
    }

    /** Returns the name of a table's column family. Which others exist depends on the past of this replica. */
    public String familyOf(String table) {
        requireNamed(table);
        return table;
    }

    public void requireNamed(String table) {
        if (!named.contains(table)) {
            throw new IllegalArgumentException("the table " + table + " was not passed to the constructor");
        }
    }

    /**
     * Restores the tombstone ranges of the capture that was opened. Call it before any write.
     *
     * <p>Returns false if the capture has not recorded its last write, or if another write came after that. Such a
     * write is from an older build, which maintains neither tombstone ranges nor indexes.
     */
    public boolean resume() {
        return call(() -> {
            byte[] note = db.get(LAST_WRITE);
            ByteBuffer in = note == null ? null : ByteBuffer.wrap(note);
            if (in == null || Fields.readNumber(in) < db.getLatestSequenceNumber()) {
                return false;
            }
            ranges.restoreTombstoneRanges(families.handles(), in);
            return true;
        });
    }

    /** Returns the sorted names of the shadows and tables of a snapshot, also of those that this build does not name. */
    public List<String> familyNames(@Nullable ReadOptions snapshot) {
        return call(() -> families.names(snapshot));
    }

    public long estimateRows(String family) {
        return call(() -> {
            ColumnFamilyHandle handle = families.find(null, family);
            return handle == null ? 0L : RowEstimate.of(db, handle);
        });
    }

    /** See {@link ColumnFamilies#replace}. No write may be waiting. */
    public void replaceTables(List<String> replaced, List<String> removed) {
        call(() -> {
            // The own family notes which family each table has, so its rows change too.
            cached.changeAnyRows(existing(OWN_FAMILY), () -> families.replace(replaced, removed));
            return true;
        });
    }

    /** Reads a key of a snapshot, or the latest value if that is null. */
    public byte @Nullable [] get(@Nullable ReadOptions snapshot, String family, byte[] key) {
        return call(() -> {
                    ColumnFamilyHandle handle = families.find(snapshot, family);
                    if (handle == null) {
                        return Optional.<byte[]>empty();
                    }
                    return Optional.ofNullable(
                            snapshot == null
                                    ? cached.getLatest(
                                            handle, key, () -> waits.measure(() -> db.get(handle, latest, key)))
                                    : cached.get(
                                            handle, key, sequenceOf(snapshot), () -> db.get(handle, snapshot, key)));
                })
                .orElse(null);
    }

    private long sequenceOf(ReadOptions snapshot) {
        return Objects.requireNonNull(snapshots.get(snapshot));
    }

    /** Returns whether the options of the table allow this {@link #read}. */
    public boolean canScan(String family, KeyRange range) {
        return options.plainTables().canScan(family, range);
    }

    /** Adds the first rows of a range to the target, at least one if there is any. Returns whether more may follow. */
    public boolean read(
            @Nullable ReadOptions snapshot,
            String family,
            KeyRange range,
            int rowsMax,
            Collection<Map.Entry<byte[], byte[]>> target) {
        options.plainTables().requireScan(family, range);
        return call(() -> {
            ColumnFamilyHandle handle = families.find(snapshot, family);
            if (handle == null) {
                return false;
            }
            FamilyReader reader = ranges.readerOf(handle);
            return snapshot == null
                    ? waits.measure(() -> reader.read(latest, TombstoneRanges.LATEST, range, rowsMax, target))
                    : reader.read(snapshot, sequenceOf(snapshot), range, rowsMax, target);
        });
    }

    /**
     * Returns the latest rows from a key on, until their values have this size; none if the database is closed. Any thread,
     * but only for a family that is never dropped.
     */
    public List<Map.Entry<byte[], byte[]>> readUncached(String family, byte[] from, int bytes) {
        Call<List<Map.Entry<byte[], byte[]>>> read = () -> {
            ColumnFamilyHandle handle = families.find(null, family);
            return handle == null ? List.of() : ScanBatch.readUncached(db, handle, from, bytes);
        };
        return calls.run(() -> runIfIntact(read), List::of);
    }

    /**
     * Returns the first rows of a table, as far as they are cheap to read. It stops at many tombstones, and
     * at a damaged block, which it leaves to the checks that can repair the state.
     */
    public List<Map.Entry<byte[], byte[]>> sample(String table, int rowsMax) {
        return call(() -> {
            ColumnFamilyHandle handle = families.find(null, table);
            return handle == null || !canScan(table, KeyRange.ALL.descending())
                    ? List.of()
                    : ScanBatch.sample(db, handle, rowsMax);
        });
    }

    /** Returns how many bytes of writes may wait in the heap. */
    public long bufferBytes() {
        return options.bufferBytes();
    }

    /** Records how many bytes of writes wait in the heap, which leaves less for the other states of the node. */
    public void setBuffered(long bytes) {
        options.setBuffered(bytes);
    }

    /** Writes rows to a column family, and creates it if it is missing. */
    public void write(String family, List<Row> rows) {
        call(() -> {
            ColumnFamilyHandle handle = families.findOrCreate(family);
            int id = handle.getID();
            for (int from = 0, until = 0; from < rows.size(); from = until) {
                long bytes = 0;
                while (until < rows.size() && bytes < ScanBatch.BYTES) {
                    bytes += rows.get(until++).heapBytes();
                }
                List<Row> part = rows.subList(from, until);
                try (WriteBatch batch = BatchEncoder.encode(id, part)) {
                    cached.beforeWrite(handle, part);
                    families.shared().write(writes, batch, bytes);
                }
                ranges.readerOf(handle).onWrite(part);
                uncapturedBytes += bytes;
                uncheckedBytes += bytes;
                if (uncheckedBytes >= BYTES_BETWEEN_CHECKS) {
                    checkBackground();
                }
            }
            return true;
        });
    }

    /** Throws if the options of the table allow no {@link #deleteRange}. */
    public void requireRangeDeletion(String family) {
        options.plainTables().requireRangeDeletion(family);
    }

    /** Deletes the rows of a range, in a time that does not depend on their number. No write to it may be waiting. */
    public void deleteRange(String family, KeyRange range) {
        call(() -> {
            ColumnFamilyHandle handle = families.find(null, family);
            if (handle == null) {
                return false;
            }
            List<Map.Entry<byte[], byte[]>> few = ranges.readerOf(handle).readIfFew(range, RANGE_ROWS_MIN);
            if (few == null) {
                cached.changeAnyRows(handle, () -> ranges.delete(handle, range, false));
            } else {
                write(
                        family,
                        few.stream().map(row -> new Row(row.getKey(), null)).toList());
            }
            return true;
        });
    }

    /** Returns false while the volume is so full that not even a running compaction has room. Any thread. */
    public boolean canCompact() {
        return options.sharedSpace().isEmpty() || options.spaceBudget().allows(Use.AUTO_COMPACTION_REST, 0);
    }

    /** Returns whether the volume has room for {@link #freeRange}. A write without room would end the database. */
    public boolean canFreeRange(String family) {
        return call(() -> options.spaceBudget().allows(Use.CLEANUP, ranges.bytesToFree(existing(family))));
    }

    /** Deletes the first rows of a family whose keys only rise, and begins to remove them from the files. */
    public void freeRange(String family, KeyRange range) {
        call(() -> {
            checkBackground();
            ColumnFamilyHandle handle = existing(family);
            cached.changeAnyRows(handle, () -> ranges.free(handle, range));
            return true;
        });
    }

    /** Returns which fraction of their size the rows of an existing family take in files; 1 if there are none. */
    public double compressedFraction(String family) {
        return call(() -> ranges.compressedFraction(existing(family)));
    }

    private ColumnFamilyHandle existing(String family) throws RocksDBException, IOException {
        ColumnFamilyHandle handle = families.find(null, family);
        if (handle == null) {
            throw new IOException("the column family " + family + " is missing");
        }
        return handle;
    }

    /** After a compaction has failed on a full disk, RocksDB accepts writes for a while, and then blocks them. */
    private void checkBackground() throws RocksDBException, IOException {
        uncheckedBytes = 0;
        if (db.getLongProperty("rocksdb.background-errors") > 0) {
            throw new IOException("a flush or a compaction has failed; the disk may be full");
        }
    }

    /** Returns options that read the current state until they are passed to {@link #release}. */
    public ReadOptions takeSnapshot() {
        return call(() -> {
            Snapshot snapshot = Objects.requireNonNull(db.getSnapshot(), "these options of RocksDB allow no snapshots");
            ReadOptions reads = new ReadOptions().setSnapshot(snapshot);
            snapshots.put(reads, snapshot.getSequenceNumber());
            families.pin(reads);
            return reads;
        });
    }

    /** Does nothing the second time, but two threads must not release the same snapshot at once. */
    public void release(ReadOptions reads) {
        calls.run(() -> free(reads), () -> false);
    }

    private boolean free(ReadOptions reads) {
        boolean isOpen = snapshots.containsKey(reads);
        if (isOpen) {
            db.releaseSnapshot(reads.snapshot());
            snapshots.remove(reads);
            families.unpin(reads);
            reads.close();
        }
        return isOpen;
    }

    /** Flushes in the background, if much was written since the last capture. Returns whether it does. */
    public boolean beginFlush() {
        return uncapturedBytes >= QUICK_FLUSH_BYTES
                && call(() -> {
                    if (families.shared().beginFlush(families.handles())) {
                        uncapturedBytes = 0;
                    }
                    return true;
                });
    }

    /** Returns whether a flush is running or requested. */
    public boolean isFlushing() {
        return families.shared().isFlushing();
    }

    private void flush() throws RocksDBException {
        try (var flush = new FlushOptions()) {
            db.flush(flush.setWaitForFlush(true).setAllowWriteStall(true), families.handles());
        }
        uncapturedBytes = 0;
    }

    /**
     * Captures the files. With {@code mustResume}, {@link #resume} succeeds on them even if there are no tombstone
     * ranges.
     */
    public void capture(Path target, boolean mustResume) {
        call(() -> {
            checkBackground();
            byte[] tombstoneRanges = ranges.encodeTombstoneRanges(families.handles());
            if (mustResume || tombstoneRanges.length > 0) {
                Fields note = new Fields().number(db.getLatestSequenceNumber() + 1);
                write(
                        OWN_FAMILY,
                        List.of(new Row(LAST_WRITE, note.raw(tombstoneRanges).toArray())));
            }
            flush();
            LiveFiles.capture(db, directory, target);
            families.shared().countFiles();
            background.mergeSmallFiles();
            return true;
        });
    }

    private <T extends @Nullable Object> T call(Call<T> call) {
        return calls.run(() -> runIfIntact(call), () -> {
            throw new IllegalStateException("the state in " + directory + " is closed");
        });
    }

    private <T extends @Nullable Object> T runIfIntact(Call<T> call) {
        try {
            requireIntact();
            return call.run();
        } catch (RocksDBException | IOException e) {
            var first = new IOException("RocksDB failed in " + directory + ": " + e.getMessage(), e);
            failure = first;
            throw new IOError(first);
        }
    }

    public MetricSource metrics() {
        return families.shared();
    }

    public RowCacheStatistics cacheStatistics() {
        return cached.statistics();
    }

    public Optional<IOException> failure() {
        return Optional.ofNullable(failure);
    }

    /** Throws if any call has failed, because the application may have caught that error. */
    public void requireIntact() {
        IOException first = failure;
        if (first != null) {
            throw new IOError(first);
        }
    }

    /** Closes without a flush. Errors do not matter, because the directory is deleted next. */
    public synchronized void close() {
        compactions.stop();
        calls.close();
        if (!isFreed) {
            isFreed = true;
            space.detach();
            background.stop();
            families.shared().detach();
            snapshots.keySet().forEach(this::free);
            db.close();
            options.close();
        }
    }
}

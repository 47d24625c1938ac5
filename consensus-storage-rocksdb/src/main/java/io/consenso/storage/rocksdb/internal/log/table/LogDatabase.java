// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.NativePath;
import io.consenso.storage.rocksdb.internal.file.Platform;
import io.consenso.storage.rocksdb.internal.file.TableFormat;
import io.consenso.storage.rocksdb.internal.space.ManualCompactions;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database and all native objects that belong to it. A native call on a closed database crashes the JVM. So
 * each call holds a read lock, and {@link #close()} takes the write lock.
 *
 * <p>Tables have a Bloom filter, so that a damaged block does not hide the keys of other tables.
 */
@SuppressWarnings("try") // javac warns about a resource that its try block does not use
public final class LogDatabase implements AutoCloseable {
    private static final long MIB = 1L << 20;

    /** Most entries are deleted soon. The later tables are compacted, the fewer entries are copied. */
    private static final int TABLES_BEFORE_COMPACTION = 8;

    static {
        NativeLibrary.load();
    }

    private final ReentrantReadWriteLock lifecycle = new ReentrantReadWriteLock();

    /** Created in advance: an allocation could fail while the lock is held, and the lock would never be released. */
    private final Shared leaving = lifecycle.readLock()::unlock;

    private final Deque<AutoCloseable> natives;
    private final Path directory;
    private final Options options;
    private final ReadOptions reads;
    private final ReadOptions scans;
    private final WriteOptions writes;
    private final FlushOptions flush;

    /** Replaced with the write lock held. */
    private RocksDB db;

    /** Changed with the monitor held. */
    private volatile Mode mode;

    private final ManualCompactions compactions = new ManualCompactions();

    private volatile boolean mayCompact = true;
    private volatile boolean isDamaged;
    private boolean closed;

    /** What the open instance of RocksDB does. */
    private enum Mode {
        /** It changes no file. The next write replaces it. */
        READ_ONLY,

        /** It compacts only on request. */
        WRITING,

        /** It compacts in the background. */
        COMPACTING,

        /** It serves reads, but a write has failed. The next write replaces it. */
        FAILED
    }

    private LogDatabase(Deque<AutoCloseable> natives, Path directory, Options options, Mode mode)
            throws RocksDBException {
        this.natives = natives;
        this.directory = directory;
        this.options = options;
        this.mode = mode;
        reads = keep(natives, new ReadOptions());
        scans = keep(natives, new ReadOptions().setFillCache(false).setReadaheadSize(2 * MIB));
        writes = keep(natives, new WriteOptions().setDisableWAL(true));
        flush = keep(natives, new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true));
        db = openInstance(mode, directory);
    }

    /**
     * Opens an existing database or creates a new one. On a full disk, an existing one is opened for reading until the
     * first write.
     *
     * @param create true if the database must not exist yet, false if it must exist
     */
    public static LogDatabase open(Path directory, RocksOptions options, boolean create)
            throws RocksDBException, IOException {
        try {
            return open(directory, options, create, Mode.WRITING);
        } catch (RocksDBException e) {
            if (create || Diagnosis.kind(e) != UnusableStorageException.Kind.FULL) {
                throw e;
            }
            // A killed process may have left a manifest whose name is not durable.
            DurableFiles.syncDirectory(directory);
            return openReadOnly(directory, options);
        }
    }

    /** Opens an existing database. Creates and changes no file, unless {@link #write} is called. */
    public static LogDatabase openReadOnly(Path directory, RocksOptions options) throws RocksDBException {
        return open(directory, options, false, Mode.READ_ONLY);
    }

    private static LogDatabase open(Path directory, RocksOptions options, boolean create, Mode mode)
            throws RocksDBException {
        Deque<AutoCloseable> natives = new ArrayDeque<>();
        try {
            LRUCache cache = keep(natives, new LRUCache(options.cacheBytes()));
            Options all = keep(natives, new Options(dbOptions(natives), tables(natives, cache)));
            return new LogDatabase(
                    natives, directory, all.setCreateIfMissing(create).setErrorIfExists(create), mode);
        } catch (Throwable t) {
            closeAll(natives);
            throw t;
        }
    }

    private RocksDB openInstance(Mode wanted, Path path) throws RocksDBException {
        return wanted == Mode.READ_ONLY
                ? RocksDB.openReadOnly(options, NativePath.of(path))
                : RocksDB.open(options, NativePath.of(path));
    }

    /** Opens another instance before it closes the current one. So reads continue, also if this fails. */
    private void replace(Mode wanted) throws RocksDBException, IOException {
        replace(wanted, directory);
    }

    private void replace(Mode wanted, Path path) throws RocksDBException, IOException {
        RocksDB other;
        try (Shared _ = enter()) {
            options.setCreateIfMissing(false).setErrorIfExists(false);
            other = openInstance(wanted, path);
        }
        try {
            cancelCompaction();
            lifecycle.writeLock().lock();
            try {
                if (!closed) {
                    RocksDB old = db;
                    db = other;
                    mode = wanted;
                    other = old;
                }
            } finally {
                lifecycle.writeLock().unlock();
            }
        } finally {
            other.close();
        }
    }

    private static DBOptions dbOptions(Deque<AutoCloseable> natives) {
        Properties manifests = new Properties();
        // These options have no setter in Java. With them, each change creates a new manifest, which becomes valid with
        // one rename. So a power failure cannot leave a damaged one. RocksDB calls 0 "only useful for testing", as the
        // end of a scale that trades space for writes. Here a manifest lists few tables and changes about once for each
        // file of the journal. With any other value, RocksDB would append to it.
        manifests.setProperty("max_manifest_file_size", "1");
        manifests.setProperty("max_manifest_space_amp_pct", "0");
        DBOptions db = DBOptions.getDBOptionsFromProps(manifests);
        if (db == null) {
            throw new IllegalStateException("this version of RocksDB cannot replace its manifest at each change");
        }
        keep(natives, db);
        // The write-ahead log is not used, so it never contains anything.
        return db.setWalRecoveryMode(WALRecoveryMode.SkipAnyCorruptedRecords)
                .setParanoidChecks(true)
                .setMaxBackgroundJobs(2)
                // Otherwise each new table and manifest takes megabytes that it never fills.
                .setAllowFAllocate(false)
                .setAvoidFlushDuringShutdown(true)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2);
    }

    private static ColumnFamilyOptions tables(Deque<AutoCloseable> natives, LRUCache cache) {
        return keep(natives, new ColumnFamilyOptions())
                .setLevel0FileNumCompactionTrigger(TABLES_BEFORE_COMPACTION)
                .setDisableAutoCompactions(true)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setTableFormatConfig(TableFormat.portable()
                        .setBlockCache(cache)
                        // Otherwise a damaged block hides all keys of older tables that lie between its own.
                        .setFilterPolicy(keep(natives, new BloomFilter(32)))
                        .setBlockSize(16 << 10));
    }

    private static <T extends AutoCloseable> T keep(Deque<AutoCloseable> natives, T object) {
        natives.push(object);
        return object;
    }

    /**
     * Applies the batch atomically, and returns when it is on disk. It is written directly to a new table, without the
     * write-ahead log, because the journal has its content until then. After an exception, it is unknown whether the
     * batch is applied, and the next write opens RocksDB again.
     */
    public synchronized void write(WriteBatch batch) throws IOException {
        try {
            makeWritable();
            Mode working = mode;
            mode = Mode.FAILED;
            try (Shared _ = enter()) {
                db.write(writes, batch);
                db.flush(flush);
            }
            mode = working;
        } catch (RocksDBException e) {
            throw new IOException("writing to RocksDB failed: " + e.getMessage(), e);
        }
    }

    private void makeWritable() throws RocksDBException, IOException {
        if (mode == Mode.FAILED) {
            replace(Mode.READ_ONLY);
        }
        if (mode == Mode.READ_ONLY) {
            replace(Mode.WRITING);
        }
        if (mode == Mode.WRITING && mayCompact && newTables() + 1 >= TABLES_BEFORE_COMPACTION) {
            try (Shared _ = enter()) {
                mode = Mode.FAILED;
                db.enableAutoCompaction(List.of(db.getDefaultColumnFamily()));
                mode = Mode.COMPACTING;
            }
        }
    }

    /** Returns the number of tables that no compaction has merged yet. */
    public int newTables() throws IOException {
        try (Shared _ = enter()) {
            return Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0"));
        } catch (RocksDBException e) {
            throw new IOException("measuring RocksDB failed: " + e.getMessage(), e);
        }
    }

    /**
     * Sets whether RocksDB may compact by itself, which can take as much space as all its tables. False ends running
     * compactions, and needs no space.
     */
    public void allowCompactions(boolean isAllowed) throws IOException {
        mayCompact = isAllowed;
        if (!isAllowed && mode != Mode.WRITING && mode != Mode.READ_ONLY) {
            synchronized (this) {
                try {
                    if (mode == Mode.COMPACTING || mode == Mode.FAILED) {
                        replace(Mode.READ_ONLY);
                    }
                } catch (RocksDBException e) {
                    throw new IOException("stopping the compactions of RocksDB failed: " + e.getMessage(), e);
                }
            }
        }
    }

    /** Rewrites all tables without the deleted keys. Needs space for the other keys. Call this after a write. */
    public void compact() throws IOException {
        try (Shared _ = enter()) {
            if (!compactions.run(
                    db, db.getDefaultColumnFamily(), null, null, BottommostLevelCompaction.kForceOptimized)) {
                throw new IOException("the compaction of RocksDB was cancelled");
            }
        } catch (RocksDBException e) {
            noteIfDamage(e);
            throw new IOException("compacting RocksDB failed: " + e.getMessage(), e);
        }
    }

    /** Makes a running {@link #compact} fail soon. */
    public void cancelCompaction() {
        compactions.cancel();
    }

    /** Deletes the files that RocksDB writes only for people: its options and its old log. This frees a few blocks. */
    public void deleteDiagnosticFiles() throws IOException {
        try (DirectoryStream<Path> notes = Files.newDirectoryStream(directory, "{OPTIONS-*,LOG.old.*}")) {
            for (Path note : notes) {
                Files.deleteIfExists(note);
            }
        }
    }

    public Path directory() {
        return directory;
    }

    /** Returns whether a table is known to be damaged, so that the database needs a {@link DatabaseRebuild}. */
    public boolean isDamaged() {
        return isDamaged;
    }

    public void noteDamage() {
        isDamaged = true;
    }

    /** Returns whether RocksDB has failed at a damaged table, and remembers that. An invalid value does not count. */
    boolean noteIfDamage(Exception failure) {
        boolean isDamage = !(failure instanceof DamagedRecordException) && Diagnosis.isDamage(failure);
        if (isDamage) {
            noteDamage();
        }
        return isDamage;
    }

    /** Reads from a copy of the database, which is about to get the name of this one. */
    synchronized void readFrom(Path copy) throws RocksDBException, IOException {
        replace(Mode.READ_ONLY, copy);
    }

    /**
     * Calls {@link DatabaseRebuild#finish}. If the system cannot rename the copy while it is open, closes it meanwhile,
     * and reads wait. If it then cannot be opened again, the database stays closed.
     */
    synchronized void finishRebuild() throws RocksDBException, IOException {
        if (Platform.current().movesOpenFiles() || mode != Mode.READ_ONLY) {
            DatabaseRebuild.finish(directory);
            return;
        }
        lifecycle.writeLock().lock();
        try (Shared _ = enter()) {
            closed = true;
            db.close();
            try {
                DatabaseRebuild.finish(directory);
            } finally {
                db = openInstance(Mode.READ_ONLY, DatabaseRebuild.locate(directory));
                closed = false;
            }
        } finally {
            lifecycle.writeLock().unlock();
        }
    }

    /** Reports that the copy has the name of this database. */
    void rebuilt() {
        isDamaged = false;
    }

    /** Returns the files of the tables. */
    public List<Path> tables() throws IOException {
        try (Shared _ = enter()) {
            return db.getLiveFilesMetaData().stream()
                    .map(table -> directory.resolve(table.fileName().replace("/", "")))
                    .toList();
        }
    }

    /** Returns the size of all tables, in bytes. */
    public long bytes() throws IOException {
        try (Shared _ = enter()) {
            return db.getLongProperty("rocksdb.live-sst-files-size");
        } catch (RocksDBException e) {
            throw new IOException("measuring RocksDB failed: " + e.getMessage(), e);
        }
    }

    /** Returns about how many bytes of the tables have keys in this range, also deleted ones. */
    public long bytes(byte[] from, byte[] toExclusive) throws IOException {
        try (Shared _ = enter();
                Slice start = new Slice(from);
                Slice limit = new Slice(toExclusive)) {
            return db.getApproximateSizes(List.of(new Range(start, limit)), SizeApproximationFlag.INCLUDE_FILES)[0];
        }
    }

    public byte @Nullable [] get(byte[] key) throws IOException {
        try (Shared _ = enter()) {
            return db.get(reads, key);
        } catch (RocksDBException e) {
            throw new IOException("reading the log failed: " + e.getMessage(), e);
        }
    }

    /** Iterates for a reader; keeps the database from closing until it is closed itself, by the same thread. */
    Cursor cursor() throws IOException {
        return cursor(reads);
    }

    /** Iterates over everything once, past the cache. */
    public Cursor scan() throws IOException {
        return cursor(scans);
    }

    private Cursor cursor(ReadOptions options) throws IOException {
        Shared shared = enter();
        RocksIterator iterator = null;
        try {
            iterator = db.newIterator(options);
            return new Cursor(iterator, shared);
        } catch (Throwable t) {
            if (iterator != null) {
                iterator.close();
            }
            shared.close();
            throw t;
        }
    }

    /**
     * Deletes the table files that contain only keys in this range. The keys must be deleted already.
     */
    synchronized void dropFiles(byte[] from, byte[] toExclusive) throws IOException {
        if (mode == Mode.READ_ONLY) {
            // Compactions were stopped since the write. The next one deletes the keys.
            return;
        }
        try (Shared _ = enter()) {
            db.deleteFilesInRanges(db.getDefaultColumnFamily(), List.of(from, toExclusive), false);
        } catch (RocksDBException e) {
            throw new IOException("deleting table files failed: " + e.getMessage(), e);
        }
    }

    /** Keeps the database open until the result is closed by the same thread. */
    Shared enter() throws IOException {
        Lock lock = lifecycle.readLock();
        lock.lock();
        if (closed) {
            lock.unlock();
            throw new IOException("the storage is closed");
        }
        return leaving;
    }

    /** Waits until all reads and writes have ended, then closes the database. Idempotent. */
    @Override
    public void close() {
        compactions.stop();
        lifecycle.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                db.close();
            }
            closeAll(natives);
        } finally {
            lifecycle.writeLock().unlock();
        }
    }

    private static void closeAll(Deque<AutoCloseable> natives) {
        while (!natives.isEmpty()) {
            try {
                natives.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("closing RocksDB failed", e);
            }
        }
    }

    /** The read lock on the database. Closing it releases the lock. */
    interface Shared extends AutoCloseable {
        @Override
        void close();
    }
}

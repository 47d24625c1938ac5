// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * A RocksDB database and all native objects that belong to it. A native call on a closed database crashes the JVM. So
 * each call holds a read lock, and {@link #close()} takes the write lock.
 */
@SuppressWarnings("try") // javac warns about a resource that its try block does not use
final class Database implements AutoCloseable {
    private static final long MIB = 1L << 20;

    static {
        NativeLibrary.load();
    }

    private final ReentrantReadWriteLock lifecycle = new ReentrantReadWriteLock();

    /** Created in advance: an allocation could fail while the lock is held, and the lock would never be released. */
    private final Shared leaving = lifecycle.readLock()::unlock;

    private final Deque<AutoCloseable> natives;
    private final RocksDB db;
    private final ReadOptions reads;
    private final ReadOptions scans;
    private final WriteOptions writes;
    private final FlushOptions flush;
    private boolean closed;

    private Database(Deque<AutoCloseable> natives, RocksDB db) {
        this.natives = natives;
        this.db = db;
        reads = keep(natives, new ReadOptions());
        scans = keep(natives, new ReadOptions().setFillCache(false).setReadaheadSize(2 * MIB));
        writes = keep(natives, new WriteOptions().setDisableWAL(true));
        flush = keep(natives, new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true));
    }

    /**
     * Opens an existing database or creates a new one.
     *
     * @param create true if the database must not exist yet, false if it must exist
     */
    static Database open(Path directory, RocksOptions options, boolean create) throws RocksDBException {
        Deque<AutoCloseable> natives = new ArrayDeque<>();
        try {
            LRUCache cache = keep(natives, new LRUCache(options.cacheBytes()));
            Options all = keep(natives, new Options(dbOptions(natives), tables(natives, cache)));
            all.setCreateIfMissing(create).setErrorIfExists(create);
            return new Database(natives, keep(natives, RocksDB.open(all, directory.toString())));
        } catch (Throwable t) {
            closeAll(natives);
            throw t;
        }
    }

    private static DBOptions dbOptions(Deque<AutoCloseable> natives) {
        Properties manifests = new Properties();
        // These options have no setter in Java. With them, each change creates a new manifest, which becomes valid with
        // one rename. So a power failure cannot leave a damaged one.
        manifests.setProperty("max_manifest_file_size", "1");
        manifests.setProperty("max_manifest_space_amp_pct", "0");
        DBOptions db = keep(natives, DBOptions.getDBOptionsFromProps(manifests));
        if (db == null) {
            throw new IllegalStateException("this version of RocksDB cannot replace its manifest at each change");
        }
        // The write-ahead log is not used, so it never contains anything.
        return db.setWalRecoveryMode(WALRecoveryMode.SkipAnyCorruptedRecords)
                .setParanoidChecks(true)
                .setMaxBackgroundJobs(2)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2);
    }

    private static ColumnFamilyOptions tables(Deque<AutoCloseable> natives, LRUCache cache) {
        return keep(natives, new ColumnFamilyOptions())
                // Most entries are deleted soon. The later tables are compacted, the fewer entries are copied.
                .setLevel0FileNumCompactionTrigger(8)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setBlockSize(16 << 10)
                        .setFormatVersion(5));
    }

    private static <T extends AutoCloseable> T keep(Deque<AutoCloseable> natives, T object) {
        natives.push(object);
        return object;
    }

    /**
     * Applies the batch atomically, and returns when it is on disk. It is written directly to a new table, without the
     * write-ahead log, because the journal has its content until then. After an exception, do not write again.
     */
    void write(WriteBatch batch) throws IOException {
        try (Shared ignored = enter()) {
            db.write(writes, batch);
            db.flush(flush);
        } catch (RocksDBException e) {
            throw new IOException("writing to RocksDB failed: " + e.getMessage(), e);
        }
    }

    byte @Nullable [] get(byte[] key) throws IOException {
        try (Shared ignored = enter()) {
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
    Cursor scan() throws IOException {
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
    void dropFiles(byte[] from, byte[] toExclusive) throws IOException {
        try (Shared ignored = enter()) {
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
        lifecycle.writeLock().lock();
        try {
            if (!closed) {
                closed = true;
                closeAll(natives);
            }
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.maintenance;

import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.internal.log.group.LogWriter;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.table.LogDatabase;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * Removes dropped entries from the files of a storage. All groups share the journal and RocksDB, so it replaces all files
 * of both. Calls that wait for the same run share the next one. Thread-safe.
 */
public final class LogErasure {
    private static final Duration DELETION_WAIT = Duration.ofMinutes(10);
    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();

    private final Path directory;
    private final SegmentPool pool;
    private final LogWriter writer;
    private final LogDatabase database;
    private final Reclaimer reclaimer;
    private final AtomicLong begun = new AtomicLong();

    /** The number of the last run that has succeeded. Guarded by this. */
    private long succeeded;

    public LogErasure(Path directory, SegmentPool pool, LogWriter writer, LogDatabase database, Reclaimer reclaimer) {
        this.directory = directory;
        this.pool = pool;
        this.writer = writer;
        this.database = database;
        this.reclaimer = reclaimer;
    }

    /** Returns when no file has an entry that was dropped before this call. */
    public void run() throws IOException {
        long begunBefore = begun.get();
        synchronized (this) {
            if (succeeded <= begunBefore) {
                long number = begun.incrementAndGet();
                requireNothingAside();
                int lastRetired = pool.retireAll();
                writer.checkpoint();
                pool.requireDeleted(lastRetired);
                reclaimer.compactNow();
                awaitOldTables();
                succeeded = number;
            }
        }
    }

    private void requireNothingAside() throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            for (Path child : children) {
                if (Files.isDirectory(child.resolve("log")) || Files.isDirectory(child.resolve("snapshots"))) {
                    throw new IOException(child + " has data that was moved aside; delete it first");
                }
            }
        }
    }

    /** A reader keeps the tables that it has begun with. */
    private void awaitOldTables() throws IOException {
        Path tables = database.directory();
        List<Path> unknown = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(tables, "*.sst")) {
            found.forEach(unknown::add);
        }
        for (long began = System.nanoTime(); ; LockSupport.parkNanos(POLL_NANOS)) {
            unknown.removeAll(database.tables());
            unknown.removeIf(Files::notExists);
            if (unknown.isEmpty()) {
                DurableFiles.syncDirectory(tables);
                return;
            } else if (System.nanoTime() - began > DELETION_WAIT.toNanos()) {
                throw new IOException("RocksDB has not deleted " + unknown.getFirst());
            }
        }
    }
}

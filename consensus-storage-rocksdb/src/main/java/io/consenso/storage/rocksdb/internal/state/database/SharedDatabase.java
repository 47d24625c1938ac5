// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.ForeignText;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.MetricSource;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.NativeCalls;
import io.consenso.storage.rocksdb.internal.state.budget.MemtableLimit;
import io.consenso.storage.rocksdb.internal.state.budget.MemtableLimit.Memtable;
import io.consenso.storage.rocksdb.internal.state.budget.SharedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;

/**
 * A database as the budget of its node, the metrics and the {@link CacheWarmer} see it. They call it on threads that
 * also serve other state machines, so it passes no error on to them, and never lets them wait for a stalled write. The
 * owner finds a lasting error at its next write.
 */
final class SharedDatabase implements MetricSource {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);
    private static final long WRITE_WAIT_NANOS = Duration.ofMillis(20).toNanos();
    private static final long POLL_NANOS = 100_000;

    private final RocksDB db;
    private final Path directory;
    private final Supplier<List<ColumnFamilyHandle>> families;
    private final MemtableLimit.@Nullable Account account;
    private final @Nullable SharedFiles files;
    private final Runnable fileLimitChanged = this::applyFileLimit;
    private final NativeCalls calls = new NativeCalls();

    /**
     * No write begins while another thread holds this monitor. A flush or a change of options would queue behind a write,
     * which RocksDB may stall for any time. It is no {@code Lock}, for the reason that {@link NativeCalls} gives.
     */
    private final Object nextWrite = new Object();

    private volatile boolean isWriting;
    private volatile boolean hasFlushed;
    private volatile int fileCount;
    private volatile int fileLimit;

    interface Call<T> {
        T run() throws RocksDBException;
    }

    /** @param families returns the current families, on any thread */
    SharedDatabase(RocksDB db, NativeSettings settings, Supplier<List<ColumnFamilyHandle>> families) {
        this.db = db;
        this.families = families;
        directory = settings.directory();
        files = settings.sharedFiles().orElse(null);
        fileLimit = settings.fileLimit();
        account = settings.memtableLimit()
                .map(limit -> limit.open(() -> call(this::memtables, List.of())))
                .orElse(null);
    }

    /** Writes a batch whose rows take at most so many bytes in a memtable. */
    void write(WriteOptions options, WriteBatch batch, long bytes) throws RocksDBException {
        synchronized (nextWrite) {
            isWriting = true;
        }
        try {
            db.write(options, batch);
        } finally {
            isWriting = false;
        }
        if (account != null) {
            account.written(bytes);
        }
        if (hasFlushed) {
            hasFlushed = false;
            countFiles();
        }
    }

    private List<Memtable> memtables() throws RocksDBException {
        List<Memtable> found = new ArrayList<>();
        if (db.getLongProperty("rocksdb.background-errors") > 0) {
            // No flush will succeed. The owner halts, and frees the memory.
            return found;
        }
        for (ColumnFamilyHandle family : families.get()) {
            boolean hasRows = db.getLongProperty(family, "rocksdb.num-entries-active-mem-table") > 0;
            boolean hasFull = db.getLongProperty(family, "rocksdb.num-immutable-mem-table") > 0;
            if (hasRows || hasFull) {
                long active = db.getLongProperty(family, "rocksdb.cur-size-active-mem-table");
                long full = hasFull ? Math.max(0, db.getLongProperty(family, DatabaseMetrics.MEMTABLES) - active) : 0;
                long flushing = hasFull && isFlushing(family) ? full : 0;
                found.add(new Memtable((hasRows ? active : 0) + full - flushing, flushing, () -> flush(family)));
            }
        }
        return found;
    }

    boolean isFlushing() {
        return call(this::memtables, List.<Memtable>of()).stream().anyMatch(memtable -> memtable.flushingBytes() > 0);
    }

    /** A table can be tuned to keep full memtables until it has several. */
    private boolean isFlushing(ColumnFamilyHandle family) throws RocksDBException {
        return db.getLongProperty(family, "rocksdb.mem-table-flush-pending") > 0
                || db.getLongProperty("rocksdb.num-running-flushes") > 0;
    }

    @SuppressWarnings("ReferenceEquality") // comparing handles calls RocksDB
    private boolean flush(ColumnFamilyHandle family) {
        return betweenWrites(() -> {
            // The table may have been dropped since it was measured.
            return families.get().stream().noneMatch(current -> current == family) || beginFlush(List.of(family));
        });
    }

    /** Requests a flush without waiting for it. Returns false if RocksDB refuses that, because it stalls writes. */
    boolean beginFlush(List<ColumnFamilyHandle> flushed) throws RocksDBException {
        try (var flush = new FlushOptions()) {
            db.flush(flush.setWaitForFlush(false).setAllowWriteStall(true), flushed);
        } catch (RocksDBException e) {
            Status status = e.getStatus();
            if (status == null || status.getCode() != Status.Code.TryAgain) {
                throw e;
            }
            return false;
        }
        hasFlushed = true;
        return true;
    }

    /** Tells the budget how many files the database has. */
    void countFiles() {
        if (files == null) {
            return;
        }
        try (Stream<Path> all = Files.list(directory)) {
            fileCount = (int)
                    all.filter(file -> LiveFiles.isImmutable(file.toString())).count();
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("cannot count the files in {}; the last count stays", directory, e);
        }
        files.report(fileLimitChanged, fileCount);
        applyFileLimit();
    }

    private void applyFileLimit() {
        SharedFiles shared = files;
        // Changing the option writes a file. Skip that if the database reaches neither the old limit nor the new one.
        if (shared != null
                && shared.limit() != fileLimit
                && fileCount > Math.min(shared.limit(), fileLimit) - SharedFiles.OTHER_FILES) {
            betweenWrites(() -> {
                int limit = shared.limit();
                db.setDBOptions(
                        MutableDBOptions.builder().setMaxOpenFiles(limit).build());
                fileLimit = limit;
                return true;
            });
        }
    }

    /** Returns false if the call has failed, or if a write is stalled. */
    private boolean betweenWrites(Call<Boolean> call) {
        long began = System.nanoTime();
        synchronized (nextWrite) {
            while (isWriting && System.nanoTime() - began < WRITE_WAIT_NANOS) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            return !isWriting && call(call, false);
        }
    }

    @Override
    public double read(Metric metric) {
        long waitedNanos = account == null ? 0 : account.waitedNanos();
        return call(() -> DatabaseMetrics.read(metric, db, families.get(), waitedNanos), Double.NaN);
    }

    /** Runs a call while no native object can be closed. Returns {@code otherwise} if it fails or the database is closed. */
    <T> T call(Call<T> call, T otherwise) {
        try {
            return calls.run(call::run, () -> otherwise);
        } catch (RocksDBException | IllegalArgumentException e) {
            // The second one reports a status that RocksDB's Java API does not know, such as that of a dropped family.
            LOG.debug("a call of the budget, the metrics or a prefetch failed in {}", directory, e);
            return otherwise;
        }
    }

    /** Closes the handle of a family that is not current any more. Later calls cannot find it, so only the running ones matter. */
    void close(ColumnFamilyHandle family) {
        calls.awaitRunning();
        family.close();
    }

    /** Ends all use by other threads. Call it before the database is closed. */
    void detach() {
        calls.close();
        if (account != null) {
            account.close();
        }
        if (files != null) {
            files.report(fileLimitChanged, 0);
        }
    }
}

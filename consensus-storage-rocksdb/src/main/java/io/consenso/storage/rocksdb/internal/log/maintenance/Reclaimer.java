// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.maintenance;

import io.consenso.ForeignText;
import io.consenso.spi.StorageFullException;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.log.file.Threads;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.table.LogDatabase;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.internal.space.OutdatedCopies;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Frees space when it is <i>short</i>, and after groups were removed. It is short when the {@link SpaceBudget} has no
 * room for a second copy of the logs, so that RocksDB could not rewrite its tables. The thread runs once
 * per second and after each new file of the journal, so it needs no write, and it repeats each step that has failed.
 *
 * <p>The storage deletes files of its journal, and compacts RocksDB if the result fits. Meanwhile it refuses commands
 * that would take the space for that result. The space of a removed group comes back in the same way.
 */
public final class Reclaimer implements Closeable {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);
    private static final long PAUSE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SHORT_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    /** A snapshot takes a directory, a file and three syncs. A shorter log is not worth that. */
    private static final long LOG_BYTES_MIN = 64 << 10;

    /** If the logs together take this much, even very short ones are worth it. */
    private static final long MANY_LOGS_BYTES = 8 << 20;

    /** A snapshot and its directory take two blocks. */
    private static final long MANY_LOGS_BYTES_MIN = 16 << 10;

    /** Less is not worth a checkpoint and a compaction. */
    private static final long GARBAGE_BYTES_MIN = 1 << 20;

    /** Each read looks into every table that is not compacted yet. */
    private static final int TABLES_MAX = 16;

    private final SpaceBudget budget;
    private final OutdatedCopies outdated;
    private final SegmentPool pool;
    private final LogDatabase database;
    private final Groups groups;
    private final Thread thread;
    private final AtomicLong removedBytes = new AtomicLong();
    private volatile boolean isClosed;

    /** What seemed to be garbage after the last compaction. Guarded by this, like the next field. */
    private long remainingBytes;

    private boolean hasWarned;

    /** The storage, as this class needs it. */
    public interface Groups {
        List<RocksLog> logs();

        /** Returns the length of the group's newest snapshot, or 0. */
        long snapshotBytes(String group);

        long largestSnapshotBytes();

        void askForSnapshot(String group);

        /** Begins a new file of the journal, unless a write is in progress. */
        void tryEndSegment() throws IOException;
    }

    /** About how many bytes the entries of a group take. */
    private record Usage(String group, long journalBytes, long tableBytes) {
        long bytes() {
            return journalBytes + tableBytes;
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    public Reclaimer(
            SpaceBudget budget,
            OutdatedCopies outdated,
            SegmentPool pool,
            LogDatabase database,
            Groups groups,
            String threadName) {
        this.budget = budget;
        this.outdated = outdated;
        this.pool = pool;
        this.database = database;
        this.groups = groups;
        thread = Surroundings.library().newThread(threadName, this::watch);
    }

    /** Starts the thread, and the checkpoints of the journal. */
    public void start() {
        thread.start();
        pool.start(this::wake);
    }

    /** Makes the thread run now. */
    private void wake() {
        LockSupport.unpark(thread);
    }

    /** Reports that the group of this log is removed. */
    public void removed(RocksLog log) throws IOException {
        long journalBytes = journalBytes(log, Set.copyOf(pool.needed()));
        removedBytes.addAndGet(journalBytes + tableBytes(log, 0));
    }

    private void watch() {
        long pauseNanos = PAUSE_NANOS;
        while (!isClosed) {
            LockSupport.parkNanos(pauseNanos);
            try {
                pauseNanos = isClosed ? 0 : lookAndChoosePause();
            } catch (OutOfMemoryError _) {
                // Logging needs memory, too.
                pauseNanos = PAUSE_NANOS;
            }
        }
    }

    private long lookAndChoosePause() {
        long start = System.nanoTime();
        try {
            if (runOnce()) {
                // With thousands of groups, a run takes long. It must not keep a core busy.
                return Math.min(PAUSE_NANOS, Math.max(SHORT_PAUSE_NANOS, 10 * (System.nanoTime() - start)));
            }
        } catch (IOException | RuntimeException e) {
            report(e);
        }
        return PAUSE_NANOS;
    }

    /** Takes the steps that are due. Returns whether space was short. */
    public synchronized boolean runOnce() throws IOException {
        attempt(outdated::deleteIfNeeded);
        // In this order, no group that is counted as removed is among the logs.
        long removed = removedBytes.get();
        long logBytes = pool.usedBytes() + database.bytes() + groups.largestSnapshotBytes();
        budget.setLogBytes(logBytes);
        boolean isLow = pool.takeRefusal();
        isLow |= budget.measure().refusesCommands();
        boolean isShort = isLow || !budget.allows(Use.LOG_HISTORY, logBytes);
        // The log grows while RocksDB compacts, and stopping a compaction takes time.
        boolean mayCompact = !isShort && budget.allows(Use.LOG_HISTORY, logBytes + database.bytes());
        attempt(() -> database.allowCompactions(mayCompact));
        if ((!mayCompact || removed >= GARBAGE_BYTES_MIN) && reclaim(groups.logs(), isShort, isLow)) {
            removedBytes.addAndGet(-removed);
        }
        if (!pool.hasSpare()) {
            attempt(pool::prepareSpare);
        }
        return isShort;
    }

    /** Returns false if a step has failed. */
    private boolean reclaim(List<RocksLog> logs, boolean isShort, boolean isLow) throws IOException {
        if (!budget.allows(Use.CLEANUP, 0)) {
            // The steps that free space need some free space themselves.
            long bytes = Math.min(4 * SpaceBudget.OVERHEAD_BYTES, budget.segmentBytes() / 4);
            attempt(() -> pool.shortenSpare(bytes, budget.segmentBytes() - 2 * bytes));
        }
        Set<Segment> segments = Set.copyOf(pool.needed());
        List<Usage> usages = new ArrayList<>();
        for (RocksLog log : logs) {
            usages.add(new Usage(
                    log.group(),
                    journalBytes(log, segments),
                    tableBytes(log, log.floor().index() + 1)));
        }
        if (isShort) {
            askForSnapshots(usages, isLow);
        }
        boolean isComplete = attempt(() -> shrinkJournal(usages, isLow));
        isComplete &= attempt(() -> shrinkDatabase(usages, isLow));
        return isComplete;
    }

    private static long journalBytes(RocksLog log, Set<Segment> segments) {
        return log.journal().runsIn(segments).stream()
                .mapToLong(JournalRun::bytes)
                .sum();
    }

    private long tableBytes(RocksLog log, long from) throws IOException {
        return database.bytes(Keys.of(log.number(), from), Keys.of(log.number(), Long.MAX_VALUE));
    }

    /** Asks the groups with the longer half of the entries, or all groups if commands are refused. */
    private void askForSnapshots(List<Usage> usages, boolean isLow) {
        usages.sort(Comparator.comparingLong(Usage::bytes).reversed());
        long total = usages.stream().mapToLong(Usage::bytes).sum();
        long missing = total / (isLow ? 1 : 2);
        long least = total >= MANY_LOGS_BYTES ? MANY_LOGS_BYTES_MIN : isLow ? LOG_BYTES_MIN : GARBAGE_BYTES_MIN;
        long free = budget.roomFor(Use.CLEANUP) + SpaceBudget.OVERHEAD_BYTES;
        for (Usage usage : usages) {
            if (missing <= 0 || usage.bytes() < least) {
                return;
            }
            long snapshotBytes = groups.snapshotBytes(usage.group());
            if (snapshotBytes < free && (isLow || usage.bytes() >= snapshotBytes / 4)) {
                groups.askForSnapshot(usage.group());
                missing -= usage.bytes();
            }
        }
    }

    private void shrinkJournal(List<Usage> usages, boolean isLow) throws IOException {
        // Each write takes whole blocks of the journal, so small entries take much less space in RocksDB.
        boolean isSparse = usages.stream().mapToLong(Usage::journalBytes).sum() < pool.usedBytes() / 2;
        if (isSparse && pool.isFillingLargeSegment() && pool.hasSpare() && budget.allows(Use.CLEANUP, 0)) {
            groups.tryEndSegment();
        }
        if (pool.hasUnused()) {
            pool.releaseUnused();
        }
        if (isSparse && (isLow || pool.usedBytes() > budget.journalBytesMax())) {
            pool.releaseFull();
        }
    }

    private void shrinkDatabase(List<Usage> usages, boolean isLow) throws IOException {
        long bytes = database.bytes();
        long needed = usages.stream().mapToLong(Usage::tableBytes).sum();
        remainingBytes = Math.max(0, Math.min(remainingBytes, bytes - needed));
        long garbage = bytes - needed - remainingBytes;
        if (garbage >= Math.max(GARBAGE_BYTES_MIN, bytes / (isLow ? 16 : 4)) || database.newTables() >= TABLES_MAX) {
            budget.require(Use.CLEANUP, needed);
            // RocksDB learns the floors only now.
            pool.releaseUnused();
            compact(needed);
            remainingBytes = Math.max(0, database.bytes() - needed);
        }
    }

    /** Rewrites RocksDB without the dropped entries. Call it after a checkpoint. */
    synchronized void compactNow() throws IOException {
        long needed = 0;
        for (RocksLog log : groups.logs()) {
            needed += tableBytes(log, log.floor().index() + 1);
        }
        budget.require(Use.CLEANUP, needed);
        compact(needed);
    }

    private void compact(long neededBytes) throws IOException {
        budget.claimForLog(neededBytes);
        try {
            database.compact();
        } finally {
            budget.claimForLog(0);
        }
    }

    /** Returns false if the step has failed. */
    private boolean attempt(Step step) {
        try {
            if (!isClosed) {
                step.run();
            }
            return true;
        } catch (IOException e) {
            report(e);
            return false;
        }
    }

    private synchronized void report(Throwable failure) {
        if (hasWarned || isClosed || failure instanceof StorageFullException) {
            LOG.debug("{}: freeing space failed, and is repeated", budget, failure);
        } else {
            hasWarned = true;
            LOG.warn("{}: freeing space failed, and is repeated: {}", budget, failure.toString());
        }
    }

    /** Waits until the thread has ended, because another storage may use the directory afterwards. */
    @Override
    public void close() {
        isClosed = true;
        wake();
        Threads.awaitEnd(thread, database::cancelCompaction);
    }
}

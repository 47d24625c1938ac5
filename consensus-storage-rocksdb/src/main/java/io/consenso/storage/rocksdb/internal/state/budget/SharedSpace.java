// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import io.consenso.ForeignText;
import io.consenso.internal.disk.SpaceState;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.States;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget.Use;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tells the {@link SpaceBudget} what the databases of a node take, and keeps their compactions within its room, because
 * a write without space ends a database. Its thread runs while a database is open. Thread-safe.
 *
 * <ul>
 *   <li>A compaction frees nothing while a snapshot links its input, so a series of them can use up the claim. Then
 *       automatic compactions are <i>held</i>, until the runtime has replaced the snapshots.
 *   <li>Manual compactions wait for that too. If it does not help, they are tried anyway, because they may write much
 *       less than they read, and can be cancelled.
 *   <li>While space is scarce, a second thread <i>sweeps</i> deleted rows out of the files.
 * </ul>
 *
 * <p>RocksDB's {@code SstFileManager} does not know the links. It also counts each compaction that it holds back as an
 * error, and then blocks a thread that all databases share for a second.
 */
public final class SharedSpace {
    private static final Logger LOG = ForeignText.logger(Logging.STATE_NAME);
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(5).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    /** Long enough for the runtime to replace the snapshots. */
    private static final long RETRY_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long RETRY_NANOS_MAX = Duration.ofSeconds(80).toNanos();

    private final SpaceBudget budget;
    private final List<Database> databases = new CopyOnWriteArrayList<>();
    private final AtomicBoolean hasNewDatabase = new AtomicBoolean();

    /** Guarded by this. */
    private @Nullable Thread watcher;

    // Only the watcher writes these.
    private @Nullable Thread sweeper;
    private long retryAtNanos = System.nanoTime();
    private long retryNanos = RETRY_NANOS;
    private long storedAtRetryBytes;
    private boolean hasAborted;
    private volatile Admitted admitted = Admitted.ALL;

    /** Which compactions may begin. */
    private enum Admitted {
        ALL,
        MANUAL,
        NONE
    }

    /** A database. Its methods do nothing once it is closed, and leave errors to its owner. */
    public interface Database {
        Usage measure();

        boolean isHeld();

        /** Keeps automatic compactions from beginning, or allows them again. */
        void setHeld(boolean isHeld);

        void cancelManualCompactions();

        /** Aborts all running compactions, and waits for their end. */
        void abortCompactions();

        /** Takes the next step of a sweep, and begins one if that pays. Returns false if there is nothing to do. */
        boolean sweep();
    }

    /**
     * What one database takes; see {@link States}.
     *
     * @param compactions the sizes of the compactions that may come next
     * @param mayRunAutoCompaction whether a compaction is running that is not known to be manual
     */
    public record Usage(long storedBytes, long memtableBytes, List<Long> compactions, boolean mayRunAutoCompaction) {
        public static final Usage NONE = new Usage(0, 0, List.of(), false);
    }

    SharedSpace(SpaceBudget budget) {
        this.budget = budget;
    }

    public SpaceBudget budget() {
        return budget;
    }

    /** Returns whether a manual compaction may begin now. */
    public boolean admitsManualCompaction() {
        return admitted != Admitted.NONE;
    }

    public synchronized void add(Database database) {
        databases.add(database);
        hasNewDatabase.set(true);
        if (watcher == null) {
            watcher = start("consenso-state-space", this::watch);
        }
        LockSupport.unpark(watcher);
    }

    public synchronized void remove(Database database) {
        databases.remove(database);
        if (databases.isEmpty()) {
            LockSupport.unpark(watcher);
        }
    }

    private static Thread start(String name, Runnable task) {
        Thread thread = Surroundings.library().newThread(name, task);
        thread.start();
        return thread;
    }

    private synchronized boolean endIfUnused() {
        if (databases.isEmpty()) {
            watcher = null;
            budget.setStates(States.NONE);
        }
        return watcher == null;
    }

    private void watch() {
        while (!endIfUnused()) {
            long pauseNanos = PAUSE_NANOS_MAX;
            try {
                pauseNanos = look();
            } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
                LOG.debug("{}: cannot check the space of the states; trying again", budget, e);
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }

    /** Returns the pause before the next look, in nanoseconds. */
    private long look() throws InterruptedException {
        List<Database> compacting = new ArrayList<>();
        boolean hasOpened = hasNewDatabase.getAndSet(false);
        States states = measure(compacting);
        budget.setStates(states);
        if (hasOpened) {
            budget.onStateOpened();
        }
        long room = budget.roomFor(compacting.isEmpty() ? Use.MANUAL_COMPACTION : Use.AUTO_COMPACTION_REST);
        long spare = budget.roomFor(Use.AUTO_COMPACTION);
        long now = System.nanoTime();
        if (room < 0 && admitted == Admitted.MANUAL) {
            slowRetries(states.storedBytes());
        }
        if (room < 0 || (spare < 0 && admitted == Admitted.ALL)) {
            retryAtNanos = now + (admitted == Admitted.ALL ? RETRY_NANOS : retryNanos);
        }
        // After an abort, automatic compactions need extra room. Otherwise the same one would begin and be aborted
        // again.
        hasAborted |= room < 0 && !compacting.isEmpty();
        if (spare >= (hasAborted ? states.marginBytes() : 0)) {
            admitted = Admitted.ALL;
            retryNanos = RETRY_NANOS;
            hasAborted = false;
        } else {
            admitted = now - retryAtNanos < 0 || !compacting.isEmpty() ? Admitted.NONE : Admitted.MANUAL;
        }
        if (room < 0) {
            databases.forEach(Database::cancelManualCompactions);
        }
        holdAndAbort(room < 0 ? compacting : List.of());
        if ((sweeper == null || !sweeper.isAlive()) && budget.state() != SpaceState.ENOUGH) {
            sweeper = start("consenso-state-sweep", this::sweep);
        }
        // Compactions and commands write less than one byte in a nanosecond.
        long untilHeld = admitted == Admitted.ALL ? spare : PAUSE_NANOS_MAX / 10;
        long pause = room < 0 ? PAUSE_NANOS_MAX / 10 : Math.min(room, untilHeld);
        return Math.max(
                PAUSE_NANOS_MIN, Math.min(budget.awaitsDeletions() ? PAUSE_NANOS_MAX / 10 : PAUSE_NANOS_MAX, pause));
    }

    /** An attempt that has run out of room has written in vain, unless it has made the states smaller. */
    private void slowRetries(long storedBytes) {
        retryNanos = storedBytes < storedAtRetryBytes ? RETRY_NANOS : Math.min(RETRY_NANOS_MAX, 2 * retryNanos);
        storedAtRetryBytes = storedBytes;
        if (retryNanos == 4 * RETRY_NANOS) {
            LOG.warn("{} has too little room to compact a state; delete more rows, or enlarge the volume", budget);
        }
    }

    /** Adds the databases that may run an automatic compaction to the list. */
    private States measure(List<Database> compacting) {
        List<Long> compactions = new ArrayList<>();
        long stored = 0;
        long memtables = 0;
        for (Database database : databases) {
            Usage usage = database.measure();
            stored += usage.storedBytes();
            memtables += usage.memtableBytes();
            compactions.addAll(usage.compactions());
            if (usage.mayRunAutoCompaction()) {
                compacting.add(database);
            }
        }
        compactions.sort(Comparator.reverseOrder());
        return new States(
                stored,
                memtables,
                compactions.stream().limit(2).mapToLong(bytes -> bytes).sum());
    }

    /**
     * Uses one thread for each database. An abort blocks until the queued compactions of its database have left the
     * shared pool. If we aborted one database at a time, it would wait for the compactions of the others, while they
     * fill the disk.
     */
    private void holdAndAbort(List<Database> aborted) throws InterruptedException {
        boolean isHeld = admitted != Admitted.ALL;
        List<Thread> changes = databases.stream()
                .filter(database -> database.isHeld() != isHeld || aborted.contains(database))
                .map(database -> start("consenso-state-hold", () -> {
                    database.setHeld(isHeld);
                    if (aborted.contains(database)) {
                        database.abortCompactions();
                    }
                }))
                .toList();
        for (Thread change : changes) {
            change.join();
        }
    }

    /** Lets the databases take turns, so that the one with the most deleted rows does not wait for all others. */
    private void sweep() {
        List<Database> busy = new ArrayList<>(databases);
        while (!busy.isEmpty() && !databases.isEmpty()) {
            if (admitsManualCompaction()) {
                Database next = busy.removeFirst();
                if (next.sweep()) {
                    busy.add(next);
                }
            } else {
                LockSupport.parkNanos(PAUSE_NANOS_MAX / 10);
            }
        }
        for (long paused = 0; paused < PAUSE_NANOS_MAX && !databases.isEmpty(); paused += PAUSE_NANOS_MAX / 10) {
            LockSupport.parkNanos(PAUSE_NANOS_MAX / 10);
        }
    }
}

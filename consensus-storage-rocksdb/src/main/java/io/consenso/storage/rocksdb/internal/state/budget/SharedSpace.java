// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.budget;

import io.consenso.ForeignText;
import io.consenso.spi.Surroundings;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.SharedVolume;
import io.consenso.storage.rocksdb.internal.file.SharedVolume.Pressure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the databases of a node from filling their volume, because a write without space ends a database. Its thread
 * runs while a database is open. Thread-safe.
 *
 * <ul>
 *   <li>The databases <i>claim</i> the space for their memtables and their two largest compactions, because RocksDB
 *       runs two at a time. Commands are refused before they take that space.
 *   <li>A compaction frees nothing while a snapshot links its input, so a series of them can use up the claim. Then all
 *       compactions are <i>held</i>, until the runtime has replaced the snapshots.
 *   <li>Under {@link Pressure}, a second thread <i>sweeps</i> deleted rows out of the files, in steps that fit the claim.
 * </ul>
 *
 * <p>RocksDB's {@code SstFileManager} does not know the links. It also counts each compaction that it holds back as an
 * error, and then blocks a thread that all databases share for a second.
 */
public final class SharedSpace {
    private static final Logger LOG = ForeignText.logger(Logging.STATE_NAME);
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(5).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(1).toNanos();
    private static final long SMALL_MARGIN_BYTES = 16 << 20;

    private final SharedVolume volume;
    private final List<Database> databases = new CopyOnWriteArrayList<>();

    /** Whether the whole claim is free, so that a compaction may begin. */
    private volatile boolean hasRoom;

    /** Guarded by this. */
    private @Nullable Thread watcher;

    // Only the watcher writes these.
    private @Nullable Thread sweeper;
    private volatile boolean isHolding;

    /** A database. Its methods do nothing once it is closed, and leave errors to its owner. */
    public interface Database {
        /** Returns the size of the memtables, and adds the sizes of the compactions that may come next. */
        long measure(List<Long> compactions);

        boolean isHeld();

        /** Aborts all compactions and waits for their end, or allows them again. */
        void setHeld(boolean isHeld);

        /** Takes the next step of a sweep, and begins one if that pays. Returns false if there is nothing to do. */
        boolean sweep(Pressure pressure);
    }

    SharedSpace(SharedVolume volume) {
        this.volume = volume;
    }

    public long volumeBytes() {
        return volume.totalBytes();
    }

    /** Returns whether all compactions are held for lack of space. */
    public boolean isHolding() {
        return isHolding;
    }

    public synchronized void add(Database database) {
        databases.add(database);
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
            volume.claimForStates(0);
        }
        return watcher == null;
    }

    private void watch() {
        while (!endIfUnused()) {
            long pauseNanos = PAUSE_NANOS_MAX;
            try {
                pauseNanos = look();
            } catch (InterruptedException | RuntimeException | OutOfMemoryError e) {
                LOG.debug("{}: cannot check the space of the states; trying again", volume, e);
            }
            LockSupport.parkNanos(pauseNanos);
        }
    }

    /** Returns the pause before the next look, in nanoseconds. */
    private long look() throws InterruptedException {
        List<Long> compactions = new ArrayList<>();
        long memtables = 0;
        for (Database database : databases) {
            memtables += database.measure(compactions);
        }
        compactions.sort(Comparator.reverseOrder());
        long largest = compactions.stream().limit(2).mapToLong(bytes -> bytes).sum();
        // An aborted compaction writes up to a thousand more rows, which is much of a small compaction.
        long margin = Math.max(largest / 4, Math.min(largest * 2 / 3, SMALL_MARGIN_BYTES));
        volume.claimForStates(memtables + largest + margin);
        long spare = volume.freeBytes() - volume.floorBytes() - memtables - margin;
        hasRoom = spare >= largest;
        isHolding = isHolding ? !hasRoom : spare < 0;
        applyHold();
        if ((sweeper == null || !sweeper.isAlive()) && volume.pressure() != Pressure.NONE) {
            sweeper = start("consenso-state-sweep", this::sweep);
        }
        // Compactions write less than one byte in a nanosecond.
        return Math.max(PAUSE_NANOS_MIN, Math.min(PAUSE_NANOS_MAX, isHolding ? PAUSE_NANOS_MAX / 10 : spare));
    }

    /**
     * Stops or resumes the compactions of all databases, with one thread for each database. An abort blocks until the
     * queued compactions of its database have left the shared pool. If we aborted one database at a time, it would wait
     * for the compactions of the others, while they fill the disk.
     */
    private void applyHold() throws InterruptedException {
        boolean isHeld = isHolding;
        List<Thread> changes = databases.stream()
                .filter(database -> database.isHeld() != isHeld)
                .map(database -> start("consenso-state-hold", () -> database.setHeld(isHeld)))
                .toList();
        for (Thread change : changes) {
            change.join();
        }
    }

    /** Lets the databases take turns, so that the one with the most deleted rows does not wait for all others. */
    private void sweep() {
        List<Database> busy = new ArrayList<>(databases);
        while (!busy.isEmpty() && !databases.isEmpty()) {
            if (hasRoom) {
                Database next = busy.remove(0);
                if (next.sweep(volume.pressure())) {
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

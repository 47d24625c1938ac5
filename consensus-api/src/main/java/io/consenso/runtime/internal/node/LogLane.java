// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.Status;
import io.consenso.internal.disk.SpaceState;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.spi.StorageFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Writes to the {@link Storage} for all replicas of a node. Batches that arrive during a write are written together in
 * the next one, with one fsync. A write that finds no space is held, with all later ones, and is tried again.
 */
public final class LogLane {
    private static final Logger LOG = ForeignText.logger(LogLane.class);

    /** After a slow write, many groups may wait with large batches. A storage needs memory for a whole write. */
    private static final long WRITE_BYTES_MAX = 64L << 20;

    private static final long SPACE_CHECK_NANOS = Duration.ofMillis(500).toNanos();
    private static final long NOT_WRITING = Long.MAX_VALUE;

    private final Storage storage;
    private final Host host;
    private Host.Lane lane;
    private final SpaceReserve space = new SpaceReserve();
    private final Histogram latency = new Histogram();

    private List<Write> waiting = List.of();
    private final HeldWrites held = new HeldWrites();
    private volatile boolean isHolding;
    private volatile @Nullable Throwable failure;
    private volatile long writingSinceNanos = NOT_WRITING;
    private boolean isCheckDue;

    record Write(GroupBatch batch, Runnable onDurable, Consumer<Throwable> onFailure) {
        long bytes() {
            return Entry.sizeOf(batch.batch().entries());
        }

        /**
         * On a nearly full disk, the {@link SpaceReserve} allows only a few more writes. Entries that let data expire do not
         * count towards these, because they can come for hours.
         */
        boolean isOnlyExpiry() {
            List<Entry> entries = batch.batch().entries();
            return !entries.isEmpty() && entries.stream().allMatch(EntryCodec::isExpiry);
        }
    }

    public LogLane(Storage storage, Host host) {
        this.storage = storage;
        this.host = host;
        lane = host.lane("consenso-log");
    }

    /**
     * Waits until all earlier batches are written and their callbacks have run, or are held; see {@link #forget}. Later
     * batches of other groups are written by a new lane, which starts when the old one has ended.
     */
    public void awaitWritten() {
        Host.Lane before;
        synchronized (this) {
            before = lane;
            lane = host.lane("consenso-log");
            lane.execute(before::close);
            if (space.state() != SpaceState.ENOUGH) {
                // The timer ends with the old lane.
                lane.execute(this::checkSpaceAgain);
            }
        }
        before.close();
    }

    /** Drops the batches of a closed replica that are held for lack of space. Their callbacks are never called. */
    public void forget(String group) {
        if (isHolding) {
            synchronized (this) {
                lane.execute(() -> held.forget(group));
            }
            awaitWritten();
        }
    }

    /** Waits until all batches are written or held. */
    public void close() {
        Host.Lane last;
        synchronized (this) {
            last = lane;
        }
        last.close();
    }

    /**
     * Writes the batch after all earlier ones. Then calls one of the two callbacks on this lane.
     *
     * @param isParallel whether the calling thread has other work to do during the write
     */
    public void write(
            String group, Log.Batch batch, boolean isParallel, Runnable onDurable, Consumer<Throwable> onFailure) {
        synchronized (this) {
            // If the heap is full, creating the list throws. Here that halts the caller's group, whereas on the log
            // lane the error would reach no group, and the writes would never end.
            waiting = waiting.isEmpty() ? new ArrayList<>() : waiting;
            waiting.add(new Write(new GroupBatch(group, batch), onDurable, onFailure));
            if (waiting.size() == 1) {
                handOver(isParallel);
            }
        }
    }

    /**
     * Starts the next write. Throws an error if there is no memory for another task. The group of this batch then
     * halts. The batch is removed, so that the writes of other groups do not wait for it.
     */
    private void handOver(boolean isParallel) {
        try {
            if (isParallel) {
                lane.defer(this::writeWaiting);
            } else {
                lane.execute(this::writeWaiting);
            }
        } catch (Throwable t) {
            waiting.clear();
            throw t;
        }
    }

    public Status.Latency latency() {
        return latency.latency();
    }

    /** Returns whether a write has failed, which fails all later ones too. Any thread. */
    public boolean hasFailed() {
        return failure != null;
    }

    public SpaceReserve space() {
        return space;
    }

    /** Returns whether the write in progress began before this time. */
    public boolean isWritingSince(long nanos) {
        return writingSinceNanos < nanos;
    }

    private void checkSpace() {
        space.onSpaceCheck(storage.hasSpace() && !isHolding, storage.stateDisk());
        if (space.state() == SpaceState.ENOUGH) {
            isCheckDue = false;
        } else if (!isCheckDue) {
            isCheckDue = true;
            synchronized (this) {
                lane.after(SPACE_CHECK_NANOS, this::checkSpaceAgain);
            }
        }
    }

    private void checkSpaceAgain() {
        isCheckDue = false;
        if (isHolding) {
            writeHeld();
        }
        checkSpace();
    }

    private void hold(List<Write> writes) {
        try {
            held.addAll(writes);
        } catch (Throwable t) {
            fail(writes, t);
        }
        isHolding = true;
        space.exhausted();
        checkSpace();
    }

    private void writeHeld() {
        try {
            List<GroupBatch> compactions = failure == null ? held.compactions(storage) : List.of();
            if (!compactions.isEmpty()) {
                storage.write(compactions);
            }
        } catch (Throwable t) {
            failure = t;
        }
        while (!held.isEmpty()) {
            List<Write> next = held.next();
            if (!writeTogether(next)) {
                return;
            }
            held.removeFirst(next.size());
        }
        writingSinceNanos = NOT_WRITING;
        isHolding = false;
    }

    private void writeWaiting() {
        List<Write> writes;
        synchronized (this) {
            writes = waiting;
            waiting = List.of();
        }
        try {
            writeInParts(writes);
        } catch (OutOfMemoryError e) {
            fail(writes, e);
        }
    }

    private void writeInParts(List<Write> writes) {
        int from = 0;
        while (from < writes.size()) {
            int to = endOfWrite(writes, from);
            if (isHolding || !writeTogether(writes.subList(from, to))) {
                hold(writes.subList(from, writes.size()));
                return;
            }
            from = to;
        }
    }

    /** Returns the end of the batches that are written together: the first one and others until the limit is reached. */
    private static int endOfWrite(List<Write> writes, int from) {
        long bytes = 0;
        int to = from;
        while (to < writes.size() && bytes < WRITE_BYTES_MAX) {
            bytes += writes.get(to).bytes();
            to++;
        }
        return to;
    }

    /** Returns false if the storage has no space. Otherwise the callbacks have run. */
    private boolean writeTogether(List<Write> writes) {
        try {
            write(writes);
        } catch (StorageFullException e) {
            if (!isHolding) {
                LOG.warn("writes wait for free space: {}", e.getMessage());
            }
            return false;
        } catch (Throwable t) {
            // It is unknown whether the storage has written the batches.
            fail(writes, t);
        }
        return true;
    }

    private void write(List<Write> writes) throws IOException {
        List<GroupBatch> batches = new ArrayList<>(writes.size());
        boolean synced = false;
        for (Write write : writes) {
            if (!write.batch().batch().isEmpty()) {
                batches.add(write.batch());
                synced |= write.batch().batch().mustBeDurable();
            }
        }
        if (failure != null || batches.isEmpty()) {
            writes.forEach(this::report);
        } else {
            write(batches, synced, writes);
        }
    }

    private void write(List<GroupBatch> batches, boolean synced, List<Write> writes) throws IOException {
        long start = host.nanoTime();
        writingSinceNanos = Math.min(writingSinceNanos, start);
        storage.write(batches);
        writingSinceNanos = NOT_WRITING;
        long bytes = 0;
        for (Write write : writes) {
            bytes += write.bytes();
        }
        if (space.state().refusesCommands() && !writes.stream().allMatch(Write::isOnlyExpiry)) {
            space.written(bytes);
        }
        space.measureAfter(bytes, storage.stateDisk());
        checkSpace();
        if (synced) {
            latency.recordNanos(host.nanoTime() - start);
        }
        writes.forEach(this::report);
    }

    /** Allocates nothing, so that the groups also halt if the heap is full. */
    private void fail(List<Write> writes, Throwable cause) {
        failure = cause;
        for (int i = 0; i < writes.size(); i++) {
            report(writes.get(i));
        }
    }

    /**
     * Calls the callback of a write. An exception in the callback of one group must not prevent the callbacks of other
     * groups.
     */
    private void report(Write write) {
        Throwable cause = failure;
        if (cause != null) {
            write.onFailure().accept(cause);
            return;
        }
        try {
            write.onDurable().run();
        } catch (Throwable t) {
            write.onFailure().accept(t);
        }
    }
}

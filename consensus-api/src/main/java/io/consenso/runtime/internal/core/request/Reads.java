// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.engine.InvariantViolation;
import io.consenso.internal.calls.BlockedCallbacks;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Admits the queries of this replica, and holds a place for each until it is answered or dropped. {@link ReadRequests}
 * gets the read indexes and fails late queries, and the {@code QueryRunner} answers the others.
 *
 * <p>Thread-safe. This class completes no future, so its lock is never held while code of the application runs.
 */
public final class Reads {
    /** A query that only waits. The state machine does not see it. Compared by identity. */
    public static final Bytes BARRIER = Bytes.ofUtf8("barrier");

    /** Stands for the query when a function reads a view for an administrator. Compared by identity. */
    public static final Bytes INSPECTION = Bytes.ofUtf8("inspection");

    private final int countMax;
    private final long overdueBytesMax;
    private final BlockedCallbacks blocked;

    /** The queries that hold a place. Written under the lock, and read without it. */
    private final AtomicInteger count = new AtomicInteger();

    /** If it is false, {@code arrived} and {@code unanswered} are empty, and the loop lane needs no lock to see that. */
    private volatile boolean isWatched;

    // Guarded by this.
    private final MemoryReservation memory;
    private final LocalRequests.Announcement announcement = new LocalRequests.Announcement();
    private Optional<ConsensusException.Halted> closed = Optional.empty();
    private int localCount;
    private long admitted;

    /** The queries that need a read index, until the loop lane takes them. */
    private final List<Read> arrived = new ArrayList<>();

    /** The queries whose deadlines are watched. An answered one stays until the next sweep. */
    private final List<Read> unanswered = new ArrayList<>();

    /** The first deadline in {@code unanswered}, if that is not empty. */
    private long firstDeadlineNanos;

    /** Remote queries that have failed at their deadline, but that a blocked apply lane still holds. */
    private final MemoryBudget.Account overdue;

    /** The same for renewals, which the other queries must not keep out. */
    private final MemoryBudget.Account overdueRenewals;

    Reads(int countMax, MemoryBudget budget, BlockedCallbacks blocked) {
        this.countMax = countMax;
        memory = new MemoryReservation(budget);
        overdue = budget.open(MemoryBudget.Use.CLIENT_REQUESTS);
        overdueRenewals = budget.open(MemoryBudget.Use.CLIENT_REQUESTS);
        overdueBytesMax = budget.bytesMax(MemoryBudget.Use.CLIENT_REQUESTS) / 4;
        this.blocked = blocked;
    }

    /**
     * Adds a query that needs a read index. Throws if there are too many.
     *
     * @param isBatch whether {@link #endBatch} follows, so that the loop lane need not be woken now
     */
    synchronized Wake add(Read read, boolean isBatch) {
        boolean isAlone = count() == 0;
        admit(read);
        Wake wake = announcement.add(arrived.isEmpty(), isAlone, isBatch);
        arrived.add(read);
        return wake;
    }

    /** Returns whether the loop lane must be woken for queries of a batch. */
    boolean endBatch() {
        if (!isWatched) {
            return false;
        }
        synchronized (this) {
            return announcement.endBatch(!arrived.isEmpty());
        }
    }

    /**
     * Adds a query that the apply lane answers without a read index. Throws if there are too many. Returns whether the
     * loop lane must be woken to check deadlines.
     */
    synchronized boolean addLocal(Read read) {
        boolean wasWatched = isWatched;
        boolean isEarlier = read.deadlineNanos - firstDeadlineNanos < 0;
        admit(read);
        return !wasWatched || isEarlier;
    }

    private void admit(Read read) {
        if (closed.isPresent()) {
            throw closed.get();
        }
        if (!read.isRemote()) {
            if (localCount >= countMax) {
                throw new ConsensusException.Overloaded(localCount + " queries are unanswered on this replica");
            } else if (!memory.tryTake(read.cost())) {
                throw MemoryReservation.refusal();
            }
            localCount++;
        } else if (overdueOf(read).heldBytes() > overdueBytesMax) {
            throw new ConsensusException.Overloaded("the state machine does not reach the queries of clients");
        }
        count.lazySet(count() + 1);
        read.isSampled = SampledLatency.isSampled(++admitted);
        noteDeadline(read, unanswered.isEmpty());
        unanswered.add(read);
        if (!isWatched) {
            isWatched = true;
        }
    }

    private MemoryBudget.Account overdueOf(Read read) {
        return read.renewsLease() ? overdueRenewals : overdue;
    }

    private void noteDeadline(Read read, boolean isFirst) {
        if (isFirst || read.deadlineNanos - firstDeadlineNanos < 0) {
            firstDeadlineNanos = read.deadlineNanos;
        }
    }

    /** Frees the place of a query that is answered or dropped. Calling it again has no effect. */
    public synchronized void leave(Read read) {
        if (!read.hasLeft) {
            read.hasLeft = true;
            InvariantViolation.check(count() > 0, "a query leaves that was not admitted");
            count.lazySet(count() - 1);
            if (!read.isRemote()) {
                localCount--;
                memory.giveBack(read.cost());
            } else if (read.isOverdue) {
                overdueOf(read).release(read.cost());
            }
        }
    }

    /** Takes no lock. */
    public int count() {
        return count.get();
    }

    /** Returns whether no query is left. If so, the next local one wakes the loop lane. */
    boolean isIdle() {
        if (isWatched) {
            synchronized (this) {
                // A sweep may remove a query from the unanswered ones before a run has taken it.
                if (unanswered.isEmpty() && arrived.isEmpty()) {
                    isWatched = false;
                }
            }
        }
        return !isWatched;
    }

    boolean isWatched() {
        return isWatched;
    }

    /** Returns when the next query expires, or {@link Long#MAX_VALUE}. */
    synchronized long firstDeadline() {
        return unanswered.isEmpty() ? Long.MAX_VALUE : firstDeadlineNanos;
    }

    /** Returns whether there are queries that the loop lane has not taken. */
    synchronized boolean hasArrived() {
        return !arrived.isEmpty();
    }

    /** Moves the queries that need a read index into the list. */
    synchronized void takeArrived(List<Read> into) {
        into.addAll(arrived);
        arrived.clear();
    }

    /** Records how many queries have got a read index together. Takes no lock. */
    void noteGranted(int queries) {
        announcement.answered(queries);
    }

    /** Adds the late queries to the list. Returns whether a cancelled one still has its place. */
    synchronized boolean sweep(long nowNanos, List<Read> late) {
        boolean hasCancelled = dropDone(nowNanos);
        for (Read read : unanswered) {
            if (read.isLate(nowNanos)) {
                keepCounting(read);
                late.add(read);
            }
        }
        return hasCancelled;
    }

    /** Stops watching the queries that need no deadline any more. Returns whether a cancelled one still has its place. */
    private boolean dropDone(long nowNanos) {
        boolean hasCancelled = false;
        int kept = 0;
        for (int i = 0; i < unanswered.size(); i++) {
            Read read = unanswered.get(i);
            boolean isDone = read.future().isDone();
            hasCancelled |= isDone && !read.hasLeft;
            if (!isDone || (!read.hasLeft && !read.isLate(nowNanos))) {
                noteDeadline(read, kept == 0);
                unanswered.set(kept++, read);
            } else if (read.completer != null) {
                blocked.suspect(() -> read.completer);
            }
        }
        unanswered.subList(kept, unanswered.size()).clear();
        return hasCancelled;
    }

    /** {@code ClientServer} stops counting a query when it has failed. */
    private void keepCounting(Read read) {
        if (read.isRemote() && !read.hasLeft && !read.isOverdue) {
            read.isOverdue = true;
            overdueOf(read).acquire(read.cost());
        }
    }

    /** Refuses further queries. Returns those without an answer. */
    synchronized List<Read> close(ConsensusException.Halted reason) {
        closed = closed.or(() -> Optional.of(reason));
        List<Read> all = List.copyOf(unanswered);
        unanswered.clear();
        memory.close();
        overdue.close();
        overdueRenewals.close();
        arrived.forEach(this::leave);
        arrived.clear();
        return all;
    }
}

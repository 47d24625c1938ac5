// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.runtime.internal.core.request.LocalRequests.Wake;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The queries that have no reply yet. Limits them, and watches their deadlines. Linearizable queries need a read index,
 * which {@link ReadRequests} gets from the engine.
 *
 * <p>Any thread adds queries, the apply lane answers them, and the loop lane does the rest. A query fails when its
 * deadline passes, wherever it waits.
 *
 * <p>At its deadline, a query fails with {@code NotLeader} if it has no read index yet, and with {@code Overloaded} if
 * the state machine has not reached it. Queries with {@code LOCAL} need no read index, and go directly to the apply
 * lane.
 */
public final class Reads {
    /** A query that only waits. The state machine does not see it. Compared by identity. */
    public static final Bytes BARRIER = Bytes.ofUtf8("barrier");

    /** Stands for the query when a function reads a view for an administrator. Compared by identity. */
    public static final Bytes INSPECTION = Bytes.ofUtf8("inspection");

    private final int countMax;
    private final Callbacks callbacks;

    /** Written under the lock, and read without it. */
    private final AtomicInteger count = new AtomicInteger();

    // Guarded by this.
    private final MemoryReservation memory;
    private int localCount;
    private long admitted;

    /** The first deadline of the unanswered queries, if there are any. */
    private long firstDeadlineNanos;

    /** Remote queries that have failed at their deadline, but that a blocked apply lane still holds. */
    private final MemoryBudget.Account overdue;

    /** The same for renewals, which the other queries must not keep out. */
    private final MemoryBudget.Account overdueRenewals;

    private final long overdueBytesMax;
    private volatile boolean isWatched;
    private List<Read> arrived = new ArrayList<>();
    private final LocalRequests.Announcement announcement = new LocalRequests.Announcement();
    private final List<Read> unanswered = new ArrayList<>();
    private Optional<ConsensusException.Halted> closed = Optional.empty();

    // Written by each QueryShedder.
    private volatile long backlogUntilNanos = Long.MIN_VALUE;
    private volatile long shedsUntilNanos = Long.MIN_VALUE;
    private volatile double shedRate;

    // Loop lane only.
    private final ReadRequests requests = new ReadRequests();
    private long sweepAtNanos = Long.MIN_VALUE;

    Reads(int countMax, MemoryBudget budget, Callbacks callbacks) {
        this.countMax = countMax;
        memory = new MemoryReservation(budget);
        overdue = budget.open(MemoryBudget.Use.CLIENT_REQUESTS);
        overdueRenewals = budget.open(MemoryBudget.Use.CLIENT_REQUESTS);
        overdueBytesMax = budget.bytesMax(MemoryBudget.Use.CLIENT_REQUESTS) / 4;
        this.callbacks = callbacks;
    }

    /** Returns the index at which a query may be answered, or empty if the query needs a new read index. */
    public OptionalLong knownIndex(ReadMode mode, long nowNanos) {
        return requests.knownIndex(mode, nowNanos);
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
            count.lazySet(count() - 1);
            if (!read.isRemote()) {
                localCount--;
                memory.giveBack(read.cost());
            } else if (read.isOverdue) {
                overdueOf(read).release(read.cost());
            }
        }
    }

    void noteBacklog(long untilNanos) {
        backlogUntilNanos = untilNanos;
    }

    /** Returns whether queries spend over a quarter of their timeout in a queue. Any thread. */
    public boolean hasBacklog(long nowNanos) {
        return nowNanos < backlogUntilNanos;
    }

    void noteShed(double runsPerSecond, long untilNanos) {
        shedRate = runsPerSecond;
        shedsUntilNanos = untilNanos;
    }

    /** Returns how many queries complete per second while others are shed, or else 0. Any thread. */
    public double shedRate(long nowNanos) {
        return nowNanos < shedsUntilNanos ? shedRate : 0;
    }

    /** Takes no lock. */
    public int count() {
        return count.get();
    }

    /** Returns whether no query needs the loop lane. Loop lane. */
    boolean isIdle() {
        if (isWatched) {
            synchronized (this) {
                // A sweep may remove a query from the unanswered ones before a run has taken it.
                if (unanswered.isEmpty() && arrived.isEmpty() && requests.isEmpty()) {
                    isWatched = false;
                }
            }
        }
        return !isWatched;
    }

    /** Returns when the next query expires or needs a request for its read index, or {@link Long#MAX_VALUE}. */
    synchronized long dueAt() {
        if (requests.mustAsk()) {
            return requests.askedAtNanos();
        }
        return unanswered.isEmpty() ? Long.MAX_VALUE : firstDeadlineNanos;
    }

    /** Returns whether there are queries that the loop lane has not taken. */
    synchronized boolean hasArrived() {
        return !arrived.isEmpty();
    }

    /** Takes the new queries. The caller reads the clock afterwards, and passes that time to {@link #ask}. */
    public void take() {
        if (isWatched) {
            synchronized (this) {
                requests.add(arrived);
                arrived.clear();
            }
        }
    }

    /**
     * Requests a read index from the engine if queries are waiting for one.
     *
     * @param hasSpace whether the engine may write to the log to renew its lease
     */
    public void ask(Engine<?> engine, boolean hasSpace, long nowNanos) {
        if (isWatched) {
            requests.ask(engine, hasSpace, nowNanos);
        }
    }

    /** Returns the queries that may be answered at the granted index. */
    public List<Read> granted(Progress.ReadGrant grant, long nowNanos) {
        List<Read> granted = requests.granted(grant);
        if (!granted.isEmpty()) {
            announcement.answered(granted.size());
            granted.forEach(read -> read.grantedNanos = nowNanos);
        }
        return granted;
    }

    /** Handles a refused request for a read index. */
    public void refused(long readId, long nowNanos) {
        requests.refused(readId, nowNanos);
    }

    /**
     * Fails queries whose deadline has passed, and drops cancelled ones. Returns whether any of them are on the apply
     * lane.
     */
    public boolean expire(long nowNanos, Optional<PeerId> leader) {
        if (nowNanos < sweepAtNanos) {
            return false;
        }
        sweepAtNanos = nowNanos + LocalRequests.PRECISION_NANOS;
        if (!isWatched) {
            return false;
        }
        expireWithoutIndex(nowNanos, leader);
        List<Read> late;
        boolean hasCancelled;
        synchronized (this) {
            hasCancelled = dropDone(nowNanos);
            late = late(unanswered, nowNanos);
            late.forEach(this::keepCounting);
        }
        if (late.isEmpty()) {
            return hasCancelled;
        }
        String reason = "the state machine did not reach the query before its deadline, or did not finish it";
        fail(late, new ConsensusException.Overloaded(reason));
        return true;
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
                callbacks.blocked().suspect(() -> read.completer);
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

    private static List<Read> late(List<Read> reads, long nowNanos) {
        return reads.isEmpty()
                ? List.of()
                : reads.stream().filter(read -> read.isLate(nowNanos)).toList();
    }

    private void expireWithoutIndex(long nowNanos, Optional<PeerId> leader) {
        List<Read> over = requests.remove(read -> read.isOver(nowNanos));
        over.forEach(this::leave);
        List<Read> late = late(over, nowNanos);
        if (!late.isEmpty()) {
            fail(late, new ConsensusException.NotLeader("no leader confirmed the query before its deadline", leader));
        }
    }

    /** Fails all queries and rejects new ones. */
    public void close(ConsensusException.Halted reason) {
        List<Read> all;
        synchronized (this) {
            if (closed.isEmpty()) {
                closed = Optional.of(reason);
            }
            all = List.copyOf(unanswered);
            unanswered.clear();
            memory.close();
            overdue.close();
            overdueRenewals.close();
            arrived.forEach(this::leave);
            arrived.clear();
        }
        requests.remove(read -> true).forEach(this::leave);
        fail(all, reason);
    }

    private void fail(List<Read> reads, ConsensusException failure) {
        reads.forEach(read -> callbacks.fail(read.future(), failure));
    }
}

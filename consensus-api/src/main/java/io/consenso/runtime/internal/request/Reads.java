// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.RequestFuture;
import io.consenso.StateView;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.internal.query.RunningQuery;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.request.LocalRequests.Wake;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The queries that have no reply yet. Linearizable queries need a read index from the engine. All waiting queries share
 * one request, and the reply to a request also covers all earlier queries. A repeated request therefore does not
 * invalidate earlier ones, however slow the network is.
 *
 * <p>Any thread adds queries, the apply lane answers them, and the loop lane does the rest. A query fails when its
 * deadline passes, wherever it waits.
 *
 * <p>After 500 ms without an answer, the replica sends another request with a new id. It accepts an answer to any of
 * the ids, because a link can be slower than that. After a refusal, it waits 20 ms.
 *
 * <p>At its deadline, a query fails with {@code NotLeader} if it has no read index yet, and with {@code Overloaded} if
 * the state machine has not reached it. Queries with {@code LOCAL} need no read index, and go directly to the apply
 * lane.
 */
public final class Reads {
    /** A query that only waits. The state machine does not see it. Compared by identity. */
    public static final Bytes BARRIER = Bytes.ofUtf8("barrier");

    /** The future with one callback, and the other objects of a query. */
    private static final int QUERY_COST_BYTES = 192;

    private static final CompletableFuture<Bytes> DONE = CompletableFuture.completedFuture(Bytes.EMPTY);

    private static final int BATCHES_MAX = 4;
    private static final long GATHER_NANOS = Duration.ofMillis(50).toNanos();
    private static final long ASK_AGAIN_NANOS = Duration.ofMillis(500).toNanos();
    private static final long REFUSED_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private final int countMax;
    private final Callbacks callbacks;

    /** Written under the lock, and read without it. */
    private final AtomicInteger count = new AtomicInteger();

    // Guarded by this.
    private final Prepaid memory;
    private int localCount;
    private long admitted;

    /** The first deadline of the unanswered queries, if there are any. */
    private long firstDeadlineNanos;

    /** Remote queries that have failed at their deadline, but that a blocked apply lane still holds. */
    private final MemoryBudget.Account overdue;

    private final long overdueBytesMax;
    private volatile boolean isWatched;
    private List<Read> arrived = new ArrayList<>();
    private final LocalRequests.Announcement announcement = new LocalRequests.Announcement();
    private final List<Read> unanswered = new ArrayList<>();
    private Optional<ConsensusException.Halted> closed = Optional.empty();

    // Loop lane only.
    private List<Read> waiting = new ArrayList<>();
    private final ArrayDeque<Batch> asked = new ArrayDeque<>();
    private long nextId = 1;
    private long askedAtNanos;
    private boolean isRefused;
    private long pausedUntilNanos = Long.MIN_VALUE;

    /** The last read index. Written by the loop lane, read by any thread. */
    private volatile Optional<Granted> newest = Optional.empty();

    private long sweepAtNanos = Long.MIN_VALUE;

    /** A query and the future for its reply. */
    public static final class Read {
        private final Bytes query;
        private @Nullable Function<StateView, Bytes> function;
        private @Nullable Runnable atBarrier;
        private final boolean trustsLease;
        private final @Nullable Runnable remoteCheck;
        private final long deadlineNanos;

        /** Replaced by {@link #DONE} after it is done. Not volatile: a thread may see either, and fences are dear. */
        private CompletableFuture<Bytes> future;

        /** The thread that runs the callbacks of the future now. Not volatile, because it is only logged. */
        private @Nullable Thread completer;

        /** Guarded by the {@link Reads}. */
        private boolean hasLeft;

        private boolean isOverdue;
        private long beganNanos;
        private boolean hasOwnDeadline;
        private boolean hasOwnIndex;
        private boolean isSampled;

        /**
         * @param remoteCheck throws if the query should not run any more. A query that has one is limited by {@link
         *     ClientServer}, and takes no place of a local query
         */
        public Read(
                Bytes query,
                boolean trustsLease,
                @Nullable Runnable remoteCheck,
                CompletableFuture<Bytes> future,
                long deadlineNanos) {
            this.query = query;
            this.trustsLease = trustsLease;
            this.remoteCheck = remoteCheck;
            this.future = future;
            this.deadlineNanos = deadlineNanos;
        }

        public CompletableFuture<Bytes> future() {
            return future;
        }

        /** Completes the future, and forgets it: a query stays in memory until the next sweep, but its answer must not. */
        public void complete(Bytes reply) {
            completer = Thread.currentThread();
            future.complete(reply);
            completer = null;
            future = DONE;
        }

        /** Does the same as {@link #complete} with a failure. */
        public void fail(Throwable thrown) {
            completer = Thread.currentThread();
            future.completeExceptionally(thrown);
            completer = null;
            future = DONE;
        }

        /** Returns the answer of the state machine. Apply lane. */
        public Bytes runOn(ReplicatedState machine) {
            if (remoteCheck != null) {
                remoteCheck.run();
            }
            if (atBarrier != null) {
                atBarrier.run();
            }
            return isBarrier() ? Bytes.EMPTY : machine.query(query);
        }

        /** Lets a barrier run a task on the apply lane. Call it before the barrier is submitted. */
        public void runAtBarrier(@Nullable Runnable task) {
            atBarrier = task;
        }

        /** Lets a function read the view, in place of the query. Call it before the query is submitted. */
        public void readWith(@Nullable Function<StateView, Bytes> reader) {
            function = reader;
        }

        /** Notes when the query has arrived, and in which mode. Call it before it is submitted. */
        public void began(long nowNanos, ReadMode mode) {
            beganNanos = nowNanos;
            hasOwnDeadline = mode.timeout().isPresent();
            hasOwnIndex = mode.indexMin() > 0;
        }

        /** Records the latency of some of the queries. */
        public void measure(SampledLatency latency, Host host) {
            if (isSampled && !isBarrier()) {
                latency.record(host.nanoTime() - beganNanos);
            }
        }

        /** Returns the answer of a view. */
        public Bytes runOn(StateView view) {
            if (remoteCheck != null) {
                remoteCheck.run();
            }
            Function<StateView, Bytes> reader = function;
            if (reader == null) {
                return RunningQuery.run(future, () -> view.query(query));
            }
            // A function may have effects, such as an export. Only a deadline that it has asked for ends it.
            return hasOwnDeadline ? RunningQuery.run(future, () -> reader.apply(view)) : reader.apply(view);
        }

        /** Returns whether its future can have callbacks of the application. */
        public boolean isOfApplication() {
            return !isRemote() && !RequestFuture.isOfLibrary(future);
        }

        /** Returns whether it looks like the query for events that a remote holder needs to renew its lease. */
        public boolean mayRenewLease() {
            return isRemote() && hasOwnIndex;
        }

        private boolean isRemote() {
            return remoteCheck != null;
        }

        private long cost() {
            return (long) query.length() + QUERY_COST_BYTES;
        }

        @SuppressWarnings("ReferenceEquality") // an application may send the same bytes
        public boolean isBarrier() {
            return query == BARRIER;
        }

        public boolean isLate(long nowNanos) {
            return deadlineNanos - nowNanos <= 0;
        }
    }

    /** The queries that were first requested with this id. */
    private record Batch(long id, long askedAtNanos, List<Read> reads) {
        boolean trustsLease() {
            for (Read read : reads) {
                if (!read.trustsLease) {
                    return false;
                }
            }
            return true;
        }
    }

    /** The state at this index contains every command whose future had completed before the given time. */
    private record Granted(long index, long askedAtNanos) {}

    Reads(int countMax, MemoryBudget budget, Callbacks callbacks) {
        this.countMax = countMax;
        memory = new Prepaid(budget);
        overdue = budget.open(MemoryBudget.Use.CLIENT_REQUESTS);
        overdueBytesMax = budget.bytesMax(MemoryBudget.Use.CLIENT_REQUESTS) / 4;
        this.callbacks = callbacks;
    }

    /** Returns the index at which a query may be answered, or empty if the query needs a new read index. */
    public OptionalLong knownIndex(ReadMode mode, long nowNanos) {
        if (mode.ageMax().isEmpty()) {
            return OptionalLong.of(mode.indexMin());
        }
        Optional<Granted> last = newest;
        if (last.isEmpty()) {
            return OptionalLong.empty();
        }
        Duration age = Duration.ofNanos(nowNanos - last.get().askedAtNanos());
        // A command that completed in the same nanosecond may be missing, so an equal age is not sufficient.
        return age.compareTo(mode.ageMax().get()) < 0
                ? OptionalLong.of(last.get().index())
                : OptionalLong.empty();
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
                throw Prepaid.refusal();
            }
            localCount++;
        } else if (overdue.heldBytes() > overdueBytesMax) {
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
                overdue.release(read.cost());
            }
        }
    }

    /** Takes no lock. */
    int count() {
        return count.get();
    }

    /** Returns whether no query needs the loop lane. Loop lane. */
    boolean isIdle() {
        if (isWatched) {
            synchronized (this) {
                // A sweep may remove a query from the unanswered ones before a run has taken it.
                if (unanswered.isEmpty() && arrived.isEmpty() && waiting.isEmpty() && asked.isEmpty()) {
                    isWatched = false;
                }
            }
        }
        return !isWatched;
    }

    /** Returns when the next query expires or needs a request for its read index, or {@link Long#MAX_VALUE}. */
    synchronized long dueAt() {
        if (isRefused || !waiting.isEmpty()) {
            return askedAtNanos;
        }
        return unanswered.isEmpty() ? Long.MAX_VALUE : firstDeadlineNanos;
    }

    /** Takes the new queries. The caller reads the clock afterwards, and passes that time to {@link #ask}. */
    public void take() {
        if (isWatched) {
            synchronized (this) {
                waiting.addAll(arrived);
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
        if (!isWatched || nowNanos < pausedUntilNanos || !isDue(nowNanos - askedAtNanos)) {
            return;
        }
        if (!waiting.isEmpty()) {
            asked.add(new Batch(nextId, nowNanos, waiting));
            waiting = new ArrayList<>();
        }
        isRefused = false;
        askedAtNanos = nowNanos;
        // The grant also covers the earlier requests.
        if (hasSpace && trustsLease()) {
            engine.readByLease(nextId++);
        } else {
            engine.read(nextId++);
        }
    }

    private boolean trustsLease() {
        for (Batch batch : asked) {
            if (!batch.trustsLease()) {
                return false;
            }
        }
        return true;
    }

    private boolean isDue(long sinceAskedNanos) {
        if (waiting.isEmpty()) {
            return !asked.isEmpty() && (isRefused || sinceAskedNanos >= ASK_AGAIN_NANOS);
        }
        return asked.size() < BATCHES_MAX || sinceAskedNanos >= GATHER_NANOS;
    }

    /** Returns the queries that may be answered at the granted index. */
    public List<Read> granted(Progress.ReadGrant grant) {
        List<Read> granted = new ArrayList<>();
        while (!asked.isEmpty() && asked.element().id() <= grant.readId()) {
            Batch batch = asked.remove();
            granted.addAll(batch.reads());
            if (!batch.trustsLease()) {
                newest = Optional.of(new Granted(grant.atIndex(), batch.askedAtNanos()));
            }
        }
        if (!granted.isEmpty()) {
            announcement.answered(granted.size());
        }
        return granted;
    }

    /** Handles a refused request. Requests a read index again after a pause, unless a newer request is in progress. */
    public void refused(long readId, long nowNanos) {
        if (readId == nextId - 1) {
            isRefused = true;
            pausedUntilNanos = nowNanos + REFUSED_PAUSE_NANOS;
        }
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
        expire(waiting, nowNanos, leader);
        asked.forEach(batch -> expire(batch.reads(), nowNanos, leader));
        asked.removeIf(batch -> batch.reads().isEmpty());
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
            boolean isDone = read.future.isDone();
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

    /** {@link ClientServer} stops counting a query when it has failed. */
    private void keepCounting(Read read) {
        if (read.isRemote() && !read.hasLeft && !read.isOverdue) {
            read.isOverdue = true;
            overdue.acquire(read.cost());
        }
    }

    private static List<Read> late(List<Read> reads, long nowNanos) {
        return reads.isEmpty()
                ? List.of()
                : reads.stream().filter(read -> read.isLate(nowNanos)).toList();
    }

    private void expire(List<Read> reads, long nowNanos, Optional<PeerId> leader) {
        List<Read> late = late(reads, nowNanos);
        reads.removeIf(read -> {
            boolean isOver = read.isLate(nowNanos) || read.future.isDone();
            if (isOver) {
                leave(read);
            }
            return isOver;
        });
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
            arrived.forEach(this::leave);
            arrived.clear();
        }
        waiting.forEach(this::leave);
        waiting.clear();
        asked.forEach(batch -> batch.reads().forEach(this::leave));
        asked.clear();
        fail(all, reason);
    }

    private void fail(List<Read> reads, ConsensusException failure) {
        reads.forEach(read -> callbacks.fail(read.future(), failure));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.StateView;
import io.consenso.internal.calls.Origin;
import io.consenso.internal.metrics.SampledLatency;
import io.consenso.internal.query.QueryBudget;
import io.consenso.internal.query.RunningQuery;
import io.consenso.internal.race.Racy;
import io.consenso.spi.Host;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A query and the future for its reply. */
public final class Read {
    /** The future with one callback, and the other objects of a query. */
    private static final int QUERY_COST_BYTES = 192;

    private static final CompletableFuture<Bytes> DONE = CompletableFuture.completedFuture(Bytes.EMPTY);

    private final Bytes query;
    private @Nullable Function<StateView, Bytes> function;
    private @Nullable Runnable atBarrier;
    final boolean trustsLease;
    private final @Nullable Remote remote;
    final Origin origin;
    final long deadlineNanos;
    private final QueryBudget budget;

    /** Replaced by {@link #DONE} after it is done. */
    @Racy("a thread that still sees the first future finds it done, too")
    private CompletableFuture<Bytes> future;

    /** The thread that runs the callbacks of the future now. */
    @Racy("it is only logged")
    @Nullable
    Thread completer;

    // Written under the lock of the Reads.
    boolean hasLeft;
    boolean isOverdue;
    boolean isSampled;

    /** Set if the query is shed. It then throws this in place of running. */
    ConsensusException.@Nullable Overloaded refusal;

    /** Whether the state machine or a view has got the query. */
    volatile boolean hasBegun;

    long beganNanos;
    long grantedNanos = Long.MIN_VALUE;
    private boolean hasOwnDeadline;

    /**
     * What is special about the query of a remote client. The server for clients limits such queries, so they take no place
     * of a local one.
     *
     * @param check throws if the query should not run any more
     * @param waitNanos how long the client still waits, or 0 if it has not said so
     */
    public record Remote(Runnable check, boolean renewsLease, long waitNanos) {}

    /** Ends a shed query that its remote client must not repeat. */
    public static final class Shed extends RuntimeException {
        private static final long serialVersionUID = 1;

        private Shed(ConsensusException.Overloaded cause) {
            super(cause.getMessage(), null, false, false);
        }
    }

    /** @param remote null for a query of this process */
    public Read(
            Bytes query,
            boolean trustsLease,
            @Nullable Remote remote,
            CompletableFuture<Bytes> future,
            Origin origin,
            long deadlineNanos,
            QueryBudget budget) {
        this.query = query;
        this.trustsLease = trustsLease;
        this.remote = remote;
        this.future = future;
        this.origin = origin;
        this.deadlineNanos = deadlineNanos;
        this.budget = budget;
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
        begin();
        if (atBarrier != null) {
            atBarrier.run();
        }
        return isBarrier() ? Bytes.EMPTY : RunningQuery.run(null, budget, () -> machine.query(query));
    }

    private void begin() {
        if (refusal != null) {
            // A client that may wait longer than this replica can still succeed with a repetition.
            boolean isFinal = remote != null && (hasOwnDeadline || remote.waitNanos() == timeoutNanos());
            throw isFinal ? new Shed(refusal) : refusal;
        } else if (remote != null) {
            remote.check().run();
        }
        hasBegun = true;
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
    }

    /** Records the latency of some of the queries. */
    public void measure(SampledLatency latency, Host host) {
        if (isSampled && !isBarrier()) {
            latency.record(host.nanoTime() - beganNanos);
        }
    }

    /** Returns the answer of a view. */
    public Bytes runOn(StateView view) {
        begin();
        Function<StateView, Bytes> reader = function;
        if (reader == null) {
            return RunningQuery.run(future, budget, () -> view.query(query));
        }
        // A function may have effects, such as an export. Only a deadline that it has asked for ends it.
        return RunningQuery.run(hasOwnDeadline ? future : null, budget, () -> reader.apply(view));
    }

    /** Returns whether its future can have callbacks of the application. */
    public boolean isOfApplication() {
        return !isRemote() && origin.mayBlock();
    }

    /** Returns whether a remote client has said that its lease depends on the answer. */
    public boolean renewsLease() {
        return remote != null && remote.renewsLease();
    }

    /** Returns whether it passes other queries, and is never shed: a renewal, a barrier or an inspection. */
    @SuppressWarnings("ReferenceEquality") // an application may send the same bytes
    public boolean isUrgent() {
        return renewsLease() || isBarrier() || query == Reads.INSPECTION;
    }

    public long leftNanos(long nowNanos) {
        return deadlineNanos - nowNanos;
    }

    long timeoutNanos() {
        return deadlineNanos - beganNanos;
    }

    boolean isRemote() {
        return remote != null;
    }

    long cost() {
        return (long) query.length() + QUERY_COST_BYTES;
    }

    @SuppressWarnings("ReferenceEquality") // an application may send the same bytes
    public boolean isBarrier() {
        return query == Reads.BARRIER;
    }

    boolean isLate(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }

    /** Returns whether it needs no answer any more. */
    public boolean isOver(long nowNanos) {
        return isLate(nowNanos) || future.isDone();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.ReplicatedState;
import io.consenso.UserData;
import io.consenso.runtime.internal.core.request.CallbackTurns;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.core.request.Reads;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.io.IOError;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers queries when the state machine has applied the entries that they must see. Queries on a view
 * then run on other lanes. Apply lane only.
 */
final class QueryRunner {
    private final ReplicatedState machine;
    private final Optional<DiskState> disk;

    /** Null if the state machine has none. */
    private final @Nullable Views views;

    private final ParallelQueries parallel;
    private final LocalRequests requests;
    private final Reads reads;
    private final Host host;
    private final Callbacks callbacks;
    private final BooleanSupplier isEnding;
    private final Consumer<Throwable> fault;
    private final Runnable sliceEnded;
    private final Runnable progress;
    private final PriorityQueue<Granted> granted = new PriorityQueue<>();
    private final QuerySlices slices;
    private final BiConsumer<Read, Bytes> completing = this::complete;
    private final BiConsumer<Read, Throwable> failing = this::fail;
    private long grants;

    /** The number keeps queries with the same index in their order, which the priority queue alone would not. */
    private record Granted(long atIndex, long number, List<Read> queries) implements Comparable<Granted> {
        @Override
        public int compareTo(Granted other) {
            return atIndex == other.atIndex ? Long.compare(number, other.number) : Long.compare(atIndex, other.atIndex);
        }
    }

    /**
     * @param isEnding whether the state machine must not be called any more
     * @param fault halts the replica, on any thread
     * @param sliceEnded calls {@link #beginSlice} and {@link #serveUpTo} after the work that waits for the lane
     * @param progress notes that the lane does not hang
     */
    QueryRunner(
            ReplicaContext context,
            ReplicatedState machine,
            Optional<Views> views,
            LocalRequests requests,
            BooleanSupplier isEnding,
            Consumer<Throwable> fault,
            Runnable sliceEnded,
            Runnable progress) {
        this.machine = machine;
        disk = machine.feature(DiskState.class);
        this.views = views.orElse(null);
        parallel = new ParallelQueries(context, requests);
        slices = new QuerySlices(requests);
        this.requests = requests;
        reads = requests.reads();
        host = context.node().host();
        callbacks = context.callbacks();
        this.isEnding = isEnding;
        this.fault = fault;
        this.sliceEnded = sliceEnded;
        this.progress = progress;
    }

    void add(long atIndex, List<Read> queries) {
        granted.add(new Granted(atIndex, grants++, queries));
    }

    /**
     * Answers the queries that wait for this index or a lower one. Stops at the end of
     * one of the {@link QuerySlices}. Call {@link #deliver} afterwards.
     */
    void serveUpTo(long appliedIndex) {
        while (!granted.isEmpty() && granted.peek().atIndex() <= appliedIndex) {
            slices.add(granted.remove().queries());
        }
        if (slices.hasNext()) {
            requests.batch(() -> answerSlice(appliedIndex));
        }
    }

    /** The waits for turns of the callbacks do not count, because they have a limit of their own. */
    private void answerSlice(long appliedIndex) {
        CallbackTurns turns = requests.turns();
        long now = host.nanoTime();
        while (slices.hasNext()) {
            if (turns != null) {
                turns.runIfDue();
                now = host.nanoTime();
            }
            long start = now;
            Read read = slices.next(start);
            answer(read, appliedIndex, start);
            now = host.nanoTime();
            if (slices.spend(read, start, now)) {
                sliceEnded.run();
            } else if (slices.isExtended()) {
                progress.run();
            }
        }
    }

    void beginSlice() {
        slices.beginSlice(host.nanoTime());
    }

    /** Completes the futures whose answers wait for a turn of the callbacks. */
    void deliver() {
        CallbackTurns turns = requests.turns();
        if (turns != null) {
            turns.run();
        }
    }

    private void answer(Read read, long appliedIndex, long startNanos) {
        if (isEnding.getAsBoolean()) {
            refuse(read);
        } else if (read.future().isDone()) {
            reads.leave(read);
        } else if (views == null || read.isBarrier()) {
            answerFromState(read, startNanos);
        } else {
            answerFromView(views, read, appliedIndex);
        }
    }

    private void answerFromState(Read read, long startNanos) {
        reads.leave(read);
        Bytes reply;
        try {
            try {
                reply = read.runOn(machine);
            } finally {
                requests.times().ran(read, startNanos);
            }
        } catch (Throwable t) {
            endOnApplyLane(read, t, 0, failing);
            return;
        }
        endOnApplyLane(read, reply, lengthOf(reply), completing);
    }

    private void answerFromView(Views all, Read read, long appliedIndex) {
        try {
            parallel.submit(new ViewQuery(read, all.acquire(appliedIndex)));
        } catch (Throwable t) {
            reads.leave(read);
            endOnApplyLane(read, t, 0, failing);
        }
    }

    /**
     * Ends a query. If the replica renews leases, keeps callbacks off the calling lane, because the holders need it. Otherwise
     * allocates nothing.
     */
    private <T> void endOnApplyLane(Read read, T outcome, int bytes, BiConsumer<Read, T> ending) {
        CallbackTurns turns = requests.turns();
        if (turns != null && read.isOfApplication()) {
            turns.addAnswer(read, bytes, () -> ending.accept(read, outcome));
        } else {
            ending.accept(read, outcome);
        }
    }

    /** Does the same for the query of a view. Returns whether the lane has waited for callbacks. */
    private <T> boolean endOnQueryLane(Read read, T outcome, int bytes, BiConsumer<Read, T> ending) {
        CallbackTurns turns = requests.turns();
        if (turns != null && read.isOfApplication()) {
            return turns.passAnswer(read, bytes, () -> ending.accept(read, outcome));
        }
        ending.accept(read, outcome);
        return false;
    }

    /** A state machine may return null by mistake. */
    private static int lengthOf(@Nullable Bytes reply) {
        return reply == null ? 0 : reply.length();
    }

    private void complete(Read read, Bytes reply) {
        if (!haltsForDisk(read)) {
            read.measure(requests.counts().queries(), host);
            Surroundings.isolate(Read::complete, read, reply);
        }
    }

    /** A query changes nothing, so the state is valid whatever it has thrown. */
    private void fail(Read read, Throwable thrown) {
        if (!haltsForDisk(read)) {
            Surroundings.isolate(() -> read.fail(thrown));
        }
    }

    /** Returns whether the state has seen an error of its disk. If so, halts the replica and fails the query. */
    private boolean haltsForDisk(Read read) {
        Optional<IOException> error = disk.flatMap(DiskState::diskError);
        if (error.isEmpty()) {
            return false;
        }
        IOError cause = new IOError(error.get());
        fault.accept(cause);
        callbacks.fail(
                read.future(),
                new ConsensusException.Halted(
                        "the disk of this replica has failed: " + UserData.describe(cause), UserData.hide(cause)));
        return true;
    }

    /** A query that runs beside the apply lane. */
    private final class ViewQuery implements ParallelQueries.Query {
        private final Read read;
        private final Views.Shared view;

        ViewQuery(Read read, Views.Shared view) {
            this.read = read;
            this.view = view;
        }

        @Override
        public Read read() {
            return read;
        }

        @Override
        public boolean run() {
            long startNanos = host.nanoTime();
            reads.leave(read);
            Bytes reply;
            try {
                // The view is released first, because a callback may close the replica.
                try {
                    reply = read.future().isDone() ? Bytes.EMPTY : view.call(read::runOn);
                } finally {
                    view.release();
                    requests.times().ran(read, startNanos);
                }
            } catch (Throwable t) {
                return endOnQueryLane(read, t, 0, failing);
            }
            return endOnQueryLane(read, reply, lengthOf(reply), completing);
        }

        @Override
        public void drop() {
            view.release();
            if (isEnding.getAsBoolean()) {
                refuse(read);
            } else {
                // It is cancelled, or the loop fails it for its deadline.
                reads.leave(read);
            }
        }
    }

    private void refuse(Read read) {
        reads.leave(read);
        callbacks.fail(read.future(), ReplicaContext.closedFault());
    }

    /** Removes queries whose deadline passed while they waited for their index. */
    void dropLate(long nowNanos) {
        // More queries may have expired while this task waited. They must not look cancelled.
        parallel.dropLate(host.nanoTime());
        slices.takeLate(host.nanoTime()).forEach(reads::leave);
        granted.removeIf(waiting -> {
            boolean isOver = waiting.queries().stream().allMatch(read -> read.isOver(nowNanos));
            if (isOver) {
                waiting.queries().forEach(reads::leave);
            }
            return isOver;
        });
    }

    void refuseAll() {
        slices.take(_ -> true).forEach(this::refuse);
        granted.forEach(waiting -> waiting.queries().forEach(this::refuse));
        granted.clear();
        parallel.stop();
    }

    /** Waits for the queries that run beside the apply lane. Any thread. */
    void close() {
        parallel.close();
        CallbackTurns turns = requests.turns();
        if (turns != null) {
            turns.close();
        }
    }
}

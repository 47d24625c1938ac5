// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.request;

import io.consenso.Bytes;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.request.LateReplies.Completion;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of the application on a replica that renews leases. Their callbacks run on the lanes of {@link
 * Callbacks} while the apply lane waits, so they take turns with the state machine as on any other replica. But when they
 * have run for 100 ms in a round, the apply lane goes on beside them. Apply lane only, unless noted.
 *
 * <p>A round ends when the lane has done all work that was waiting at its start: the committed entries, and the other
 * tasks. So callbacks delay a renewal by at most two rounds, whether one blocks or many are slow.
 */
public final class CallbackTurns {
    private static final long ROUND_NANOS = Duration.ofMillis(100).toNanos();

    /** The lane waits in steps, and no step counts for more than this. So a pause of the process does not end a round. */
    private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();

    /** The wait for a thread counts less, because no callback causes it. It must count, because all lanes may block. */
    private static final int THREAD_WAIT_DIVISOR = 5;

    /** Actions that are added within this time share a turn. A change of threads costs much more than a quick query. */
    private static final long GATHER_NANOS = Duration.ofMillis(1).toNanos();

    private static final Completion TAKEN = new Completion(new CompletableFuture<>(), false, 0, () -> {});

    private final Host host;
    private final Callbacks callbacks;
    private final LocalRequests requests;
    private final Host.Lane lane;
    private final LongSupplier applied;
    private final LongSupplier committed;

    /** The actions for which the lane has not waited. */
    private final LateReplies late;

    private @Nullable Turn gathered;
    private volatile @Nullable Turn awaited;
    private long leftNanos;
    private long roundEndIndex;
    private boolean hasEarlierTasks;

    /** @param lane the apply lane */
    public CallbackTurns(
            ReplicaContext context,
            LocalRequests requests,
            Host.Lane lane,
            LongSupplier applied,
            LongSupplier committed) {
        host = context.host();
        callbacks = context.callbacks();
        late = new LateReplies(context);
        this.requests = requests;
        this.lane = lane;
        this.applied = applied;
        this.committed = committed;
    }

    /** Adds the reply to a command. Call {@link #run} before the state changes or the task ends. */
    void addReply(CompletableFuture<Bytes> future, Reply reply) {
        add(new Completion(future, true, reply.bytes().length(), () -> reply.complete(future)));
    }

    /** Does the same for the action that ends a query with an answer of this length. */
    public void addAnswer(CompletableFuture<?> future, int bytes, Runnable action) {
        add(new Completion(future, false, bytes, action));
    }

    /**
     * Runs such an action without a turn, for a query that has run beside the state machine. Returns whether the calling lane
     * had to wait for room. Query lanes.
     */
    public boolean passAnswer(CompletableFuture<?> future, int bytes, Runnable action) {
        return late.addOrWait(new Completion(future, false, bytes, action), ROUND_NANOS, STEP_NANOS);
    }

    private void add(Completion completion) {
        if (gathered == null) {
            gathered = new Turn(host.nanoTime());
        }
        gathered.completions.add(completion);
    }

    /** Runs the added actions if the first has waited for others long enough. */
    public void runIfDue() {
        if (gathered != null && host.nanoTime() - gathered.createdNanos >= GATHER_NANOS) {
            run();
        }
    }

    /** Runs the added actions in order. */
    public void run() {
        Turn turn = gathered;
        if (turn == null) {
            return;
        }
        gathered = null;
        beginRoundIfDue();
        if (leftNanos > 0) {
            requests.batch(() -> await(turn));
        }
        turn.passRest();
    }

    /** Returns whether the apply lane waits for the calling thread, which is then part of its batch. Any thread. */
    boolean isCallerAwaited() {
        Turn turn = awaited;
        return turn != null && Thread.currentThread().equals(turn.thread);
    }

    /** Throws if too many replies wait for the callbacks of earlier ones. Any thread. */
    void requireRoom() {
        late.requireRoom();
    }

    private void beginRoundIfDue() {
        if (!hasEarlierTasks && applied.getAsLong() >= Math.min(roundEndIndex, committed.getAsLong())) {
            leftNanos = ROUND_NANOS;
            roundEndIndex = committed.getAsLong();
            hasEarlierTasks = true;
            lane.defer(() -> hasEarlierTasks = false);
        }
    }

    private void await(Turn turn) {
        awaited = turn;
        try {
            long from = host.nanoTime();
            callbacks.complete(turn);
            do {
                host.awaitUninterruptibly(turn.ended, STEP_NANOS);
                long to = host.nanoTime();
                long waited = Math.min(to - from, STEP_NANOS);
                // Late actions are ahead of the turn, so callbacks run.
                long ran = late.isEmpty() ? Math.min(waited, turn.ranBetween(from, to)) : waited;
                leftNanos -= ran + (waited - ran) / THREAD_WAIT_DIVISOR;
                from = to;
            } while (leftNanos > 0 && !turn.ended.isDone());
        } finally {
            awaited = null;
        }
    }

    /** Actions that share one change of threads. */
    private final class Turn implements Runnable {
        private final long createdNanos;
        private final List<Completion> completions = new ArrayList<>();
        private final AtomicInteger next = new AtomicInteger();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private volatile @Nullable Thread thread;
        private volatile long beganNanos = Long.MAX_VALUE;
        private volatile long endedNanos = Long.MAX_VALUE;

        Turn(long createdNanos) {
            this.createdNanos = createdNanos;
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            beganNanos = host.nanoTime();
            for (int i = next.getAndIncrement(); i < completions.size(); i = next.getAndIncrement()) {
                Surroundings.isolate(completions.get(i).action()::run);
            }
            endedNanos = host.nanoTime();
            thread = null;
            ended.complete(true);
        }

        long ranBetween(long fromNanos, long toNanos) {
            long start = Math.max(fromNanos, beganNanos);
            long end = Math.min(toNanos, endedNanos);
            return start < end ? end - start : 0;
        }

        /** Makes the actions late that have not begun. A turn that blocks must not keep their replies in memory. */
        void passRest() {
            int count = completions.size();
            List<Completion> rest = completions.subList(Math.min(count, next.getAndSet(count)), count);
            rest.forEach(late::add);
            Collections.fill(rest, TAKEN);
        }
    }
}

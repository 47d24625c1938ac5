// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.runtime.internal.core.request.LateReplies.Completion;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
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
 * Callbacks} while the apply lane waits, so they take turns with the state machine as on any other replica. But when
 * they have run for 100 ms in a round, the rest waits for the next one. The apply lane goes on beside a callback only
 * if that one has run for 100 ms. Apply lane only, unless noted.
 *
 * <p>A round ends when the lane has done all work that was waiting at its start: the committed entries, and the other
 * tasks. So callbacks delay a renewal by at most two rounds of 200 ms, whether one blocks or many are slow.
 */
public final class CallbackTurns {
    private static final long ROUND_NANOS = Duration.ofMillis(100).toNanos();

    /** The lane waits in steps, and no step counts for more than this. So a pause of the process does not end a round. */
    private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();

    /** The wait for a thread counts less, because no callback causes it. It must count, because all lanes may block. */
    private static final int THREAD_WAIT_DIVISOR = 5;

    /** Actions that are added within this time share a turn. A change of threads costs much more than a quick query. */
    private static final long GATHER_NANOS = Duration.ofMillis(1).toNanos();

    private static final Completion TAKEN = new Completion(new CompletableFuture<>(), false, 0, 0, () -> {});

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
    private boolean wasBlocked;
    private boolean isResuming;
    private long resumedAtIndex = -1;
    private boolean isClosed;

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
    void addReply(CompletableFuture<Bytes> future, long deadlineNanos, Reply reply) {
        add(new Completion(future, true, reply.bytes().length(), deadlineNanos, () -> reply.complete(future)));
    }

    /** Does the same for the action that ends a query with an answer of this length. */
    public void addAnswer(Read read, int bytes, Runnable action) {
        add(new Completion(read.future(), false, bytes, read.deadlineNanos, action));
    }

    /**
     * Runs such an action without a turn, for a query that has run beside the state machine. Returns whether the calling lane
     * had to wait for room. Query lanes.
     */
    public boolean passAnswer(Read read, int bytes, Runnable action) {
        Completion completion = new Completion(read.future(), false, bytes, read.deadlineNanos, action);
        return late.addOrWait(completion, ROUND_NANOS, STEP_NANOS);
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
        if (turn != null) {
            gathered = null;
            take(turn);
            proceed();
        }
    }

    /** Gives the remaining actions their turns. Call it before the lane is closed. Any thread. */
    public void close() {
        lane.execute(() -> {
            isClosed = true;
            proceed();
        });
    }

    private void take(Turn turn) {
        beginRoundIfDue();
        if (leftNanos <= 0) {
            turn.holdRest();
            return;
        }
        requests.batch(() -> await(turn));
        turn.holdRest();
        boolean isBlocked = !turn.ended.isDone();
        if (isBlocked && wasBlocked) {
            // Callbacks that block in one turn after the other must not add up.
            late.passHeld();
        }
        wasBlocked = isBlocked;
    }

    private void proceed() {
        while (isClosed && late.hasHeld()) {
            leftNanos = ROUND_NANOS;
            take(new Turn(host.nanoTime()));
        }
        if (late.hasHeld() && !isResuming) {
            isResuming = true;
            lane.defer(this::resume);
        }
    }

    private void resume() {
        isResuming = false;
        if (applied.getAsLong() == resumedAtIndex) {
            // The lane has had its chance. It may be paused, or unable to read an entry.
            roundEndIndex = 0;
        }
        resumedAtIndex = applied.getAsLong();
        if (late.hasHeld()) {
            take(new Turn(host.nanoTime()));
            proceed();
        }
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

    /** Waits until the turn has ended, or until no callback has returned for the time of a round. */
    private void await(Turn turn) {
        awaited = turn;
        try {
            long from = host.nanoTime();
            long stalledNanos = 0;
            callbacks.complete(turn);
            do {
                int returned = turn.returned.get();
                host.awaitUninterruptibly(turn.ended, STEP_NANOS);
                long to = host.nanoTime();
                long waited = Math.min(to - from, STEP_NANOS);
                // Late actions are ahead of the turn, so callbacks run.
                long ran = late.hasPassed() ? waited : Math.min(waited, turn.ranBetween(from, to));
                long cost = ran + (waited - ran) / THREAD_WAIT_DIVISOR;
                leftNanos -= cost;
                stalledNanos = turn.returned.get() == returned ? stalledNanos + cost : 0;
                if (leftNanos <= 0) {
                    turn.stop();
                }
                from = to;
            } while (stalledNanos < ROUND_NANOS && !turn.ended.isDone());
        } finally {
            awaited = null;
        }
    }

    /** Actions that share one change of threads. The held ones run first. */
    private final class Turn implements Runnable {
        private final long createdNanos;
        private final List<Completion> completions = new ArrayList<>();
        private final AtomicInteger returned = new AtomicInteger();
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        private volatile @Nullable Thread thread;
        private volatile long beganNanos = Long.MAX_VALUE;
        private volatile long endedNanos = Long.MAX_VALUE;

        // Guarded by this.
        private int begun;
        private boolean isStopped;

        Turn(long createdNanos) {
            this.createdNanos = createdNanos;
        }

        @Override
        public void run() {
            thread = Thread.currentThread();
            beganNanos = host.nanoTime();
            for (Completion next = next(); next != null; next = next()) {
                Surroundings.isolate(next.action()::run);
                returned.incrementAndGet();
            }
            endedNanos = host.nanoTime();
            thread = null;
            ended.complete(true);
        }

        private synchronized @Nullable Completion next() {
            if (isStopped) {
                return null;
            }
            Completion held = late.takeHeld();
            return held == null && begun < completions.size() ? completions.get(begun++) : held;
        }

        /** Begins no further action. */
        synchronized void stop() {
            isStopped = true;
        }

        long ranBetween(long fromNanos, long toNanos) {
            long start = Math.max(fromNanos, beganNanos);
            long end = Math.min(toNanos, endedNanos);
            return start < end ? end - start : 0;
        }

        /** Holds the actions that have not begun. A turn that blocks must not keep their replies in memory. */
        synchronized void holdRest() {
            isStopped = true;
            List<Completion> rest = completions.subList(begun, completions.size());
            rest.forEach(late::hold);
            Collections.fill(rest, TAKEN);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.internal;

import io.consenso.ForeignText;
import io.consenso.RequestFuture;
import io.consenso.coordination.ApplicationCalls;
import io.consenso.internal.calls.CallbackLog;
import io.consenso.internal.calls.SpareLanes;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls listeners and completes futures, one at a time and in order. A single call that holds up others for 100 ms
 * keeps its lane, and the others continue on a new one. Its listener returns after a quicker call, or when it has no
 * more calls. The calls of one listener never overlap and keep their order.
 *
 * <p>A backlog of quicker calls stays in order. After 100 ms, urgent calls go first, then failures, and futures without
 * callbacks complete on a few spare lanes. At most 256 calls block. Then urgent calls get spare lanes too. Thread-safe.
 */
public final class CallbackLanes {
    private static final Logger LOG = ForeignText.logger(CallbackLanes.class);
    private static final long WAIT_NANOS_MAX = Duration.ofMillis(100).toNanos();
    private static final long PASS_NANOS = Duration.ofMillis(50).toNanos();

    /** A call is timed in steps, and no step counts for more than this. So a pause of the process makes no call slow. */
    private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();

    private static final long SLOW_NANOS_MIN = Duration.ofMillis(4).toNanos();
    private static final long CLOSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private final String name;
    private final Host host;
    private final Surroundings surroundings = Surroundings.capture();
    private final Host.Lane control;
    private final SpareLanes spareForFutures;
    private final SpareLanes spareForUrgent;
    private final Uses uses = new Uses();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final AtomicReference<CompletableFuture<Void>> awaited = new AtomicReference<>(CompletableFuture.allOf());

    /** Whether the call on the shared lane is slow, and no other lane may take its place. */
    private volatile boolean isAtLimit;

    // Lane of control only.
    private final ArrayDeque<Call> waiting = new ArrayDeque<>();
    private final ArrayDeque<Call> waitingUrgent = new ArrayDeque<>();
    private final ArrayDeque<Call> waitingFailures = new ArrayDeque<>();
    private final Set<Call> running = new LinkedHashSet<>();
    private final CallbackLog log;

    /** The listeners that have a lane of their own, with their further calls. */
    private final IdentityHashMap<Object, ArrayDeque<Call>> apart = new IdentityHashMap<>();

    /** When a call is slow. Halved by each one that is, until a call returns, so that calls that block do not add up. */
    private long slowNanos = WAIT_NANOS_MAX;

    private Host.Lane shared;
    private @Nullable Call current;
    private int ownLanes;
    private long passAtNanos = Long.MIN_VALUE;
    private boolean isCheckingWaits;
    private boolean isCheckingBlocks;

    private enum Priority {
        NONE,
        FAILURE,
        URGENT
    }

    private static final class Call {
        /** The listener, or the future that the task completes. */
        private final Object listener;

        private final Runnable task;
        private final Priority priority;
        private final long addedNanos;
        private volatile @Nullable Thread thread;
        private long beganNanos;
        private long checkedNanos;
        private long ranNanos;
        private boolean isLogged;

        Call(Object listener, Runnable task, Priority priority, long addedNanos) {
            this.listener = listener;
            this.task = task;
            this.priority = priority;
            this.addedNanos = addedNanos;
        }
    }

    /** Calls get the context class loader of the calling thread. */
    public CallbackLanes(String name, Host host) {
        this.name = ForeignText.line(name);
        this.host = host;
        control = host.lightLane(this.name + "-callback-order");
        shared = newLane();
        spareForFutures = new SpareLanes(this.name, host);
        spareForUrgent = new SpareLanes(this.name, host);
        log = new CallbackLog(this.name, LOG);
    }

    /** Returns why new requests should be refused: their callbacks would find no lane. */
    public Optional<String> problem() {
        return isAtLimit ? Optional.of(CallbackLog.refusal(name, CallbackLog.BLOCKED_MAX)) : Optional.empty();
    }

    private Host.Lane newLane() {
        return host.lane(name + "-callbacks");
    }

    /** Sends an event to a listener. Logs what it throws. */
    public <L> void tell(L listener, Consumer<L> event) {
        add(listener, () -> ApplicationCalls.tell(() -> event.accept(listener)), Priority.NONE);
    }

    /** Like {@link #tell}, but after 100 ms the call passes those of other listeners. */
    public <L> void tellUrgently(L listener, Consumer<L> event) {
        add(listener, () -> ApplicationCalls.tell(() -> event.accept(listener)), Priority.URGENT);
    }

    /**
     * Sends an urgent event that the listeners should have before another process acts, and waits for them, but at most 200 ms. Does
     * not wait while the former such event still blocks.
     */
    public <L> void tellAndWait(List<L> listeners, Consumer<L> event) {
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (L each : listeners) {
            CompletableFuture<Void> returned = new CompletableFuture<>();
            calls.add(returned);
            tellUrgently(each, listener -> {
                try {
                    event.accept(listener);
                } finally {
                    returned.complete(null);
                }
            });
        }
        CompletableFuture<Void> told = CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new));
        if (awaited.getAndSet(told).isDone() && !told.isDone()) {
            host.awaitUninterruptibly(told, 2 * WAIT_NANOS_MAX);
        }
    }

    /** Runs a task that completes this future of the application. */
    public void complete(CompletableFuture<?> future, Runnable completion) {
        complete(future, completion, Priority.NONE);
    }

    /** Does the same for a request that has failed. After 100 ms, the task passes all calls but the urgent ones. */
    public void completeFailed(CompletableFuture<?> future, Runnable completion) {
        complete(future, completion, Priority.FAILURE);
    }

    private void complete(CompletableFuture<?> future, Runnable completion, Priority priority) {
        add(future, () -> Surroundings.isolate(completion::run), priority);
    }

    /** Returns a future for the application with the outcome of this one. */
    public <T> CompletableFuture<T> handOver(CompletableFuture<T> source) {
        return handOver(source, () -> {});
    }

    /** Does the same, and runs a short task of the library when the outcome stops waiting for a lane. */
    public <T> CompletableFuture<T> handOver(CompletableFuture<T> source, Runnable whenTaken) {
        return handOver(source, whenTaken, false);
    }

    /** Like {@link #handOver}, but after 100 ms the completion passes all other calls that wait. */
    public <T> CompletableFuture<T> handOverLoss(CompletableFuture<T> source) {
        return handOver(source, () -> {}, true);
    }

    private <T> CompletableFuture<T> handOver(CompletableFuture<T> source, Runnable whenTaken, boolean isUrgent) {
        CompletableFuture<T> handed = new RequestFuture<>();
        // A future that is complete before the application gets it has no callbacks.
        boolean isDone = source.isDone();
        var unused = source.whenComplete((value, failure) -> {
            Runnable completion = () -> {
                whenTaken.run();
                if (failure == null) {
                    handed.complete(value);
                } else {
                    handed.completeExceptionally(failure);
                }
            };
            if (isDone) {
                completion.run();
            } else {
                complete(
                        handed,
                        completion,
                        isUrgent ? Priority.URGENT : failure == null ? Priority.NONE : Priority.FAILURE);
            }
        });
        return handed;
    }

    private void add(Object listener, Runnable task, Priority priority) {
        if (!uses.begin()) {
            if (listener instanceof CompletableFuture<?> future && RequestFuture.mayBlock(future)) {
                // The calling thread may be the apply lane of a replica.
                spareForFutures.execute(() -> surroundings.run(task::run));
            } else {
                task.run();
            }
            return;
        }
        Call call = new Call(listener, task, priority, host.nanoTime());
        control.execute(() -> {
            waiting.add(call);
            if (priority != Priority.NONE) {
                queueOf(priority).add(call);
            }
            proceed();
        });
    }

    private void proceed() {
        while (current == null && !waiting.isEmpty()) {
            Call next = takeNext();
            ArrayDeque<Call> behind = apart.get(next.listener);
            if (behind != null) {
                behind.add(next);
            } else {
                current = next;
                start(next, shared);
            }
        }
        if (!isCheckingWaits && !waiting.isEmpty()) {
            isCheckingWaits = true;
            control.after(isAtLimit ? PASS_NANOS : Math.min(STEP_NANOS, allowedNanos()), this::checkWaits);
        }
    }

    /** Returns how long the current call may run. Other urgent calls must not hold up an urgent one for long. */
    private long allowedNanos() {
        return hasWaited(waitingUrgent, 2 * WAIT_NANOS_MAX) ? SLOW_NANOS_MIN : slowNanos;
    }

    private Call takeNext() {
        Call due = hasWaited(waitingUrgent, WAIT_NANOS_MAX)
                ? waitingUrgent.element()
                : hasWaited(waitingFailures, WAIT_NANOS_MAX) ? waitingFailures.element() : waiting.element();
        return takeFirstOf(due.listener).orElseThrow();
    }

    @SuppressWarnings("ReferenceEquality") // listeners are told apart by identity
    private Optional<Call> takeFirstOf(Object listener) {
        Optional<Call> first =
                waiting.stream().filter(call -> call.listener == listener).findFirst();
        first.ifPresent(call -> {
            waiting.remove(call);
            leavePriority(call);
        });
        return first;
    }

    private boolean hasWaited(ArrayDeque<Call> calls, long nanos) {
        return !calls.isEmpty() && host.nanoTime() - calls.element().addedNanos >= nanos;
    }

    private void leavePriority(Call call) {
        if (call.priority != Priority.NONE) {
            queueOf(call.priority).remove(call);
        }
    }

    private ArrayDeque<Call> queueOf(Priority priority) {
        return priority == Priority.URGENT ? waitingUrgent : waitingFailures;
    }

    private void startApart(Call call, Executor lane) {
        ArrayDeque<Call> behind = apart.putIfAbsent(call.listener, new ArrayDeque<>());
        if (behind == null) {
            start(call, lane);
        } else {
            behind.add(call);
        }
    }

    private void start(Call call, Executor lane) {
        call.beganNanos = host.nanoTime();
        call.checkedNanos = call.beganNanos;
        running.add(call);
        checkBlocksLater();
        lane.execute(() -> {
            call.thread = Thread.currentThread();
            threads.add(Thread.currentThread());
            try {
                surroundings.run(call.task::run);
            } finally {
                threads.remove(Thread.currentThread());
                call.thread = null;
                control.execute(() -> finished(call, lane));
            }
        });
    }

    private void finished(Call call, Executor lane) {
        running.remove(call);
        ArrayDeque<Call> behind = apart.get(call.listener);
        if (behind == null) {
            current = null;
            resume();
        } else if (lane instanceof Host.Lane own && !continuesApart(call, behind)) {
            apart.remove(call.listener);
            ownLanes--;
            own.execute(own::close);
            behind.descendingIterator().forEachRemaining(this::putBack);
            resume();
        } else if (behind.isEmpty()) {
            apart.remove(call.listener);
        } else {
            start(behind.remove(), lane);
        }
        endUse();
    }

    /** After a slow call, the next one of its listener keeps the lane. Else slow listeners would fill the shared one. */
    private boolean continuesApart(Call call, ArrayDeque<Call> behind) {
        if (host.nanoTime() - call.beganNanos < WAIT_NANOS_MAX) {
            return false;
        }
        if (behind.isEmpty()) {
            takeFirstOf(call.listener).ifPresent(behind::add);
        }
        return !behind.isEmpty();
    }

    private void putBack(Call call) {
        waiting.addFirst(call);
        if (call.priority != Priority.NONE) {
            queueOf(call.priority).addFirst(call);
        }
    }

    private void resume() {
        isAtLimit = false;
        slowNanos = WAIT_NANOS_MAX;
        proceed();
    }

    private void checkWaits() {
        isCheckingWaits = false;
        Call call = current;
        if (call != null && call.thread != null) {
            long nowNanos = host.nanoTime();
            call.ranNanos += Math.min(nowNanos - call.checkedNanos, STEP_NANOS);
            call.checkedNanos = nowNanos;
            if (call.ranNanos >= allowedNanos() && !waiting.isEmpty()) {
                moveAside(call);
            }
        }
        if (current != null && (isAtLimit || (hasWaited(waiting, WAIT_NANOS_MAX) && host.nanoTime() >= passAtNanos))) {
            pass(current);
        }
        proceed();
    }

    private void moveAside(Call call) {
        isAtLimit = ownLanes + 1 >= CallbackLog.BLOCKED_MAX;
        if (isAtLimit) {
            log.limitReached(host.nanoTime());
        } else {
            apart.put(call.listener, new ArrayDeque<>());
            ownLanes++;
            shared = newLane();
            current = null;
            slowNanos = Math.max(SLOW_NANOS_MIN, slowNanos / 2);
        }
    }

    /** Moves futures without callbacks to spare lanes, and at the limit also the listeners that have urgent calls. */
    @SuppressWarnings("ReferenceEquality") // listeners are told apart by identity
    private void pass(Call blocking) {
        passAtNanos = host.nanoTime() + PASS_NANOS;
        Set<Object> urgent = Collections.newSetFromMap(new IdentityHashMap<>());
        waitingUrgent.forEach(call -> urgent.add(call.listener));
        for (int left = waiting.size(); left > 0; left--) {
            Call call = waiting.remove();
            boolean isHarmless =
                    call.listener instanceof CompletableFuture<?> future && !RequestFuture.mayBlock(future);
            if (call.listener != blocking.listener && (isHarmless || (isAtLimit && urgent.contains(call.listener)))) {
                leavePriority(call);
                startApart(call, isHarmless ? spareForFutures : spareForUrgent);
            } else {
                waiting.add(call);
            }
        }
    }

    private void checkBlocksLater() {
        if (!isCheckingBlocks && !running.isEmpty()) {
            isCheckingBlocks = true;
            control.after(CallbackLog.BLOCKED_NANOS, this::checkBlocks);
        }
    }

    private void checkBlocks() {
        isCheckingBlocks = false;
        for (Call call : running) {
            Thread thread = call.thread;
            if (thread != null && !call.isLogged && host.nanoTime() - call.beganNanos >= CallbackLog.BLOCKED_NANOS) {
                call.isLogged = true;
                log.blocked(thread);
            }
        }
        checkBlocksLater();
    }

    private void endUse() {
        if (uses.end()) {
            shared.execute(shared::close);
            control.close();
            ended.complete(null);
        }
    }

    /**
     * Ends the lanes as soon as they are idle, and returns at once. After that, futures with callbacks complete on spare
     * lanes, and other calls run on the calling thread.
     */
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            control.execute(this::endUse);
        }
    }

    /** Closes, and waits at most five seconds for the calls, unless one of them calls this method. */
    public void closeAndWait() {
        close();
        if (!threads.contains(Thread.currentThread())) {
            host.awaitUninterruptibly(ended, CLOSE_NANOS_MAX);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.internal;

import io.consenso.ForeignText;
import io.consenso.RequestFuture;
import io.consenso.coordination.ApplicationCalls;
import io.consenso.internal.calls.BlockedCallbacks;
import io.consenso.internal.calls.Callback;
import io.consenso.internal.calls.Callback.Priority;
import io.consenso.internal.calls.CallbackExecutor;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Passes the events and the futures of this module to a {@link CallbackExecutor} that keeps their order. Thread-safe.
 */
public final class CallbackLanes {
    private static final Logger LOG = ForeignText.logger(CallbackLanes.class);
    private static final long CLOSE_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private final Host host;
    private final CallbackExecutor executor;

    /** Adds the calls to the executor, whose lock a virtual thread must not take. */
    private final Host.Lane control;

    private final ReferenceCount uses = new ReferenceCount();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicReference<CompletableFuture<Void>> awaited = new AtomicReference<>(CompletableFuture.allOf());

    /** Calls get the context class loader of the calling thread. */
    public CallbackLanes(String name, Host host) {
        String line = ForeignText.line(name);
        this.host = host;
        control = host.lightLane(line + "-callback-order");
        executor = new CallbackExecutor(
                line, host, CallbackExecutor.Policy.ORDER, new BlockedCallbacks(line, LOG, control));
    }

    /** Returns why new requests should be refused: their callbacks would find no lane. */
    public Optional<String> problem() {
        return executor.problem();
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
            host.awaitUninterruptibly(told, 2 * CallbackExecutor.SLOW_NANOS);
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
        var _ = source.whenComplete((value, failure) -> {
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

    private void add(Object target, Runnable task, Priority priority) {
        if (uses.begin()) {
            Callback call = Callback.of(target, priority, () -> {
                try {
                    task.run();
                } finally {
                    endUse();
                }
            });
            control.execute(() -> executor.execute(List.of(call)));
        } else if (target instanceof CompletableFuture<?> future && RequestFuture.mayBlock(future)) {
            // The calling thread may be the apply lane of a replica.
            executor.executeOnSpare(Callback.of(target, Priority.NONE, task));
        } else {
            task.run();
        }
    }

    private void endUse() {
        if (uses.end()) {
            control.execute(() -> {
                executor.close(lane -> lane.execute(lane::close));
                control.close();
                ended.complete(null);
            });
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
        if (!executor.isCallerInside()) {
            host.awaitUninterruptibly(ended, CLOSE_NANOS_MAX);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.ForeignText;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.WorkQueue;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs blocking steps for a task, one at a time, and pauses after a failure. No failure of a step halts the replica.
 * Loop lane only, unless a method says otherwise.
 */
final class Job {
    /** A failure that ends sooner needs no operator. */
    private static final long QUIET_NANOS = Duration.ofSeconds(3).toNanos();

    private final LoopTask task;
    private final Host host;
    private final WorkQueue queue;
    private final Backoff retry;
    private final Runnable onFailure;
    private boolean isRunning;
    private long failsSinceNanos = LoopTask.NEVER;
    private volatile Optional<String> failure = Optional.empty();
    private volatile CompletableFuture<?> ended = CompletableFuture.completedFuture(true);

    Job(LoopTask task, Host host, WorkQueue queue, Duration pauseMax, Runnable onFailure) {
        this.task = task;
        this.host = host;
        this.queue = queue;
        this.onFailure = onFailure;
        retry = new Backoff(Duration.ofMillis(250), pauseMax);
    }

    /** Returns when a step can begin that is due at this time. A failure makes one due after its pause. */
    long beginsAt(long dueAtNanos) {
        if (isRunning) {
            return LoopTask.NEVER;
        }
        return failsSinceNanos != LoopTask.NEVER ? retry.dueAtNanos() : dueAtNanos;
    }

    /** Runs a step after the previous one. Passes its result to the loop lane, unless the replica has stopped. */
    <T> void run(Callable<T> step, Consumer<T> then) {
        isRunning = true;
        CompletableFuture<?> previous = ended;
        CompletableFuture<Boolean> next = new CompletableFuture<>();
        ended = next;
        var _ = previous.thenRun(() -> queue.add(() -> {
            Runnable outcome = attempt(step, then);
            next.complete(true);
            task.submit(outcome);
        }));
    }

    private <T> Runnable attempt(Callable<T> step, Consumer<T> then) {
        try {
            T result = step.call();
            return () -> {
                succeeded();
                then.accept(result);
            };
        } catch (Throwable t) {
            return () -> failed(t);
        }
    }

    private void succeeded() {
        isRunning = false;
        failsSinceNanos = LoopTask.NEVER;
        failure = Optional.empty();
        retry.reset();
    }

    private void failed(Throwable cause) {
        long now = host.nanoTime();
        isRunning = false;
        failsSinceNanos = Math.min(failsSinceNanos, now);
        retry.tryNow(now);
        if (now - failsSinceNanos >= QUIET_NANOS) {
            failure = Optional.of(ForeignText.line(cause.toString()));
        }
        onFailure.run();
    }

    /** Returns why the steps keep failing. Any thread. */
    Optional<String> failure() {
        return failure;
    }

    /** Returns a future for the end of the last step. Any thread. */
    CompletableFuture<?> ended() {
        return ended;
    }
}

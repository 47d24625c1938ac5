// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.request;

import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Completes the futures of the application on a replica that renews leases. Their callbacks run on the lanes of {@link
 * Callbacks} while the apply lane waits, so they take turns with the state machine as on any other replica. But the apply
 * lane waits at most 100 ms in a round, and then goes on beside them. Apply lane only.
 *
 * <p>A round ends when the lane has done all work that was waiting at its start: the committed entries, and the other
 * tasks. So callbacks delay a renewal by at most two rounds, whether one blocks or many are slow.
 */
public final class CallbackTurns {
    private static final long ROUND_NANOS = Duration.ofMillis(100).toNanos();

    private final Host host;
    private final Callbacks callbacks;
    private final Host.Lane lane;
    private final LongSupplier applied;
    private final LongSupplier committed;
    private long leftNanos;
    private long roundEndIndex;
    private boolean hasEarlierTasks;

    /** An action that completes this future. */
    record Completion(CompletableFuture<?> future, Runnable action) {}

    /** @param lane the apply lane */
    public CallbackTurns(ReplicaContext context, Host.Lane lane, LongSupplier applied, LongSupplier committed) {
        host = context.host();
        callbacks = context.callbacks();
        this.lane = lane;
        this.applied = applied;
        this.committed = committed;
    }

    /** Runs the action that completes this future. */
    public void complete(CompletableFuture<?> future, Runnable action) {
        complete(List.of(new Completion(future, action)));
    }

    /** Runs the actions in order. They share one change of threads. */
    void complete(List<Completion> completions) {
        if (completions.isEmpty()) {
            return;
        }
        beginRoundIfDue();
        int begun = leftNanos > 0 ? runAndWait(completions) : 0;
        for (Completion late : completions.subList(begun, completions.size())) {
            callbacks.complete(late.future(), late.action());
        }
    }

    private void beginRoundIfDue() {
        if (!hasEarlierTasks && applied.getAsLong() >= Math.min(roundEndIndex, committed.getAsLong())) {
            leftNanos = ROUND_NANOS;
            roundEndIndex = committed.getAsLong();
            hasEarlierTasks = true;
            lane.defer(() -> hasEarlierTasks = false);
        }
    }

    /** Returns how many of the actions have begun in time. The others are left to the caller. */
    private int runAndWait(List<Completion> completions) {
        int count = completions.size();
        AtomicInteger next = new AtomicInteger();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        long start = host.nanoTime();
        callbacks.complete(() -> {
            for (int i = next.getAndIncrement(); i < count; i = next.getAndIncrement()) {
                Surroundings.isolate(completions.get(i).action()::run);
            }
            ended.complete(true);
        });
        host.awaitUninterruptibly(ended, leftNanos);
        leftNanos -= host.nanoTime() - start;
        return Math.min(count, next.getAndSet(count));
    }
}

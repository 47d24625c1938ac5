// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.erasure;

import io.consenso.ConsensusException;
import io.consenso.UserData;
import io.consenso.internal.disk.ErasableState.Step;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the steps of one erasure in their order, and repeats each until it is done or no longer advances. */
final class ErasureRun {
    private static final Duration STALL_MAX = Duration.ofMinutes(10);
    private static final long PAUSE_NANOS = Duration.ofMillis(20).toNanos();
    private static final long APPLY_PAUSE_NANOS = Duration.ofMillis(1).toNanos();

    final long number;
    final long index;

    /** Further steps may be added by a step. */
    final Deque<Step> steps = new ArrayDeque<>();

    /** Describes the expired data that this run could not remove. The run then fails after its last step. */
    final List<String> remains = new ArrayList<>();

    final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final Host.Lane lane;
    private final StateRestore apply;
    private final Stall stall;
    private volatile @Nullable String spoilt;

    ErasureRun(long number, long index, ReplicaContext context, StateRestore apply) {
        this.number = number;
        this.index = index;
        this.apply = apply;
        Host host = context.node().host();
        lane = host.lane(context.name() + "-erasure");
        stall = new Stall(host, STALL_MAX.toNanos());
    }

    void start() {
        lane.defer(this::next);
    }

    /** Makes the run count as failed, also if it has ended. Any thread. */
    void spoil(String reason) {
        spoilt = reason;
    }

    /** Throws if the run has failed. Any thread. */
    void requireValid() {
        String reason = apply.isEnding() ? "the replica has stopped" : spoilt;
        if (reason != null) {
            throw new ConsensusException.ChangeRefused(reason);
        }
    }

    private void next() {
        Step step = spoilt == null ? steps.poll() : null;
        if (step == null) {
            if (spoilt == null && !remains.isEmpty()) {
                spoil("it has erased the rest, but keeps " + String.join(", and ", remains));
            }
            ended.complete(true);
            lane.close();
        } else if (step.isOnApplyLane()) {
            apply.afterCurrentWork(() -> {
                // Later steps wait for older views, and an idle replica would keep the view of its last query.
                apply.outdateViews();
                attempt(step);
            });
        } else {
            attempt(step);
        }
    }

    private void attempt(Step step) {
        long pauseNanos = 0;
        try {
            requireValid();
            if (step.attempt().run()) {
                stall.reset();
            } else if (stall.isTooLong(step.progress().getAsLong())) {
                spoil("it is still " + step.activity() + " after " + STALL_MAX.toMinutes()
                        + " minutes without progress");
            } else {
                steps.addFirst(step);
                pauseNanos = step.isOnApplyLane() ? APPLY_PAUSE_NANOS : PAUSE_NANOS;
            }
        } catch (Throwable t) {
            UserData.log("an erasure has failed", t);
            spoil("it has failed while " + step.activity() + ": " + UserData.reason(t));
        }
        lane.after(pauseNanos, this::next);
    }
}

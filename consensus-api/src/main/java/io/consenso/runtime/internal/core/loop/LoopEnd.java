// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.ReadAhead;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Stops a replica, because of a fault or because it is closed. Any thread. */
public final class LoopEnd {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.loop.LoopEnd");

    private final ReplicaLoop<?> loop;
    private final ReplicaContext context;
    private final LoopLane lane;
    private final ReadAhead readAhead;
    private Supplier<CompletableFuture<?>> handOver = () -> CompletableFuture.completedFuture(true);
    private volatile boolean isStopping;

    // Created in advance, because the heap may be full when the replica halts.
    private final Runnable submitting;
    private final Runnable logging = this::logHalt;

    private volatile @Nullable Throwable fault;

    /** Loop lane only. */
    private boolean ended;

    LoopEnd(ReplicaLoop<?> loop, ReadAhead readAhead) {
        this.loop = loop;
        context = loop.context();
        lane = loop.lane();
        this.readAhead = readAhead;
        submitting = lane.submitterOf(this::finishHalt);
        HeapReserve.fill();
    }

    /** Sets what {@link #prepareStop} begins and waits for. Call it before the start. */
    public void handOverWith(Supplier<CompletableFuture<?>> begin) {
        handOver = begin;
    }

    /** Lets the replica forward no more commands. The future completes when another replica leads, or when none can. */
    public CompletableFuture<?> prepareStop() {
        isStopping = true;
        return handOver.get();
    }

    public boolean isStopping() {
        return isStopping;
    }

    public Optional<Throwable> fault() {
        return Optional.ofNullable(fault);
    }

    /** Returns the state of the protocol. A stopped replica is not a leader and reports no leader. */
    public Progress progress() {
        Progress last = loop.progress();
        if (!lane.isStopped()) {
            return last;
        }
        Role role = last.role() == Role.LEADER || last.role() == Role.CANDIDATE ? Role.FOLLOWER : last.role();
        return IdleEngine.progress(role, last.epoch(), last.commitIndex(), last.membership());
    }

    /** Stops the replica permanently because of a fault. All waiting requests fail. */
    public void halt(Throwable cause) {
        if (lane.isStopped()) {
            return;
        }
        // Set this before anything that may throw: after a lost write or a broken invariant, the engine must not be
        // called again.
        lane.stop();
        fault = cause;
        HeapReserve.run(submitting);
    }

    /**
     * Halts because of a failed write. A leader hands over first. For the engine, the write does not end, so nothing
     * that depends on it is sent.
     */
    void writeFailed(Throwable cause) {
        if (cause instanceof IOException) {
            lane.lane().after(ReplicaContext.HAND_OVER_NANOS_MAX, () -> halt(cause));
            var _ = prepareStop().thenRun(() -> halt(cause));
        } else {
            halt(cause);
        }
    }

    private void finishHalt() {
        Throwable cause = fault;
        if (ended || cause == null) {
            return;
        }
        if (ReplicaContext.isOutOfMemory(cause)) {
            // Wait for room first. Failing the calls takes their futures out of the queues, so if it ran out of memory
            // halfway, a second attempt would not find them.
            HeapReserve.makeRoom();
        }
        try {
            HeapReserve.run(logging);
        } finally {
            failCalls(cause);
        }
    }

    private void logHalt() {
        LOG.error("{}: halted", context.name(), fault);
    }

    private void failCalls(Throwable cause) {
        ConsensusException.Halted reason = context.haltedFault(cause);
        HeapReserve.run(() -> end(reason));
        try {
            loop.apply().halt(reason);
            context.callbacks().tell(listener -> listener.onHalted(cause));
        } finally {
            HeapReserve.run(() -> stopTasks(reason));
        }
    }

    /** Stops the replica without a fault, and ends the lane. */
    public void close() {
        lane.lane().execute(() -> {
            if (!ended) {
                end(ReplicaContext.closedFault());
                stopTasks(ReplicaContext.closedFault());
            }
        });
        lane.lane().close();
        readAhead.close();
    }

    private void end(ConsensusException.Halted reason) {
        lane.stop();
        ended = true;
        context.transport().unsubscribe(context.group());
        lane.inbox().close();
        loop.batcher().clear();
        loop.memory().close();
        readAhead.stop();
        loop.log().tail().close();
        context.callbacks().announce(loop.progress(), progress());
        loop.requests().close(reason);
        context.node().optionMemory().stopped(context);
    }

    private void stopTasks(ConsensusException.Halted reason) {
        loop.tasks().all().forEach(task -> task.onStop(reason));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.health;

import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.StateAccess;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.PeerFlag;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Decides whether this replica can serve. It cannot while a write or a step of the apply lane has lasted
 * for {@link ReplicaContext#HANGING_NANOS}, or while its owner has suspended it.
 *
 * <p>Such a replica still votes. But the engines avoid it as leader, {@link FailureTolerance} does not count it, and
 * {@link HangingLeader} replaces it.
 *
 * <p>Loop lane only, unless a method says otherwise.
 */
public final class ServingAbility extends LoopTask implements EnvelopeFields {
    private final StateAccess apply;
    private final ReplicaContext context;
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

    /** How much longer than other steps a snapshot or a codec may take: until requests time out behind it. */
    private final long allowanceNanos;

    /** When the decoding in progress has used up its allowance. */
    private volatile long decodingLateAt = NEVER;

    private long suspendedSince = NEVER;
    private volatile boolean isAsleep;
    private boolean isAble = true;
    private boolean isStateHanging;

    public ServingAbility(TaskContext loop, StateAccess apply) {
        super(loop);
        this.apply = apply;
        context = loop.context();
        allowanceNanos = Math.max(0, context.deadline(0) - ReplicaContext.HANGING_NANOS);
    }

    /** Sets whether the owner of this replica keeps all clients away from it. Any thread. */
    public void setSuspended(boolean isSuspended) {
        submit(() -> suspendedSince =
                isSuspended ? Math.min(suspendedSince, context.host().nanoTime()) : NEVER);
    }

    /** Returns since when this replica is suspended, or {@link #NEVER}. */
    long suspendedSince() {
        return suspendedSince;
    }

    /** Notes that the codec begins to check commands of a remote client, which all others wait for. One thread at a time. */
    public void beginDecoding() {
        decodingLateAt = context.host().nanoTime() + allowanceNanos;
        if (isAsleep) {
            checkLater();
        }
    }

    public void endDecoding() {
        decodingLateAt = NEVER;
    }

    /**
     * Returns the hang that makes this replica unready. The tasks of features get the allowance, because all members may
     * capture a large state at the same time. Any thread.
     */
    public Optional<String> problem(long nowNanos) {
        if (isDiskHanging(nowNanos)) {
            return Optional.of("the disk hangs");
        }
        long longAgo = nowNanos - ReplicaContext.HANGING_NANOS;
        boolean hangs =
                apply.isBusySince(longAgo) || decodingLateAt < longAgo || isStateHanging(nowNanos - allowanceNanos);
        return hangs ? Optional.of("the state machine or a callback hangs") : Optional.empty();
    }

    boolean isDiskHanging(long nowNanos) {
        return context.node().log().isWritingSince(nowNanos - ReplicaContext.HANGING_NANOS);
    }

    private boolean isStateHanging(long nowNanos) {
        return stateBusySince() < nowNanos - ReplicaContext.HANGING_NANOS;
    }

    /** Returns since when the state is unavailable, or {@link #NEVER}. To restore a fetched snapshot may take long. */
    long stateBusySince() {
        return Math.min(decodingLateAt, apply.busySince(loop.progress().fetch().isEmpty()));
    }

    /** Returns false if the member is known to be unable to serve. */
    public boolean canServe(PeerId member) {
        return member.equals(context.self()) ? isAble : loop.peers().of(member).canServe();
    }

    /** Returns false if leadership should not go to the member. */
    public boolean mayTakeOver(PeerId member) {
        return canServe(member) || acceptsAnyLeader();
    }

    /** A hand-over between suspended replicas costs clients nothing, and the removal of a leader needs one. */
    private boolean acceptsAnyLeader() {
        return suspendedSince != NEVER
                && loop.progress().leader().filter(leader -> !canServe(leader)).isPresent();
    }

    @Override
    public int flagsFor(PeerId to) {
        return PeerFlag.CANNOT_SERVE.bitIf(!isAble);
    }

    /** A suspension or a hanging state keeps the group awake. A disk does not, because all groups of the node share it. */
    @Override
    protected State state() {
        if (isStateHanging || suspendedSince != NEVER) {
            return State.BUSY;
        }
        return isAble ? State.IDLE : State.WATCHING;
    }

    @Override
    protected long dueAt(long nowNanos) {
        long hangsAt = Math.min(stateBusySince(), nowNanos) + ReplicaContext.HANGING_NANOS;
        return Math.min(hangsAt, loop.clock().nextSampleAt(nowNanos));
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        isStateHanging = isStateHanging(nowNanos);
        if (isAble != (suspendedSince == NEVER && !isStateHanging && !isDiskHanging(nowNanos))) {
            isAble = !isAble;
            loop.activateAll();
        }
    }

    /** No heartbeat runs the loop of a sleeping replica, so the work of its apply lane needs a timer. */
    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        isAsleep = !loop.clock().isRunning();
        apply.setBeforeTask(isAsleep ? this::checkLater : null);
        if (isAsleep && stateBusySince() != NEVER) {
            checkLater();
        }
    }

    /** Any thread. */
    private void checkLater() {
        if (isCheckScheduled.compareAndSet(false, true)) {
            loop.lane().lane().after(ReplicaContext.HANGING_NANOS + POLL_NANOS, () -> {
                isCheckScheduled.set(false);
                if (stateBusySince() != NEVER) {
                    announce();
                }
            });
        }
    }
}

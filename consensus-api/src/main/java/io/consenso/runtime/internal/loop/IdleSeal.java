// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.node.Duty;
import io.consenso.runtime.internal.wire.Format;
import java.time.Duration;

/**
 * Seals the outcomes of the last commands when no further entry has taken them along. Loop lane only.
 */
final class IdleSeal implements Duty {
    /** A shorter wait would double the entries of more workloads. Outcomes have no seal for this long. */
    private static final long WAIT_NANOS = Duration.ofMillis(50).toNanos();

    private final LogTail tail;
    private final ApplyLane apply;
    private final ProposalBatcher ordering;

    /** Whether replies wait for the seals. Each run then tries, and the apply lane starts one after each outcome. */
    private final boolean isAwaited;

    /** The end of the log when the wait began; -1 if the next one must begin. */
    private long lastIndex = -1;

    private long dueAtNanos = NEVER;

    IdleSeal(LogTail tail, ApplyLane apply, ProposalBatcher ordering, boolean isAwaited) {
        this.tail = tail;
        this.apply = apply;
        this.ordering = ordering;
        this.isAwaited = isAwaited;
    }

    boolean isAwaited() {
        return isAwaited;
    }

    /** Call it before a poll, if this replica may seal. One that is about to stop does not wait. */
    void proposeIfDue(Engine<?> engine, boolean isStopping, long nowNanos) {
        // An entry that is not in the log yet takes the outcomes along.
        if (dueAtNanos != NEVER && (isStopping || nowNanos >= dueAtNanos || (isAwaited && ordering.isDrained()))) {
            // An entry would outdate the part of a migration that is being planned.
            boolean isDone = !ordering.isHeld()
                    && !ordering.hasProposed()
                    && apply.hasFinished(tail.lastIndex())
                    && apply.features().outcomes().seals().maySeal(apply.appliedIndex())
                    && !ordering.proposeSeal(engine, isAwaited);
            dueAtNanos = isDone ? NEVER : nowNanos + WAIT_NANOS;
        }
    }

    /** Follows a poll. */
    void follow(boolean maySeal, long nowNanos) {
        if (!maySeal || !Format.SEALS.isPartOf(apply.version())) {
            lastIndex = -1;
            dueAtNanos = NEVER;
        } else if (lastIndex != tail.lastIndex()) {
            lastIndex = tail.lastIndex();
            dueAtNanos = nowNanos + WAIT_NANOS;
        }
    }

    @Override
    public State state(Progress progress) {
        return dueAtNanos == NEVER ? State.IDLE : State.BUSY;
    }

    /** No seal can follow an uncommitted entry, and its commit runs the loop anyway. */
    @Override
    public long wakeAt(long nowNanos) {
        return ordering.hasUncommitted() ? NEVER : dueAtNanos;
    }

    @Override
    public boolean isRoutine() {
        return true;
    }
}

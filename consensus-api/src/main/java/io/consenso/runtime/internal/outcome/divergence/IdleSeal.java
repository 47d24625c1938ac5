// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.loop.EntryAppender;
import io.consenso.runtime.internal.core.loop.EntryFields;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.spi.LogView;
import java.time.Duration;

/** Lets a leader seal its outcomes: in the next entry with commands, or in an entry of its own if none follows. */
public final class IdleSeal extends LoopTask {
    /** A shorter wait would double the entries of more workloads. Outcomes have no seal for this long. */
    private static final long WAIT_NANOS = Duration.ofMillis(50).toNanos();

    private final LogView tail;
    private final AppliedState apply;
    private final EntryAppender entries;
    private final Seals seals;
    private final EntryKind kind;

    /** Whether replies wait for the seals. Each run then tries, and the apply lane starts one after each outcome. */
    private final boolean isAwaited;

    /** The end of the log when the wait began; -1 if the next one must begin. */
    private long lastIndex = -1;

    private long dueAtNanos = NEVER;

    public IdleSeal(TaskContext loop, EntryFields fields, Seals seals) {
        super(loop);
        this.seals = seals;
        tail = loop.tail();
        apply = loop.appliedState();
        entries = loop.entries();
        isAwaited = loop.context().options().replyAfterSeal();
        kind = isAwaited ? EntryKind.AWAITED_SEAL : EntryKind.SEAL;
        fields.takeSealsFrom(() -> seals.take(apply.appliedIndex()));
    }

    /** A replica that is about to stop does not wait. */
    @Override
    protected void afterProposals(long nowNanos) {
        boolean isStopping = loop.isStopping();
        // An entry that is not in the log yet takes the outcomes along.
        if (dueAtNanos != NEVER
                && (isStopping || nowNanos >= dueAtNanos || (isAwaited && entries.isDrained()))
                && entries.mayAppend(kind)) {
            boolean isDone = !entries.hasProposed()
                    && apply.hasFinished(tail.lastIndex())
                    && seals.maySeal(apply.appliedIndex())
                    && !proposeRest();
            dueAtNanos = isDone ? NEVER : nowNanos + WAIT_NANOS;
        }
    }

    /** Proposes the outcomes that no entry has sealed, and returns whether there are any. The whole log must be applied. */
    private boolean proposeRest() {
        Bytes seal = seals.takeRest(apply.appliedIndex(), isAwaited);
        if (!seal.isEmpty()) {
            entries.appendSeal(kind, seal, seals.hasMismatch());
        }
        return !seal.isEmpty();
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (!entries.mayAppend(kind)) {
            lastIndex = -1;
            dueAtNanos = NEVER;
        } else if (lastIndex != tail.lastIndex()) {
            lastIndex = tail.lastIndex();
            dueAtNanos = nowNanos + WAIT_NANOS;
        }
    }

    @Override
    protected State state() {
        if (dueAtNanos != NEVER) {
            return State.BUSY;
        }
        return loop.isLeader() ? State.WATCHING : State.IDLE;
    }

    /** No seal can follow an uncommitted entry, and its commit runs the loop anyway. */
    @Override
    protected long wakeAt(long nowNanos) {
        return entries.hasUncommitted() ? NEVER : dueAtNanos;
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        seals.leaderChanged();
    }
}

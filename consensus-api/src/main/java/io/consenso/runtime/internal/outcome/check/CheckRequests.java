// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.check;

import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.proto.CheckReply;
import io.consenso.runtime.proto.EntryHeader;
import java.util.concurrent.CompletableFuture;

/** Lets a leader log a check of the state, and reports the outcome of this replica. Any thread may call it. */
public final class CheckRequests extends LoopTask {
    private final StateCheck check;
    private volatile boolean isWanted;

    public CheckRequests(TaskContext loop, StateCheck check) {
        super(loop);
        this.check = check;
    }

    /** Logs a check, if this replica leads. Returns the index of the next check that it applies. */
    public CompletableFuture<Long> begin() {
        CompletableFuture<Long> logged = check.next();
        loop.context().callbacks().failAfter(loop.context().options().requestTimeout(), logged);
        isWanted = true;
        announce();
        return logged;
    }

    public CheckReply outcome(long index) {
        if (!loop.setup().kind().hasState()) {
            return CheckReply.newBuilder().setProblem("it is a witness").build();
        }
        boolean hasHalted = loop.fault().isPresent();
        CheckReply outcome = check.outcome(index);
        return hasHalted && !outcome.hasDigest()
                ? outcome.toBuilder().setProblem("it has halted").build()
                : outcome;
    }

    @Override
    protected State state() {
        return isWanted && loop.isLeader() ? State.BUSY : State.IDLE;
    }

    @Override
    protected void afterProposals(long nowNanos) {
        if (isWanted && loop.entries().mayAppend(EntryKind.TICK)) {
            isWanted = false;
            loop.entries().append(EntryKind.TICK, EntryHeader.newBuilder().setCheck(true));
        }
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        isWanted = false;
    }
}

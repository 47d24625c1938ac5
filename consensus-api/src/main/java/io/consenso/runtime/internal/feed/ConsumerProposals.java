// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.proto.ConsumerChange;
import io.consenso.runtime.proto.EntryHeader;
import java.util.List;

/** Lets the named consumers run on the leader, and logs their positions. */
public final class ConsumerProposals extends LoopTask {
    private final Consumers consumers;
    private final PendingChanges pending;
    private final DiskSpace space;

    public ConsumerProposals(TaskContext loop, Consumers consumers, DiskSpace space) {
        super(loop);
        this.consumers = consumers;
        this.space = space;
        pending = consumers.pending();
        pending.onDue(this::announceApart);
    }

    @Override
    protected State state() {
        return loop.isLeader() && pending.isDue() ? State.BUSY : State.IDLE;
    }

    @Override
    protected void afterProposals(long nowNanos) {
        if (!pending.isDue()) {
            return;
        }
        if (loop.entries().mayAppend(EntryKind.CONSUMER_CHANGE)) {
            pending.take().forEach(changes -> append(EntryKind.CONSUMER_CHANGE, changes));
        } else if (loop.entries().mayAppend(EntryKind.CONSUMER_REMOVAL) && !space.allowsCommands()) {
            pending.takeRemovals().forEach(changes -> append(EntryKind.CONSUMER_REMOVAL, changes));
        }
    }

    private void append(EntryKind kind, List<ConsumerChange> changes) {
        loop.entries().append(kind, EntryHeader.newBuilder().addAllConsumers(changes));
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        consumers.setLeadership(after.role() == Role.LEADER ? after.epoch() : 0);
    }
}

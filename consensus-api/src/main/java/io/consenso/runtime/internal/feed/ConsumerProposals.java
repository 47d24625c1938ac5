// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.Bytes;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ProposalBatcher;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.space.DiskSpace;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.proto.ConsumerChange;
import java.util.List;

/** Lets the named consumers run on the leader, and logs their positions. */
public final class ConsumerProposals extends LoopTask {
    private final Consumers consumers;
    private final PendingChanges pending;
    private final DiskSpace space;

    public ConsumerProposals(ReplicaLoop<?> loop, Consumers consumers, DiskSpace space) {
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
        // An entry would outdate the part of a migration that is being planned.
        if (!pending.isDue() || loop.batcher().isHeld()) {
            return;
        }
        if (loop.mayPropose()) {
            pending.take().forEach(this::propose);
        } else if (loop.mayAppend() && !space.allowsCommands()) {
            // A removal frees the events that its consumer holds.
            pending.takeRemovals().forEach(this::propose);
        }
    }

    /**
     * Proposes the changes together with a seal, because a series of such entries would keep delaying the idle seal.
     */
    private void propose(List<ConsumerChange> changes) {
        ProposalBatcher batcher = loop.batcher();
        // An entry that is not in the log yet has earlier outcomes.
        Bytes seal = batcher.isDrained() ? batcher.nextSeal() : Bytes.EMPTY;
        batcher.propose(EntryCodec.encodeConsumers(
                loop.setup().style(), batcher.nextSeed(), changes, seal, batcher.nextLeaseStamp()));
    }

    @Override
    protected void onLeader(Progress before, Progress after) {
        consumers.setLeadership(after.role() == Role.LEADER ? after.epoch() : 0);
    }
}

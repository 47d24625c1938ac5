// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.bootstrap.Bootstrap;
import io.consenso.runtime.internal.bootstrap.GroupFormation;
import io.consenso.runtime.internal.core.log.ReplicaLog;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.version.VersionAgreement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Passes changes of the members to the engine: those that are requested, and missing storage ids. */
public final class MembershipChanges extends LoopTask {
    private final CurrentEngine<?> current;
    private final MembershipRequests changes;
    private final StorageIdProposal storageIds;

    public MembershipChanges(
            TaskContext loop,
            ReplicaLog log,
            CurrentEngine<?> current,
            Bootstrap bootstrap,
            VersionAgreement versions) {
        super(loop);
        this.current = current;
        ReplicaContext context = loop.context();
        StoredState stored = log.stored();
        GroupFormation formation = bootstrap.formation();
        EngineFactory<?> protocol = loop.setup().engine();
        changes = new MembershipRequests(
                context, stored, formation.joinHandshake(), protocol, versions, loop.appliedState()::version);
        storageIds = new StorageIdProposal(stored.peers(), formation, versions, loop.appliedState()::version);
        bootstrap.onHello(hello -> storageIds.onHello(hello, loop.progress()));
    }

    /** Changes the members of the group; {@link MembershipRequests.Request} describes the parameters. Any thread. */
    public CompletableFuture<Membership> change(Membership requested, Optional<PeerId> returning, boolean isForced) {
        CompletableFuture<Membership> future = new CompletableFuture<>();
        long deadline = loop.context().deadline(loop.context().host().nanoTime());
        try {
            changes.add(new MembershipRequests.Request(requested, returning, isForced, future, deadline));
            announce();
        } catch (ConsensusException refused) {
            future.completeExceptionally(refused);
        }
        return future;
    }

    /** Returns whether a caller waits for a change. */
    public boolean isRequested() {
        return !changes.isIdle();
    }

    @Override
    protected State state() {
        return changes.isIdle() && storageIds.isIdle() ? State.IDLE : State.BUSY;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return pollWhile(state() == State.BUSY, nowNanos);
    }

    @Override
    protected void afterProposals(long nowNanos) {
        Progress progress = loop.progress();
        boolean knowsVersion = loop.appliedState().hasAppliedInheritedLog();
        if (isRequested()) {
            // A change invites processes, needs fresh reports of the versions, and runs at full speed.
            loop.activateAll();
            loop.peers().recheckAll();
            if (knowsVersion) {
                changes.start(current.get(), progress);
            }
        }
        storageIds.start(current.get(), progress, knowsVersion && !changes.isSubmitted());
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        changes.afterPoll(progress, nowNanos);
    }

    @Override
    protected void onStop(ConsensusException.Halted reason) {
        changes.close(reason);
    }
}

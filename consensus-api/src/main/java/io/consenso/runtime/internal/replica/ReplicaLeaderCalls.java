// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.internal.calls.LeaderCalls;
import java.util.concurrent.CompletableFuture;

/** Runs the {@link LeaderCalls} of a replica. Any thread. */
public final class ReplicaLeaderCalls extends LeaderCalls {
    private final RunningReplica running;

    public ReplicaLeaderCalls(RunningReplica running) {
        this.running = running;
    }

    @Override
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return running.administer(() -> running.transferLeadership(to));
    }

    @Override
    public CompletableFuture<Membership> changeMembership(Membership requested) {
        return running.administer(() -> running.changeMembership(requested, false));
    }

    @Override
    public CompletableFuture<Membership> forceMembership(Membership requested) {
        return running.administer(() -> running.changeMembership(requested, true));
    }

    @Override
    public CompletableFuture<Membership> replaceStorage(PeerId peer) {
        return running.administer(() -> running.replaceStorage(peer));
    }
}

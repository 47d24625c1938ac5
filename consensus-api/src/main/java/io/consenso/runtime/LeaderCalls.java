// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Internal;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.replica.RunningReplica;
import java.util.concurrent.CompletableFuture;

/**
 * The calls of {@link io.consenso.GroupAdmin} on one replica, which does not forward them. They fail with {@code NotLeader}
 * unless that replica leads. So a request that is based on what one leader knows never reaches the next leader.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class LeaderCalls {
    private final RunningReplica running;

    LeaderCalls(RunningReplica running) {
        this.running = running;
    }

    /** Returns the calls of this replica. */
    public static LeaderCalls of(Replica replica) {
        return replica.leaderCalls();
    }

    /** Hands leadership over to this voter. */
    public CompletableFuture<Void> transferLeadership(PeerId to) {
        return running.administer(() -> running.transferLeadership(to));
    }

    /** Changes the members. */
    public CompletableFuture<Membership> changeMembership(Membership requested) {
        return running.administer(() -> running.changeMembership(requested, false));
    }

    /** Changes the members, even if too few of the new voters answer. */
    public CompletableFuture<Membership> forceMembership(Membership requested) {
        return running.administer(() -> running.changeMembership(requested, true));
    }

    /**
     * Replaces the lost storage of a member.
     *
     * @throws IllegalArgumentException if the peer is not a member, or if the group cannot do without it
     */
    public CompletableFuture<Membership> replaceStorage(PeerId peer) {
        return running.administer(() -> running.replaceStorage(peer));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.GroupCalls;
import io.consenso.Membership;
import io.consenso.PeerId;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The calls of {@link io.consenso.GroupAdmin} on one replica, which does not forward them. They fail with {@code NotLeader}
 * unless that replica leads. So a request that is based on what one leader knows never reaches the next leader.
 */
public abstract class LeaderCalls {
    private static volatile @Nullable Function<GroupCalls, LeaderCalls> finder;

    /** Sets how {@link #of} finds the calls. The class {@code Replica} does that when it is loaded. */
    public static void findWith(Function<GroupCalls, LeaderCalls> function) {
        finder = function;
    }

    /** Returns the calls of a {@code Replica}. */
    public static LeaderCalls of(GroupCalls replica) {
        return Objects.requireNonNull(finder).apply(replica);
    }

    public abstract CompletableFuture<Void> transferLeadership(PeerId to);

    public abstract CompletableFuture<Membership> changeMembership(Membership requested);

    public abstract CompletableFuture<Membership> forceMembership(Membership requested);

    /** Throws {@link IllegalArgumentException} if the peer is not a member, or if the group cannot do without it. */
    public abstract CompletableFuture<Membership> replaceStorage(PeerId peer);
}

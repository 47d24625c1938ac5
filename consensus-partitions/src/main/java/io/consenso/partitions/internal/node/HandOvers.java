// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Duty;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Gives leadership to the nodes that the directory prefers, a few partitions at a time. Lane of the agent only. */
final class HandOvers {
    private static final int OPEN_MAX = 8;

    private final Settings settings;
    private final Host host;
    private final Runnable onEnd;
    private final Map<Integer, Attempt> attempts = new HashMap<>();

    private record Attempt(long atNanos, CompletableFuture<PeerId> result) {}

    HandOvers(Settings settings, Host host, Runnable onEnd) {
        this.settings = settings;
        this.host = host;
        this.onEnd = onEnd;
    }

    /** Returns whether this replica leads although another one should. Hands over if it is time. */
    boolean follow(Duty duty, Replica replica, Status status) {
        if (status.role() != Role.LEADER
                || duty.getLeader().isEmpty()
                || duty.getLeader().equals(replica.node().self().value())) {
            return false;
        }
        long nowNanos = host.nanoTime();
        // Commands wait during an attempt, so one that fails is not repeated soon.
        attempts.values()
                .removeIf(attempt -> attempt.result().isDone()
                        && (!attempt.result().isCompletedExceptionally()
                                || nowNanos - attempt.atNanos() > settings.patienceNanos()));
        Membership members = status.membership();
        // A new leader would have to begin the change of the members again.
        boolean isAtRest = members.change().isEmpty()
                && members.voters().stream().map(PeerId::value).toList().equals(duty.getWantedList());
        long open = attempts.values().stream()
                .filter(attempt -> !attempt.result().isDone())
                .count();
        if (isAtRest
                && duty.getWantedList().contains(duty.getLeader())
                && open < OPEN_MAX
                && !attempts.containsKey(duty.getPartition())) {
            CompletableFuture<PeerId> result = replica.admin().transferLeadership(PeerId.of(duty.getLeader()));
            attempts.put(duty.getPartition(), new Attempt(nowNanos, result));
            var unused = result.whenComplete((leader, failure) -> onEnd.run());
        }
        return true;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Duty;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Gives leadership to the nodes that the directory prefers, a few partitions at a time. Lane of the agent only. */
final class LeadershipTransfers {
    /** The most transfers in progress. Each takes a few round trips, so slow nodes get fewer transfers. */
    private static final int OPEN_MAX = 2;

    private final Settings settings;
    private final Host host;
    private final Runnable onEnd;
    private final Map<Integer, Attempt> attempts = new HashMap<>();

    /** The partitions that wait for the end of another attempt. */
    private final NavigableSet<Integer> waiting = new TreeSet<>();

    private record Attempt(long atNanos, CompletableFuture<PeerId> result) {}

    LeadershipTransfers(Settings settings, Host host, Runnable onEnd) {
        this.settings = settings;
        this.host = host;
        this.onEnd = onEnd;
    }

    /** Returns the partition to visit after the end of an attempt, if any. */
    List<Integer> takeNext() {
        return Stream.ofNullable(waiting.pollFirst()).toList();
    }

    /** Returns whether this replica leads although another one should. Hands over if it is time. */
    boolean onDuty(Duty duty, Replica replica, Status status) {
        waiting.remove(duty.getPartition());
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
                                || nowNanos - attempt.atNanos() > settings.graceNanos()));
        Membership members = status.membership();
        // A new leader would have to begin the change of the members again.
        boolean isAtRest =
                members.change().isEmpty() && HeldReplica.ids(members.voters()).equals(duty.getWantedList());
        if (isAtRest
                && duty.getWantedList().contains(duty.getLeader())
                && !attempts.containsKey(duty.getPartition())
                && !NodeAccess.isSlowLeader(replica, PeerId.of(duty.getLeader()))) {
            beginOrWait(duty, replica, nowNanos);
        }
        return true;
    }

    /**
     * Begins a transfer if the limit allows it. A failure may mean overload, so a failed transfer counts towards the
     * limit for as long as a transfer that hangs.
     */
    private void beginOrWait(Duty duty, Replica replica, long nowNanos) {
        long open = attempts.values().stream()
                .filter(attempt -> nowNanos - attempt.atNanos() < settings.freshNanos())
                .count();
        if (open < OPEN_MAX) {
            CompletableFuture<PeerId> result = replica.admin().transferLeadership(PeerId.of(duty.getLeader()));
            attempts.put(duty.getPartition(), new Attempt(nowNanos, result));
            var _ = result.whenComplete((_, _) -> onEnd.run());
        } else {
            waiting.add(duty.getPartition());
        }
    }
}

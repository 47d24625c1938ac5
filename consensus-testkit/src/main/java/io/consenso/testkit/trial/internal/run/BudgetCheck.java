// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Checks the memory budget of each node: it counts what the replicas hold, no share is exceeded by more than {@link
 * MemoryBudget} allows, and all memory comes back. Gives some runs a budget that their load exhausts.
 */
final class BudgetCheck {
    private static final Duration INTERVAL = Duration.ofMillis(200);
    private static final long SMALL_BYTES = 64 << 10;

    /** Of each group in each share, with the remote client. */
    private static final int ACCOUNTS_MAX = 4;

    /** What a replica accepts of small frames, whatever the budget says. */
    private static final long SMALL_FRAMES_BYTES = 257 << 10;

    /** Multi-Paxos appends this many empty entries at once when the voters change, whatever the budget says. */
    private static final long EMPTY_ENTRIES = 1024;

    private static final int ENTRY_HEADER_BYTES = 32;
    private static final int ENTRY_OBJECT_BYTES = 96;

    /** No request takes less. */
    private static final int REQUEST_BYTES_MIN = 160;

    private final Simulation simulation;
    private final Verdict verdict;
    private final List<? extends SimulatedCluster<?>> groups;
    private final long itemBytesMax;
    private boolean wasExhausted;

    BudgetCheck(
            TrialPlan<?> plan,
            boolean isActive,
            Nodes nodes,
            Environment environment,
            List<? extends SimulatedCluster<?>> groups) {
        simulation = nodes.simulation();
        verdict = nodes.verdict();
        this.groups = groups;
        itemBytesMax = environment.entryBytesMax(isActive);
        RandomGenerator random = simulation.random("budget");
        boolean mayBeSmall = plan.engine().drawsLimits() && !environment.hasLongReplies();
        if (mayBeSmall && random.nextInt(environment.hasSmallLimits() ? 2 : 6) == 0) {
            NodeOptions small = NodeOptions.builder()
                    .memoryBytesMax(SMALL_BYTES << random.nextInt(2))
                    .build();
            groups.forEach(group -> group.nodeOptions(small));
        }
    }

    /** Checks all nodes now, and then repeatedly. */
    void watch() {
        for (PeerId peer : peers()) {
            budget(peer).flatMap(budget -> excess(peer, budget)).ifPresent(excess -> {
                verdict.found(new AssertionError("the memory budget of " + peer + " " + excess));
            });
        }
        simulation.after(INTERVAL, this::watch);
    }

    private Optional<String> excess(PeerId peer, MemoryBudget budget) {
        wasExhausted |= budget.refusals() > 0;
        long headers = EMPTY_ENTRIES
                * ENTRY_HEADER_BYTES
                * replicas(peer).stream()
                        .filter(replica -> replica.status().engine().contains("paxos"))
                        .count();
        for (Use use : Use.all()) {
            long objects = use.equals(Use.UNSYNCED) ? groups.size() * EMPTY_ENTRIES * ENTRY_OBJECT_BYTES + headers : 0;
            if (budget.usedBytes(use) > budget.bytesMax(use) + allowance(use) + objects) {
                return Optional.of(
                        "has " + budget.usedBytes(use) + " bytes of " + use + " in a share of " + budget.bytesMax(use));
            }
        }
        List<Status> running = replicas(peer).stream()
                .filter(replica -> replica.health().isLive())
                .map(Replica::status)
                .toList();
        long unsynced = running.stream().mapToLong(Status::unsyncedBytes).sum();
        if (unsynced > budget.usedBytes(Use.UNSYNCED)) {
            return Optional.of("does not count all " + unsynced + " unsynced bytes");
        }
        if (unsynced > budget.bytesMax(Use.UNSYNCED) + allowance(Use.UNSYNCED) + headers) {
            return Optional.of("admits " + unsynced + " unsynced bytes to a share of " + budget.bytesMax(Use.UNSYNCED));
        }
        long pending = running.stream().mapToLong(Status::pending).sum();
        long counted = budget.usedBytes(Use.LOCAL_REQUESTS) + budget.usedBytes(Use.CLIENT_REQUESTS);
        return pending * REQUEST_BYTES_MIN > counted
                ? Optional.of("does not count all " + pending + " requests")
                : Optional.empty();
    }

    private long allowance(Use use) {
        long guaranteed =
                ACCOUNTS_MAX * MemoryBudget.GUARANTEED_BYTES + (use.equals(Use.INBOX) ? SMALL_FRAMES_BYTES : 0);
        // A leader reserves for two entries at once, before it knows their length.
        return groups.size() * guaranteed + 2 * itemBytesMax;
    }

    /** Without requests, a node keeps only durable entries and stored replies. */
    void requireIdle(Duration limit) {
        for (PeerId peer : peers()) {
            if (!verdict.passUntil(() -> held(peer, false).isEmpty(), limit)) {
                throw new AssertionError("the idle node " + peer + " holds memory: " + held(peer, false));
            }
        }
    }

    /** A node whose replicas are closed keeps nothing. */
    void requireEmpty() {
        for (PeerId peer : peers()) {
            if (!held(peer, true).isEmpty()) {
                throw new AssertionError("the closed replicas of " + peer + " hold memory: " + held(peer, true));
            }
        }
    }

    private List<String> held(PeerId peer, boolean withCaches) {
        return budget(peer).stream()
                .flatMap(budget -> Use.all().stream()
                        .filter(use -> withCaches
                                || !List.of(Use.CACHE, Use.STORED_REPLIES).contains(use))
                        .filter(use -> budget.usedBytes(use) != 0)
                        .map(use -> budget.usedBytes(use) + " bytes of " + use))
                .toList();
    }

    /** Returns whether a budget has refused anything. */
    boolean wasExhausted() {
        return wasExhausted;
    }

    private List<PeerId> peers() {
        return groups.getFirst().peers();
    }

    private List<Replica> replicas(PeerId peer) {
        return groups.stream().flatMap(group -> group.replica(peer).stream()).toList();
    }

    private Optional<MemoryBudget> budget(PeerId peer) {
        return replicas(peer).stream().findFirst().map(replica -> replica.node().budget());
    }
}

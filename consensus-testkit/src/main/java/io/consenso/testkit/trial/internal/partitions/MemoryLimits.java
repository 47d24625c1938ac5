// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.testkit.trial.internal.check.CheckedMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/** Gives the nodes a small memory budget and short feeds, and checks that their calls to all partitions draw from it. */
final class MemoryLimits {
    private static final long SMALL_BYTES = 128 << 10;

    /** A client has an account for commands, one for queries, and one for queries that renew a lease. */
    private static final int ACCOUNTS_PER_CLIENT = 3;

    private static final List<Use> REQUESTS =
            List.of(Use.LOCAL_REQUESTS, Use.CLIENT_REQUESTS, Use.FORWARDED, Use.CLIENT_OUTPUT);

    private final RunContext run;
    private final RandomGenerator random;
    private final NodeOptions options;
    private final long feedBytes;

    MemoryLimits(RunContext run) {
        this.run = run;
        random = run.simulation().random("budget");
        options = NodeOptions.builder()
                .memoryBytesMax(SMALL_BYTES << random.nextInt(3))
                .build();
        feedBytes = 256L << random.nextInt(4);
    }

    ReplicaOptions limit(ReplicaOptions replicas) {
        return replicas.toBuilder()
                .feedBytesMax(feedBytes)
                .feedRetentionBytes(2 * feedBytes)
                .build();
    }

    NodeOptions options() {
        return options;
    }

    /** Overloads a node. The partitions must be at rest, and the clients must have stopped. */
    void check() {
        PeerId node = Shape.oneOf(random, run.lists().newest());
        run.operator().note("overloads " + node + ", whose budget has " + options.memoryBytesMax() + " bytes");
        run.operator().count("runs that exhaust a budget");
        Recovery recovery = run.recovery();
        List<CompletableFuture<Bytes>> calls = new ArrayList<>();
        run.simulation().node(node).run(() -> overload(node, calls));
        recovery.require(
                recovery.within(
                        Recovery.INTERVALS_TO_SERVE, () -> calls.stream().allMatch(CompletableFuture::isDone)),
                "a call of the overloaded node " + node + " is never answered");
        recovery.servesExcept("after an overload", Set.of());
        boolean isReturned = recovery.within(Recovery.INTERVALS_TO_SERVE, () -> held().isEmpty());
        recovery.require(isReturned, "idle nodes hold memory: " + held());
    }

    /** Sends twice as much as the node may accept, evenly to all partitions. */
    private void overload(PeerId node, List<CompletableFuture<Bytes>> calls) {
        Partitions partitions = run.cluster().on(node).orElseThrow();
        MemoryBudget budget = run.cluster().node(node).orElseThrow().budget();
        long each = CheckedMachine.BALLAST.length();
        long allowed = budget.bytesMax(Use.LOCAL_REQUESTS)
                + each
                + (long) partitions.count() * ACCOUNTS_PER_CLIENT * MemoryBudget.GUARANTEED_BYTES;
        while (calls.size() * each < 2 * allowed) {
            calls.add(partitions
                    .partition(calls.size() % partitions.count())
                    .query(CheckedMachine.BALLAST, ReadMode.LINEARIZABLE));
        }
        long waiting = each * calls.stream().filter(call -> !call.isDone()).count();
        if (waiting > allowed) {
            throw new AssertionError("the memory budget of " + node + " admits " + waiting
                    + " bytes of calls to a share of " + budget.bytesMax(Use.LOCAL_REQUESTS));
        }
    }

    private List<String> held() {
        return run.cluster()
                .nodes()
                .flatMap(node -> REQUESTS.stream()
                        .filter(use -> node.budget().usedBytes(use) != 0)
                        .map(use -> node.budget().usedBytes(use) + " bytes of " + use + " on " + node.self()))
                .toList();
    }
}

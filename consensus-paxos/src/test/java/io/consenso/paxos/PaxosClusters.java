// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.paxos.PaxosOptions.QuorumSizes;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineCluster;
import java.time.Duration;
import java.util.Set;

/** Creates clusters of Paxos engines without a runtime. */
final class PaxosClusters {
    static final long T = Duration.ofSeconds(1).toNanos();
    static final PaxosOptions OPTIONS =
            PaxosOptions.builder().electionTimeout(Duration.ofNanos(T)).build();

    private PaxosClusters() {}

    static EngineCluster<Message> of(int size, long seed) {
        return of(size, seed, OPTIONS);
    }

    static EngineCluster<Message> of(int size, long seed, PaxosOptions options) {
        return of(size, Set.of(), seed, options);
    }

    /** Returns a started cluster in which the replicas with these numbers are witnesses. */
    static EngineCluster<Message> withWitnesses(int size, Set<Integer> witnesses) {
        return of(size, witnesses, 1, OPTIONS).start();
    }

    private static EngineCluster<Message> of(int size, Set<Integer> witnesses, long seed, PaxosOptions options) {
        EngineCluster<Message> cluster = new EngineCluster<>(
                new Paxos.Factory(options),
                size,
                witnesses,
                seed,
                durable -> PaxosQuorums.watching(
                        durable,
                        voters -> sizes(options, voters).election(),
                        voters -> sizes(options, voters).write(),
                        options.slotsMax()));
        cluster.invariants()
                .quorum((membership, holders) -> PaxosQuorums.isAnyQuorum(
                        membership, holders, voters -> sizes(options, voters).write()));
        return cluster;
    }

    private static QuorumSizes sizes(PaxosOptions options, int voters) {
        return options.quorums().orElse(new QuorumSizes(voters / 2 + 1, voters / 2 + 1));
    }

    static EngineCluster<Message> started(int size) {
        return of(size, 1).start();
    }

    /** Returns a cluster whose first replica is the leader. */
    static EngineCluster<Message> ledByFirst(int size) {
        EngineCluster<Message> cluster = started(size);
        cluster.elect(cluster.n(1));
        return cluster;
    }
}

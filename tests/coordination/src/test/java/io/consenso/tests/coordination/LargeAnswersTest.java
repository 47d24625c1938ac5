// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests answers that exceed the memory budget, on a replica with leases and views whose callbacks are quick. */
class LargeAnswersTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Bytes LARGE = Bytes.wrap(new byte[1_000_000]);
    private static final int LANES = 4;

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Viewable> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 3, Viewable::new)
            .options(ReplicaOptions.builder().parallelQueriesMax(LANES).build())
            .nodeOptions(NodeOptions.builder().memoryBytesMax(4_000_000).build())
            .start();
    private final SimulatedNode process = cluster.node(cluster.awaitLeader(LIMIT));
    private final Replica replica = cluster.replica(process.peer()).orElseThrow();

    private static final class Viewable extends ForwardingState implements ViewableState {
        Viewable() {
            super(new CoordinationMachine());
        }

        @Override
        public StateView view(long index) {
            return _ -> LARGE;
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void anAnswerPassesWhileACommandUsesUpTheBudget() {
        CompletableFuture<Bytes> answer = process.call(() -> {
            var _ = replica.propose(LARGE);
            return query();
        });
        assertThat(cluster.await(answer, LIMIT).length()).isEqualTo(LARGE.length());
    }

    @Test
    void aBurstOfAnswersPasses() {
        for (int round = 0; round < 2; round++) {
            CompletableFuture<Void> answered = process.call(() -> {
                List<CompletableFuture<Bytes>> answers =
                        Stream.generate(this::query).limit(25 * LANES).toList();
                return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
            });
            simulation.run(Duration.ofMillis(50));
            assertThat(answered).isCompleted();
        }
    }

    private CompletableFuture<Bytes> query() {
        return replica.query(Bytes.EMPTY, ReadMode.LOCAL);
    }
}

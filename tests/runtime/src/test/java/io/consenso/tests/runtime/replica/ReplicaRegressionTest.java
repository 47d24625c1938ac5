// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reproduces bugs that the simulator and real processes found. The election timeout of the engine is one second. */
class ReplicaRegressionTest extends EngineTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Test
    void aCommandWhoseSessionExpiredBehindASnapshotIsNotSentAgain() {
        try (Simulation simulation = new Simulation(27)) {
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(simulation, engine(), 3, JournalMachine::new)
                    .options(ReplicaOptions.builder()
                            .requestTimeout(LONG)
                            .sessionTtl(Duration.ofMinutes(1))
                            .trailingEntries(0)
                            .build())
                    .start();
            PeerId leader = cluster.awaitLeader(LONG);
            PeerId lagging = cluster.peers().stream()
                    .filter(peer -> !peer.equals(leader))
                    .findFirst()
                    .orElseThrow();
            cluster.await(cluster.propose(lagging, Bytes.ofLong(1)), LONG);

            cluster.peers().stream()
                    .filter(peer -> !peer.equals(lagging))
                    .forEach(peer -> simulation.network().cutOneWay(peer, lagging));
            CompletableFuture<Bytes> lost = cluster.propose(lagging, Bytes.ofLong(2));
            simulation.run(Duration.ofMillis(200));
            assertThat(cluster.machine(leader).size()).isEqualTo(2);

            cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofHours(2)));
            for (int i = 0; i < 5; i++) {
                cluster.await(cluster.propose(leader, Bytes.ofLong(100 + i)), LONG);
            }
            cluster.await(cluster.checkpoint(leader), LONG);
            simulation.network().heal();
            cluster.awaitConverged(LONG);

            assertThatThrownBy(() -> cluster.await(lost, LONG)).isInstanceOf(ConsensusException.OutcomeUnknown.class);
            simulation.run(Duration.ofSeconds(10));
            assertThat(cluster.machine(leader).commands().stream()
                            .filter(command -> command.payload().equals(Bytes.ofLong(2))))
                    .hasSize(1);
            assertThat(cluster.await(cluster.propose(lagging, Bytes.ofLong(3)), LONG))
                    .isNotNull();
        }
    }

    /**
     * A candidate is never elected if it repeats its requests before the answers can arrive, and then ignores these
     * answers.
     */
    @Test
    void aLeaderIsElectedWhereARoundTripTakesAThirdOfTheElectionTimeout() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            try (Simulation simulation = new Simulation(seed)) {
                simulation
                        .network()
                        .options(LinkOptions.reliable().withDelay(Duration.ofMillis(165), Duration.ofMillis(1)));
                SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(
                                simulation, engine(), 3, JournalMachine::new)
                        .start();
                assertThat(cluster.awaitLeader(Duration.ofSeconds(10))).isNotNull();
            }
        }
    }

    /**
     * Commands with a short deadline expired one after the other. Each time, the wait for the session that they all
     * needed started again.
     */
    @Test
    void aReplicaWhoseRequestForASessionWasLostAsksAgainHoweverSoonItsCommandsGiveUp() {
        try (Simulation simulation = new Simulation(31)) {
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(simulation, engine(), 3, JournalMachine::new)
                    .options(ReplicaOptions.builder()
                            .requestTimeout(Duration.ofMillis(500))
                            .build())
                    .start();
            PeerId leader = cluster.awaitLeader(LONG);
            cluster.await(cluster.propose(leader, Bytes.ofLong(1)), LONG);
            PeerId other = cluster.peers().stream()
                    .filter(peer -> !peer.equals(leader))
                    .findFirst()
                    .orElseThrow();

            simulation.network().cutOneWay(other, leader);
            CompletableFuture<Bytes> lost = cluster.propose(other, Bytes.ofLong(2));
            simulation.run(Duration.ofMillis(50));
            simulation.network().heal();
            assertThatThrownBy(() -> cluster.await(lost, LONG)).isInstanceOf(ConsensusException.NotLeader.class);

            assertThatThrownBy(() -> cluster.await(cluster.propose(other, Bytes.ofLong(3)), LONG))
                    .isInstanceOf(ConsensusException.NotLeader.class);
            assertThat(cluster.await(cluster.propose(other, Bytes.ofLong(4)), LONG))
                    .isNotNull();
        }
    }

    @Test
    void aKilledLeaderWhoseConnectionsCloseIsReplacedWellWithinAnElectionTimeout() {
        int slow = 0;
        for (long seed = 1; seed <= Seeds.share(60); seed++) {
            Duration took = failOver(seed, 1);
            // Sometimes two replicas request votes at the same time and split them. One of them soon tries again.
            assertThat(took).as("seed %s", seed).isLessThan(Duration.ofMillis(600));
            slow += took.compareTo(Duration.ofMillis(300)) < 0 ? 0 : 1;
        }
        assertThat(slow).isLessThanOrEqualTo(3);
    }

    /**
     * In real processes, some fail-overs took nearly two election timeouts. Replicas that noticed the closed connection
     * requested votes immediately, but the others refused them. They then waited as long as after a lost election.
     */
    @Test
    @Tag("long")
    void aKilledLeaderWhoseEndOnlySomeNoticeIsReplacedSoonAfterOneElectionTimeout() {
        List<Duration> sorted = LongStream.rangeClosed(1, 60)
                .mapToObj(seed -> failOver(seed, 0.5))
                .sorted()
                .toList();
        assertThat(sorted.get(sorted.size() / 2)).isLessThan(Duration.ofMillis(1_150));
    }

    /** Returns the time from the kill of a busy leader to the election of the next one. */
    private Duration failOver(long seed, double disconnectHints) {
        try (Simulation simulation = new Simulation(seed)) {
            simulation.network().disconnectHints(disconnectHints);
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(simulation, engine(), 3, JournalMachine::new)
                    .start();
            PeerId leader = cluster.awaitLeader(LONG);
            for (int i = 0; i < 20; i++) {
                for (PeerId peer : cluster.peers()) {
                    var _ = cluster.propose(peer, Bytes.ofLong(i));
                }
                simulation.run(Duration.ofMillis(1));
            }
            long killedAt = simulation.now();
            cluster.node(leader).kill();
            // As with TCP, no message of the killed process arrives after its connections were closed.
            simulation.network().isolate(leader);
            assertThat(simulation.runUntil(
                            () -> cluster.leader()
                                    .filter(next -> !next.equals(leader))
                                    .isPresent(),
                            LONG))
                    .isTrue();
            return Duration.ofNanos(simulation.now() - killedAt);
        }
    }

    @Test
    void aReplicaWhoseTaskThrowsAnErrorHalts() {
        try (Simulation simulation = new Simulation(1)) {
            AtomicBoolean isOutOfMemory = new AtomicBoolean();
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(simulation, engine(), 1, JournalMachine::new)
                    .host((_, host) -> new ForwardingHost(host) {
                        @Override
                        public long nanoTime() {
                            if (isOutOfMemory.getAndSet(false)) {
                                throw new OutOfMemoryError("expected by the test");
                            }
                            return super.nanoTime();
                        }
                    })
                    .start();
            PeerId only = cluster.awaitLeader(LONG);
            simulation.run(Duration.ofSeconds(1));

            // The task of the apply lane reads the clock next.
            var _ = cluster.checkpoint(only);
            isOutOfMemory.set(true);

            simulation.run(Duration.ofSeconds(1));
            assertThat(cluster.halted().get(only)).isInstanceOf(OutOfMemoryError.class);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.MigratingState;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingState;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReplicaMetricsTest {
    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<RegisterMachine> cluster = SimulatedCluster.of(
                    simulation, Raft.engine(), 3, RegisterMachine::new)
            .start();
    private final PeerId leader = cluster.awaitLeader(Duration.ofSeconds(10));
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final ReplicaMetrics metrics =
            new ReplicaMetrics(cluster.replica(leader).orElseThrow(), "g", leader);

    ReplicaMetricsTest() {
        metrics.bindTo(registry);
        simulation.run(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private List<Double> values(String... names) {
        return Stream.of(names)
                .map(name -> registry.get("consenso." + name)
                        .tag("node", leader.value())
                        .gauge()
                        .value())
                .toList();
    }

    @Test
    void theMetersFollowTheReplicaUntilTheyAreClosed() {
        assertThat(values("live", "ready", "leader", "voters")).containsExactly(1.0, 1.0, 1.0, 3.0);
        assertThat(registry.get("consenso.fsync").functionTimer().mean(TimeUnit.MILLISECONDS))
                .isBetween(0.01, 100.0);

        cluster.peers().stream().filter(peer -> !peer.equals(leader)).forEach(cluster::crash);
        simulation.run(Duration.ofSeconds(5));
        assertThat(values("live", "ready", "leader")).containsExactly(1.0, 0.0, 0.0);

        metrics.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void onlyALeaderSaysHowManyFailuresAreTolerated() {
        assertThat(values("tolerated.failures", "advice")).containsExactly(1.0, 0.0);

        cluster.replica(leader).orElseThrow().advise(Optional.of("waits"));
        simulation.network().isolate(leader);
        simulation.run(Duration.ofSeconds(5));
        assertThat(values("tolerated.failures", "advice")).containsExactly(Double.NaN, 1.0);
    }

    /** The first part covers three rows, and the second one cannot be planned. */
    private static final class Stuck extends ForwardingState implements MigratingState {
        private boolean hasPart;

        Stuck() {
            super(new RegisterMachine());
        }

        @Override
        public Set<Integer> migrationVersions() {
            return Set.of(2);
        }

        @Override
        public Part planPart(int version, int rowsMax) {
            if (hasPart) {
                throw new IllegalStateException("stuck");
            }
            return new Part(Bytes.EMPTY, 3, 7);
        }

        @Override
        public void applyPart(int version, Bytes changes) {
            hasPart = true;
        }
    }

    @Test
    void aMigrationShowsItsProgressAndItsFailure() {
        String[] names = {"migration.version", "migration.rows.done", "migration.rows.left", "migration.stopped"};
        assertThat(values(names)).containsOnly(0.0);
        metrics.close();

        try (var other = new Simulation(2)) {
            SimulatedCluster<Stuck> stuck = SimulatedCluster.of(other, Raft.engine(), 1, Stuck::new)
                    .options(ReplicaOptions.builder().version(2).build())
                    .start();
            PeerId only = stuck.awaitLeader(Duration.ofSeconds(10));
            new ReplicaMetrics(stuck.replica(only).orElseThrow(), "stuck", leader).bindTo(registry);
            other.run(Duration.ofSeconds(5));

            assertThat(values(names)).containsExactly(2.0, 3.0, 7.0, 1.0);
            assertThat(values("ready", "application.version")).containsExactly(1.0, 1.0);
        }
    }

    @Test
    void theVersionOfTheApplicationIsThatOfTheGroup() {
        assertThat(values("application.version")).containsExactly(1.0);
        metrics.close();

        try (var other = new Simulation(2)) {
            SimulatedCluster<RegisterMachine> newer = SimulatedCluster.of(other, Raft.engine(), 1, RegisterMachine::new)
                    .options(ReplicaOptions.builder().version(3).build())
                    .start();
            PeerId only = newer.awaitLeader(Duration.ofSeconds(10));
            new ReplicaMetrics(newer.replica(only).orElseThrow(), "newer", leader).bindTo(registry);
            other.run(Duration.ofSeconds(5));

            assertThat(values("application.version")).containsExactly(3.0);
        }
    }

    private FunctionTimer timer(String name) {
        return registry.get("consenso." + name + ".latency").functionTimer();
    }

    @Test
    void everySixteenthRequestIsTimed() {
        Replica replica = cluster.replica(leader).orElseThrow();
        for (int i = 0; i < 33; i++) {
            cluster.await(cluster.propose(leader, Bytes.EMPTY), Duration.ofSeconds(5));
            cluster.await(cluster.node(leader).call(() -> replica.query(Bytes.EMPTY)), Duration.ofSeconds(5));
        }
        assertThat(List.of(timer("command"), timer("query"))).allSatisfy(timer -> {
            assertThat(timer.count()).isEqualTo(3);
            assertThat(timer.mean(TimeUnit.MILLISECONDS)).isBetween(0.01, 100.0);
        });
    }

    @Test
    void theStateInMemoryHasTheSizeOfItsSnapshot() {
        assertThat(values("state.bytes", "rocksdb.memtable.bytes")).containsOnly(0.0);
        cluster.await(cluster.checkpoint(leader), Duration.ofSeconds(5));
        assertThat(values("state.bytes").getFirst()).isPositive();
    }

    @Test
    void aDamagedSnapshotKeepsItsSizeUnlessThatIsLost() {
        cluster.await(cluster.checkpoint(leader), Duration.ofSeconds(5));
        List<Double> intact = values("state.bytes");
        cluster.node(leader).disk().damageSnapshot(cluster.name());
        cluster.node(leader).disk().findDamage();
        assertThat(values("state.bytes")).isEqualTo(intact);

        cluster.node(leader).disk().damageSnapshotDescription(cluster.name());
        assertThat(values("state.bytes")).containsExactly(0.0);
    }

    private static final class Rejecting extends ForwardingState {
        Rejecting() {
            super(new RegisterMachine());
        }

        @Override
        public Bytes apply(Command command) {
            throw new ConsensusException.Rejected("no");
        }
    }

    @Test
    void rejectionsAndRefusalsAreCountedAndCommandsOfClientsAreTimed() {
        metrics.close();
        try (var other = new Simulation(2)) {
            SimulatedCluster<Rejecting> group = SimulatedCluster.of(other, Raft.engine(), 1, Rejecting::new)
                    .options(ReplicaOptions.builder().servesClients(true).build())
                    .start();
            PeerId only = group.awaitLeader(Duration.ofSeconds(10));
            new ReplicaMetrics(group.replica(only).orElseThrow(), "other", only).bindTo(registry);
            SimulatedNode remote = group.node(PeerId.of("remote"));
            remote.start();
            other.run(Duration.ofMillis(1));
            List<CompletableFuture<Bytes>> failing = List.of(
                    group.propose(only, Bytes.EMPTY),
                    remote.call(
                            () -> Client.open(remote.transport(), group.name(), ClientOptions.defaults(), remote.host())
                                    .propose(Bytes.EMPTY)),
                    group.propose(
                            only, Bytes.wrap(new byte[ReplicaOptions.defaults().commandBytesMax() + 1])));
            other.run(Duration.ofSeconds(5));

            assertThat(failing).allMatch(CompletableFuture::isCompletedExceptionally);
            assertThat(registry.get("consenso.rejections").functionCounter().count())
                    .isEqualTo(2);
            assertThat(registry.get("consenso.refusals").functionCounter().count())
                    .isEqualTo(1);
            assertThat(timer("command").count()).isEqualTo(2);
        }
    }

    @Test
    void eachReplicaThatProposesHasASession() {
        cluster.peers().forEach(peer -> cluster.await(cluster.propose(peer, Bytes.EMPTY), Duration.ofSeconds(5)));
        cluster.awaitConverged(Duration.ofSeconds(5));

        assertThat(values("sessions")).containsExactly(3.0);
    }

    @Test
    void damageIsReportedUntilItIsRepaired() {
        cluster.await(cluster.checkpoint(leader), Duration.ofSeconds(5));
        cluster.node(leader).disk().damageSnapshot(cluster.name());
        cluster.node(leader).disk().findDamage();
        assertThat(values("damaged", "ready")).containsExactly(1.0, 1.0);

        simulation.run(Duration.ofSeconds(1));
        assertThat(values("damaged")).containsExactly(0.0);
    }

    @Test
    void aReplicaWithOtherResultsShowsTheFirstSuchEntry() {
        cluster.await(cluster.propose(leader, Bytes.ofLong(1)), Duration.ofSeconds(5));
        simulation.run(Duration.ofSeconds(3));
        assertThat(values("divergences", "diverged.index")).containsExactly(0.0, 0.0);

        cluster.machine(leader).apply(new Command(1, 0, 0, 0, RegisterMachine.add("sum", 1)));
        cluster.await(cluster.propose(leader, RegisterMachine.add("sum", 1)), Duration.ofSeconds(5));
        long entry = cluster.status(leader).appliedIndex();
        simulation.run(Duration.ofSeconds(3));
        assertThat(values("divergences", "diverged.index", "live")).containsExactly(1.0, (double) entry, 1.0);
    }

    @Test
    void aHaltedLeaderIsNotReportedAsLeader() {
        // Without followers, it cannot hand over first.
        cluster.peers().stream().filter(peer -> !peer.equals(leader)).forEach(cluster::crash);
        cluster.node(leader).disk().failNextWrite(new IOException("expected by the test"));
        var _ = cluster.propose(leader, Bytes.EMPTY);
        simulation.runUntil(() -> cluster.status(leader).fault().isPresent(), Duration.ofSeconds(5));
        assertThat(values("live", "ready", "leader")).containsExactly(0.0, 0.0, 0.0);
    }

    @Test
    void aClosedLeaderIsNotReportedAsLeader() {
        cluster.peers().stream().filter(peer -> !peer.equals(leader)).forEach(cluster::crash);
        cluster.node(leader).run(cluster.replica(leader).orElseThrow()::close);
        assertThat(values("live", "ready", "leader")).containsExactly(0.0, 0.0, 0.0);
    }
}

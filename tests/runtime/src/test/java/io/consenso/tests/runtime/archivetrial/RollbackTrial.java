// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import static io.consenso.tests.runtime.archivetrial.Setting.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.SimpleStateMachine;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Deploys a faulty build to an idle group, and rolls it back. Each time before that rollout must give the sum of the
 * commands up to that time. No reply shows the fault, so only the choice of the snapshot keeps it out of a restore.
 */
final class RollbackTrial {
    private final Setting setting;
    private final RandomGenerator random;
    private final Simulation simulation;
    private final MemoryArchiveStore archive = new MemoryArchiveStore();
    private final SimulatedCluster<Balance> cluster;
    private final List<String> course = new ArrayList<>();
    private final List<Noted> model = new ArrayList<>();
    private long sum;
    private boolean isFaulty;

    private record Noted(Instant time, long sum) {}

    /** The faulty build drops the cents, both from a snapshot and from the commands that it applies again. */
    private static final class Balance extends SimpleStateMachine<Long, Long> {
        private final long unit;
        private long cents;

        Balance(boolean isFaulty) {
            super(Codec.LONG, Codec.LONG);
            unit = isFaulty ? 100 : 1;
        }

        @Override
        protected Long apply(Long amount) {
            cents += amount - amount % unit;
            return amount;
        }

        @Override
        protected Long answer() {
            return cents;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(cents)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            long stored = Bytes.readFrom(in).toLong();
            cents = stored - stored % unit;
        }
    }

    private RollbackTrial(Setting setting, Simulation simulation, Protocol protocol) {
        this.setting = setting;
        this.simulation = simulation;
        random = setting.random();
        int size = random.nextInt(4) == 0 ? 1 : 3;
        cluster = SimulatedCluster.of(
                        simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), size, () -> new Balance(isFaulty))
                .options(ReplicaOptions.builder().archive(archive).build());
    }

    static void run(Setting setting, Protocol protocol) throws IOException {
        try (var simulation = new Simulation(setting.random().nextLong())) {
            new RollbackTrial(setting, simulation, protocol).check();
        }
    }

    private void check() throws IOException {
        cluster.start();
        for (int rounds = 1 + random.nextInt(4); rounds > 0; rounds--) {
            command();
            idleAndNote();
            if (random.nextInt(3) == 0) {
                rollOut(false);
                idleAndNote();
            }
        }
        for (int attempts = 1 + random.nextInt(2); attempts > 0; attempts--) {
            rollOut(true);
            idle();
            rollOut(false);
        }
        if (random.nextBoolean()) {
            command();
        }
        simulation.run(Duration.ofSeconds(70));
        for (Noted noted : model) {
            assertThat(restore(noted.time()))
                    .as("the restore of %s after %s", noted.time(), course)
                    .isEqualTo(noted.sum());
        }
    }

    private void command() {
        long amount = random.nextInt(10, 1_000);
        course.add("add " + amount);
        cluster.await(cluster.propose(cluster.awaitLeader(SOON), Bytes.ofLong(amount)), SOON);
        sum += amount;
    }

    private void idleAndNote() {
        idle();
        long millis = cluster.node(cluster.awaitLeader(SOON)).host().wallMillis();
        model.add(new Noted(Instant.ofEpochMilli(millis), sum));
        simulation.run(Duration.ofSeconds(1));
    }

    private void idle() {
        simulation.run(Duration.ofSeconds(setting.any(List.of(1, 10, 120))));
        if (random.nextBoolean()) {
            course.add("snapshot");
            cluster.await(cluster.checkpoint(cluster.awaitLeader(SOON)), SOON);
        }
    }

    private void rollOut(boolean faulty) {
        isFaulty = faulty;
        course.add(faulty ? "faulty build" : "good build");
        for (PeerId peer : cluster.peers()) {
            boolean isClean = random.nextBoolean();
            course.add((isClean ? "close " : "kill ") + peer);
            if (isClean) {
                cluster.await(
                        cluster.call(peer, replica -> {
                            replica.close();
                            return CompletableFuture.completedFuture(true);
                        }),
                        SOON);
            }
            cluster.node(peer).kill();
            cluster.restart(peer);
            simulation.run(Duration.ofMillis(random.nextInt(2_000, 20_000)));
        }
    }

    private long restore(Instant time) throws IOException {
        try (var own = new Simulation(random.nextLong())) {
            var restored = SimulatedCluster.of(
                    own, setting.anyProtocol().engine(Protocol.ELECTION_TIMEOUT), 1, () -> new Balance(false));
            SimulatedNode node = restored.nodes().getFirst();
            Backup.restoreArchive(archive, time.toString(), "", node.storage(), Setting.GROUP, node.peer());
            restored.start();
            return restored.await(restored.query(restored.awaitLeader(SOON), Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                    .toLong();
        }
    }
}

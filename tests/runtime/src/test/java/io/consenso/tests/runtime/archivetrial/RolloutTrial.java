// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import static io.consenso.tests.runtime.archivetrial.Setting.SOON;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.archivetrial.UnreliableArchive.Condition;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Rolls out one build after the other. After each rollout, the running build must restore the latest moment, and the
 * former build a time before the rollout. The restores accept no other outcome.
 */
final class RolloutTrial {
    private final Setting setting;
    private final RandomGenerator random;
    private final Simulation simulation;
    private final UnreliableArchive archive;
    private final SimulatedCluster<Account> cluster;
    private final List<String> course = new ArrayList<>();
    private final Set<Integer> migrations;
    private Build build = new Build(1, 0);
    private boolean isTolerant;

    private record Build(int version, long fee) {}

    private enum Rollout {
        /** Other outcomes in the same version. Commands pause, and each member stops with a snapshot. */
        FIX,
        /** A new version that keeps the old outcomes. */
        VERSION,
        /** Other outcomes in a new version, on which the members converge. */
        TOLERANT_VERSION,
        /** Other outcomes in the same version. The members may differ for good, so no rollout follows. */
        TOLERANT_FIX
    }

    private RolloutTrial(Setting setting, Simulation simulation, Protocol protocol) {
        this.setting = setting;
        this.simulation = simulation;
        random = setting.random();
        migrations = random.nextBoolean() ? Set.of(2, 3) : Set.of();
        archive = new UnreliableArchive(setting, simulation, new MemoryArchiveStore());
        int size = random.nextInt(4) == 0 ? 1 : 3;
        cluster = SimulatedCluster.of(
                        simulation,
                        protocol.engine(Protocol.ELECTION_TIMEOUT),
                        size,
                        () -> new Account(build.fee(), migrations))
                .options(peer -> ReplicaOptions.builder()
                        .version(build.version())
                        .haltOnDivergence(!isTolerant)
                        .archive(archive.seenBy(simulation.node(peer)))
                        .build());
    }

    static void run(Setting setting, Protocol protocol) throws IOException {
        try (var simulation = new Simulation(setting.random().nextLong())) {
            var trial = new RolloutTrial(setting, simulation, protocol);
            trial.cluster.start();
            for (Rollout rollout : trial.shuffled(List.of(Rollout.FIX, Rollout.VERSION, Rollout.TOLERANT_VERSION))) {
                trial.check(rollout);
            }
            trial.check(Rollout.TOLERANT_FIX);
        }
    }

    private void check(Rollout rollout) throws IOException {
        course.clear();
        course.add(rollout.name());
        boolean needsTolerance = rollout == Rollout.TOLERANT_VERSION || rollout == Rollout.TOLERANT_FIX;
        if (isTolerant != needsTolerance) {
            isTolerant = needsTolerance;
            cluster.peers().forEach(this::restart);
        }
        work(1 + random.nextInt(8));
        Build former = build;
        long sum = sum(cluster);
        Duration idle = Duration.ofSeconds(setting.any(List.of(1, 5, 60)));
        simulation.run(idle);
        Instant before = Instant.ofEpochMilli(nowMillis());
        simulation.run(idle);

        archive.set(setting.any(List.of(Condition.HEALTHY, Condition.HEALTHY, Condition.FLAKY, Condition.DOWN)));
        rollOut(rollout);
        archive.set(Condition.HEALTHY);
        work(random.nextInt(3));
        simulation.run(Duration.ofSeconds(40));
        assertThat(cluster.halted()).as("the halted members after %s", course).isEmpty();
        assertThat(cluster.status(cluster.awaitLeader(SOON)).version().application())
                .as("the version after %s", course)
                .isEqualTo(build.version());
        requireRestore(build, "latest", sum(cluster));
        requireRestore(former, before.toString(), sum);
    }

    private void rollOut(Rollout rollout) {
        boolean isRaised = rollout == Rollout.VERSION || rollout == Rollout.TOLERANT_VERSION;
        build = new Build(build.version() + (isRaised ? 1 : 0), build.fee() + (rollout == Rollout.VERSION ? 0 : 1));
        boolean isBusy = rollout != Rollout.FIX && random.nextBoolean();
        for (PeerId peer : shuffled(cluster.peers())) {
            if (random.nextBoolean()) {
                course.add("close");
                cluster.await(
                        cluster.call(peer, replica -> {
                            replica.close();
                            return CompletableFuture.completedFuture(true);
                        }),
                        SOON);
            } else if (rollout == Rollout.FIX) {
                cluster.await(cluster.checkpoint(peer), SOON);
            }
            restart(peer);
            work(isBusy ? 2 : 0);
        }
    }

    private void restart(PeerId peer) {
        course.add("restart " + peer);
        cluster.node(peer).kill();
        cluster.restart(peer);
        simulation.run(Duration.ofMillis(random.nextInt(2_000, 8_000)));
    }

    private void work(int commands) {
        for (int i = 0; i < commands; i++) {
            course.add("command");
            cluster.await(cluster.propose(cluster.awaitLeader(SOON), Bytes.ofLong(random.nextInt(10, 1_000))), SOON);
            simulation.run(Duration.ofMillis(random.nextInt(2_000)));
            if (random.nextInt(6) == 0) {
                PeerId peer = setting.any(cluster.peers());
                course.add("snapshot " + peer);
                cluster.await(cluster.checkpoint(peer), SOON);
            }
        }
    }

    private void requireRestore(Build by, String until, long expected) throws IOException {
        try (var own = new Simulation(random.nextLong())) {
            var restored = SimulatedCluster.of(
                            own,
                            setting.anyProtocol().engine(Protocol.ELECTION_TIMEOUT),
                            1,
                            () -> new Account(by.fee(), migrations))
                    .options(ReplicaOptions.builder()
                            .version(by.version())
                            .haltOnDivergence(true)
                            .build());
            SimulatedNode node = restored.nodes().getFirst();
            node.clock().stepWall(Duration.ofMillis(nowMillis() - node.host().wallMillis()));
            long index = Backup.restoreArchive(archive.copy(), until, "", node.storage(), Setting.GROUP, node.peer())
                    .index();
            restored.start();
            own.runUntil(
                    () -> restored.leader().isPresent() || !restored.halted().isEmpty(), SOON);
            String what = "the restore of " + until + " (entry " + index + ") by " + by + " after " + course
                    + ", with the snapshots "
                    + archive.copy().keys("/snapshots/").stream()
                            .map(key -> key.replaceAll(".*/0*|-\\d+-\\w+$", ""))
                            .toList();
            assertThat(restored.halted()).as(what).isEmpty();
            assertThat(restored.leader()).as(what).isPresent();
            assertThat(sum(restored)).as(what).isEqualTo(expected);
        }
    }

    private static long sum(SimulatedCluster<?> group) {
        return group.await(group.query(group.awaitLeader(SOON), Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                .toLong();
    }

    private long nowMillis() {
        return cluster.node(cluster.awaitLeader(SOON)).host().wallMillis();
    }

    private <T> List<T> shuffled(List<T> items) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, new Random(random.nextLong()));
        return copy;
    }
}

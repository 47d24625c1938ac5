// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Tests locks on real replicas under all faults that a group tolerates, including wrong clocks. */
class LockTrialTest {
    private static final Duration FAULTY = Duration.ofSeconds(20);

    @TestFactory
    Stream<DynamicTest> noTwoHoldTheLockAndAllAreServedInTheEnd() {
        long first = Long.getLong("consenso.seed", 1);
        long count = Long.getLong("consenso.seeds", Seeds.share(25));
        return Stream.of(Protocol.values())
                .flatMap(protocol -> LongStream.range(first, first + count)
                        .mapToObj(seed -> DynamicTest.dynamicTest(
                                protocol + ", -Dconsenso.seed=" + seed, () -> trial(protocol, seed))));
    }

    private static void trial(Protocol protocol, long seed) {
        try (LockTrialGroup group =
                new LockTrialGroup(protocol.engine(Protocol.ELECTION_TIMEOUT), seed, options(seed))) {
            group.simulation.network().options(LinkOptions.hostile());
            FaultSchedule schedule =
                    FaultSchedule.draw(group.simulation.random("faults"), FaultOptions.everything(1), 3, FAULTY);
            group.cluster.start();
            Faults faults = schedule.applyTo(group.cluster);
            group.simulation.run(FAULTY);
            faults.stopAndMend();
            group.simulation.network().options(LinkOptions.reliable());
            requireAllAreServed(group);
        }
    }

    /** The longest time without a new holder: a lease, the time to detect its end, and the turns of all processes. */
    private static void requireAllAreServed(LockTrialGroup group) {
        group.cluster.awaitLeader(Duration.ofSeconds(30));
        boolean areUp = group.simulation.runUntil(
                () -> group.cluster.peers().stream()
                        .allMatch(peer -> group.cluster.replica(peer).isPresent()
                                && group.cluster.status(peer).fault().isEmpty()),
                Duration.ofSeconds(60));
        assertThat(areUp).as("all are up").isTrue();
        group.simulation.run(Duration.ofMillis(10));
        long[] before = turns(group);
        boolean isFair = group.simulation.runUntil(
                () -> {
                    long[] now = turns(group);
                    for (int i = 0; i < now.length; i++) {
                        if (now[i] < before[i] + 3) {
                            return false;
                        }
                    }
                    return true;
                },
                Duration.ofSeconds(60));
        assertThat(isFair)
                .as(
                        "all are served, of %s turns; %s",
                        java.util.Arrays.toString(turns(group)), group.cluster.describe())
                .isTrue();
    }

    private static long[] turns(LockTrialGroup group) {
        return group.cluster.peers().stream()
                .mapToLong(peer -> turns(group, peer))
                .toArray();
    }

    private static long turns(LockTrialGroup group, PeerId peer) {
        LockTrialGroup.Client client = group.clients.get(peer);
        return client == null ? 0 : client.turns;
    }

    /** Small limits, so that snapshots and expired sessions are frequent. */
    private static ReplicaOptions options(long seed) {
        RandomGenerator random = new java.util.SplittableRandom(seed);
        return ReplicaOptions.builder()
                .requestTimeout(Duration.ofMillis(500 + random.nextInt(5_000)))
                .sessionTtl(random.nextBoolean() ? Duration.ofHours(1) : Duration.ofSeconds(1 + random.nextInt(5)))
                .snapshotEvery(1L << random.nextInt(9), 1 << 20, Duration.ofHours(1))
                .trailingEntries(random.nextInt(2) == 0 ? 0 : random.nextInt(100))
                .build();
    }
}

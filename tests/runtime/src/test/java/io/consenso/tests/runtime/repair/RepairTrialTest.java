// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.spi.Log;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cuts the power of a group under load and partitions, and damages more disks than a leader could do without. */
@Tag("slow")
class RepairTrialTest extends ReplicaTest {
    private static final int SEEDS = 200;

    private final List<String> acknowledged = new ArrayList<>();
    private RandomGenerator random;

    private PeerId any() {
        return cluster.peers().get(random.nextInt(cluster.peers().size()));
    }

    private SimulatedDisk disk(PeerId peer) {
        return node(peer).disk();
    }

    private void begin(long seed) {
        acknowledged.clear();
        options.trailingEntries(seed % 3 == 0 ? 0 : 5);
        start(2 + (int) (seed % 4), seed);
        random = simulation.random("damage");
    }

    private void workUntilThePowerFails() {
        for (int step = random.nextInt(5, 40); step > 0; step--) {
            String text = "at " + simulation.now();
            var unused = send(cluster.leader().orElseGet(this::any), text).thenRun(() -> acknowledged.add(text));
            switch (random.nextInt(16)) {
                case 0 -> simulation.network().isolate(cluster.leader().orElseGet(this::any));
                case 1 -> simulation.network().isolate(any());
                case 2, 3, 4 -> simulation.network().heal();
                case 5, 6 -> run(random.nextInt(3_000));
                case 7 -> unused = cluster.checkpoint(any()).thenRun(() -> {});
                default -> {}
            }
            simulation.run(Duration.ofNanos(1 + random.nextInt(8_000_000)));
        }
        cluster.peers().forEach(cluster::crash);
        simulation.network().heal();
    }

    /** Damages some entries, mostly near the end, and sometimes the snapshot, if their indexes are allowed. */
    private void damage(PeerId peer, LongPredicate isAllowed) {
        for (int runs = random.nextInt(1, 3); runs > 0; runs--) {
            long last = durable(peer).lastIndex() - random.nextInt(random.nextBoolean() ? 2 : 20);
            for (long index = last - random.nextInt(3); index <= last; index++) {
                if (isAllowed.test(index)) {
                    disk(peer).damageEntryRepairably(GROUP, index);
                }
            }
        }
        if (random.nextInt(4) == 0 && isAllowed.test(durable(peer).floor().index())) {
            disk(peer).damageSnapshotDescription(GROUP);
        }
    }

    private Log durable(PeerId peer) {
        return disk(peer).durable(GROUP);
    }

    /** Each of two voters has all committed entries. */
    private boolean isKept(PeerId peer, PeerId keeper, long index) {
        return cluster.peers().size() == 2
                || index <= durable(keeper).floor().index()
                || durable(keeper).epochAt(index).equals(durable(peer).epochAt(index));
    }

    private long lastEpoch(PeerId peer) {
        return durable(peer).epochAt(durable(peer).lastIndex()).orElseThrow();
    }

    private PeerId withNewestLog() {
        return cluster.peers().stream()
                .max(Comparator.comparingLong(this::lastEpoch)
                        .thenComparingLong(peer -> durable(peer).lastIndex()))
                .orElseThrow();
    }

    private boolean isRepaired() {
        return cluster.leader().isPresent()
                && cluster.peers().stream()
                        .allMatch(peer -> cluster.replica(peer)
                                .filter(replica -> replica.damage().isEmpty())
                                .isPresent());
    }

    private void assertNothingIsLost() {
        propose(cluster.awaitLeader(SOON), "new");
        assertAllAgree();
        assertThat(texts(any())).as("seed %s", simulation.seed()).containsAll(acknowledged);
    }

    @Test
    void aRepairEndsIfOneVoterHasTheWholeLog() {
        for (long seed = 1; seed <= Seeds.share(SEEDS); seed++) {
            begin(seed);
            workUntilThePowerFails();
            PeerId keeper = cluster.peers().size() == 2 ? any() : withNewestLog();
            others(keeper).forEach(peer -> damage(peer, index -> isKept(peer, keeper, index)));

            cluster.peers().forEach(this::restart);

            runUntil(this::isRepaired);
            assertNothingIsLost();
        }
    }

    @Test
    void noDamageLosesAnAcknowledgedCommand() {
        int repaired = 0;
        for (long seed = 1; seed <= Seeds.share(SEEDS); seed++) {
            begin(seed);
            workUntilThePowerFails();
            cluster.peers().stream().filter(_ -> random.nextInt(4) > 0).forEach(peer -> damage(peer, _ -> true));

            cluster.peers().forEach(this::restart);
            for (int crashes = 0; crashes < 3; crashes++) {
                run(random.nextInt(1_000));
                PeerId peer = any();
                cluster.crash(peer);
                run(random.nextInt(1_000));
                restart(peer);
            }

            if (simulation.runUntil(this::isRepaired, Duration.ofSeconds(15))) {
                repaired++;
                assertNothingIsLost();
            }
            assertThat(cluster.halted()).as("seed %s", seed).isEmpty();
        }
        assertThat(repaired).isPositive();
    }
}

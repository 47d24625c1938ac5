// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.trial.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PartitionFaultsTest extends PartitionedTest {
    private static final int[] ALL = {1, 2, 3, 4, 5, 6};

    @Test
    @Tag("long")
    void crashesCutsLostDisksAndChangingListsLoseNothing() {
        long first = Long.getLong("consenso.seed", 1);
        for (long seed = first; seed < first + Seeds.share(Integer.getInteger("consenso.seeds", 10)); seed++) {
            prepare(3, seed);
            RandomGenerator random = cluster.simulation.random("faults");
            if (random.nextBoolean()) {
                cluster.simulation.network().options(LinkOptions.hostile());
            }
            cluster.want(1, 2, 3);
            cluster.boot(ALL);
            cluster.awaitSettled();
            Load load = new Load(cluster, cluster.client(1), Duration.ofMillis(200), all());
            for (int round = 0; round < 8; round++) {
                cluster.want(Arrays.stream(ALL)
                        .boxed()
                        .sorted(order(random))
                        .limit(random.nextInt(3, 7))
                        .mapToInt(node -> node)
                        .toArray());
                cluster.run(random.nextInt(3_000));
                // One disk is lost, so each group keeps a majority.
                fault(random, round == 4);
            }
            assertBalanced(cluster.awaitSettled());
            load.stop();
        }
    }

    private static Comparator<Integer> order(RandomGenerator random) {
        int[] ranks = random.ints(ALL.length + 1).toArray();
        return Comparator.comparingInt(node -> ranks[node]);
    }

    private void fault(RandomGenerator random, boolean losesDisk) {
        int victim = random.nextInt(1, 7);
        if (losesDisk) {
            cluster.wipe(victim);
        } else if (random.nextBoolean()) {
            cluster.crash(victim, random.nextInt(1, 7));
        } else {
            cluster.simulation.network().isolate(PartitionedCluster.n(victim));
        }
        cluster.run(random.nextInt(4_000));
        cluster.simulation.network().heal();
        cluster.boot(
                Arrays.stream(ALL).filter(node -> !cluster.node(node).isUp()).toArray());
    }
}

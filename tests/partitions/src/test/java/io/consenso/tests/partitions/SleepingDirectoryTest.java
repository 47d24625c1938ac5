// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SleepingDirectoryTest extends PartitionedTest {
    private List<PeerId> leaders() {
        return cluster.replicasOf(PartitionedCluster.NAME + ".directory")
                .filter(replica -> replica.status().role() == Role.LEADER)
                .map(replica -> replica.node().self())
                .toList();
    }

    @Test
    @Tag("slow")
    void itReplacesALeaderThatIsCutOff() {
        prepare(1);
        cluster.options.sleepAfter(Duration.ofSeconds(1));
        cluster.found(1, 2, 3);
        cluster.run(4_000);
        long sent = cluster.simulation.network().sent(PartitionedCluster.NAME + ".directory");
        cluster.run(1_000);
        assertThat(cluster.simulation.network().sent(PartitionedCluster.NAME + ".directory"))
                .isPositive()
                .isEqualTo(sent);
        PeerId first = leaders().getFirst();

        cluster.simulation.network().disconnectHints(0);
        cluster.simulation.network().isolate(first);
        cluster.run(6_000);

        assertThat(leaders()).hasSize(1).doesNotContain(first);
    }
}

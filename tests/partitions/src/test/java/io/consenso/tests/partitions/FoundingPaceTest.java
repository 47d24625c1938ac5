// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.util.IntSummaryStatistics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class FoundingPaceTest extends PartitionedTest {
    @Test
    void aNodeFoundsOnlySomePartitionsAtATime() {
        prepare(110);
        cluster.want(1, 2, 3);
        cluster.boot(1, 2, 3);
        cluster.until(
                () -> cluster.running().contains(1) && cluster.on(1).directory().isPresent());
        Node node = cluster.on(1).directory().map(Replica::node).orElseThrow();
        IntSummaryStatistics unready = new IntSummaryStatistics();

        for (int i = 0; i < 1_000 && !cluster.on(1).health().isReady(); i++) {
            cluster.run(50);
            unready.accept((int) node.groups().values().stream()
                    .filter(replica -> !replica.health().isReady())
                    .count());
        }

        assertThat(cluster.on(1).replicas()).hasSize(110);
        assertThat(unready.getMax()).isBetween(32, 100);
    }
}

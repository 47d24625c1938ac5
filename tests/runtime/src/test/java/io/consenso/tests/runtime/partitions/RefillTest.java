// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static io.consenso.tests.runtime.partitions.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.partitions.Placement;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node returns with an empty disk while something else is wrong. */
@Tag("long")
class RefillTest extends PartitionedTest {
    /** As a rollout does, it waits only for the health of each node. */
    private void replaceEachDisk() {
        for (int node : List.of(1, 2, 3)) {
            cluster.wipe(node);
            cluster.boot(node);
            cluster.until(() -> cluster.running().contains(node)
                    && cluster.on(node).health().isReady());
            assertThat(cluster.on(node).replicas()).as(cluster::describe).hasSize(cluster.count);
            cluster.until(() -> cluster.on(node).directory().stream()
                    .anyMatch(directory -> directory.health().isReady()));
        }
        addToAll(cluster.member(1), 2);
    }

    private void foundThreeZones() {
        prepare(2);
        cluster.useZones();
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
    }

    @Test
    void theNodesDisagree() {
        foundThreeZones();
        cluster.settings = cluster.settings.andThen((number, builder) -> builder.copies(2));
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        awaitAdvice(1, "start all processes with the same number");
        cluster.settings = cluster.settings.andThen((number, builder) -> builder.copies(3));
        replaceEachDisk();
    }

    @Test
    void thereAreTooFewZones() {
        foundThreeZones();
        cluster.settings = (number, builder) -> builder.zone(number == 3 ? "z0" : "z2");
        replaceEachDisk();
        awaitAdvice(1, "3 copies need 3 zones");
    }

    @Test
    void aSilentNodeHasAsFewCopies() {
        prepare(1);
        cluster.found(2, 3, 4);
        Placement before = cluster.found(new int[] {1, 2, 3, 4}, 1);
        assertThat(holders(before)).containsExactly(List.of(n(2), n(3), n(4)));
        cluster.crash(1);
        cluster.wipe(4);
        cluster.boot(4);
        cluster.run(20_000);
        Placement after = cluster.awaitPlacement(any -> true);
        List<PeerId> all = List.of(n(2), n(3), n(4));
        assertThat(Stream.of(
                        after.partitions().get(0).holders(), after.directory().holders()))
                .as(cluster::describe)
                .containsOnly(all);
    }
}

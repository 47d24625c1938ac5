// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.partitions.Placement;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PlacementQueryTest extends PartitionedTest {
    @Test
    void aNodeDoesNotWaitForPeersThatHaveLeft() {
        prepare(1);
        cluster.found(1, 2, 3);
        cluster.found(new int[] {1, 2, 3, 4}, 4);
        addToAll(cluster.member(4), 1);
        cluster.found(new int[] {4, 5, 6}, 5, 6);
        cluster.crash(1, 2, 3);

        CompletableFuture<Placement> placement = cluster.node(4).call(cluster.on(4)::placement);

        assertThat(cluster.simulation.runUntil(placement::isDone, Duration.ofMillis(100)))
                .isTrue();
    }
}

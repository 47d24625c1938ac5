// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.tests.runtime.fixture.PartitionedCluster.Caller;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class NewPartitionClientTest extends PartitionedTest {
    @Test
    void theWaitForTheLayoutCountsTowardsTheDeadline() {
        prepare(1);
        cluster.found(1, 2, 3);
        cluster.crash(2, 3);
        Caller client = cluster.client(1);
        cluster.simulation.network().isolate(client.process().peer());
        List<CompletableFuture<Long>> calls = List.of(client.add(0), client.read(0));
        cluster.run(7_000);
        cluster.simulation.network().heal();
        cluster.run(2_500);
        assertThat(calls).noneMatch(CompletableFuture::isDone);
        cluster.run(1_000);
        for (CompletableFuture<Long> call : calls) {
            assertThat(call)
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(ConsensusException.NotLeader.class);
        }
    }

    @Test
    void itLearnsOtherNodesBeforeItsFirstCall() {
        prepare(1);
        cluster.found(1, 2, 3);
        Caller client = cluster.client(1);
        cluster.run(2_000);
        cluster.want(4, 5, 6);
        cluster.boot(4, 5, 6);
        cluster.awaitSettled();
        cluster.run(6_000);
        cluster.crash(1, 2, 3);
        addToAll(client, 1);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.partitions.Placement;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class ManyPartitionsTest extends PartitionedTest {
    private void addToAllAtOnce(long expected) {
        PartitionedCluster.Caller caller = cluster.client(1);
        List<CompletableFuture<Long>> replies = all().mapToObj(caller::add).toList();
        assertThat(replies.stream().map(cluster::await)).containsOnly(expected);
    }

    /** Each node has more copies than it would start in one interval. */
    @Test
    void allNodesRestartAtOnceAndNothingMoves() {
        prepare(200);
        Placement before = cluster.found(1, 2, 3, 4);
        addToAllAtOnce(1);
        cluster.crash(1, 2, 3, 4);
        cluster.boot(1, 2, 3, 4);

        addToAllAtOnce(2);

        Placement after = cluster.awaitSettled();
        assertThat(holders(after)).isEqualTo(holders(before));
        assertThat(identities(after)).isEqualTo(identities(before));
        assertBalanced(after);
        assertThat(cluster.deletions()).isEmpty();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PausedMovesTest extends PartitionedTest {
    private Placement call(int node, Function<Partitions, CompletableFuture<Placement>> call) {
        return cluster.await(cluster.node(node).call(() -> call.apply(cluster.on(node))));
    }

    @Test
    void aPauseOutlastsRestartsAndADrainSaysWhyItWaits() {
        prepare(2);
        Placement before = cluster.found(1, 2, 3);
        PartitionedCluster.Caller client = cluster.client(2);
        Placement paused = cluster.await(client.process().call(((PartitionClient) client.calls())::pauseMoves));
        assertThat(paused.areMovesPaused()).isTrue();
        assertThat(paused.isSettled()).isTrue();
        cluster.crash(1, 2, 3);
        cluster.found(1, 2, 3);

        cluster.want(1, 2, 4);
        cluster.boot(4);
        CompletableFuture<Boolean> stopped = cluster.stop(3);
        cluster.awaitReady(4);
        cluster.until(() -> cluster.warnings().stream()
                .anyMatch(line ->
                        line.startsWith("orders/n3") && line.contains("moves are paused, so the drain of [n3] waits")));
        assertThat(stopped).isNotDone();
        assertThat(holders(call(1, Partitions::placement))).isEqualTo(holders(before));

        call(4, Partitions::resumeMoves);
        cluster.await(stopped);
        assertThat(cluster.awaitSettled().advice()).isEmpty();
    }

    @Test
    void lostCopiesReturnDuringAPause() {
        prepare(2);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        call(1, Partitions::pauseMoves);

        cluster.wipe(2);
        cluster.awaitPlacement(placement -> placement.partitionOf("k").missingCopies() == 1);
        cluster.found(new int[] {1, 2, 3}, 2);
        cluster.wipe(3);
        Placement after = cluster.found(new int[] {1, 2, 4}, 4);

        assertThat(after.areMovesPaused()).isTrue();
        assertThat(after.partitions()).allMatch(partition -> partition.missingCopies() == 0);
        addToAll(cluster.member(4), 2);
    }

    @Test
    void aNodeThatRestartsKeepsItsCopiesDuringAPause() {
        prepare(4);
        Placement before = cluster.found(1, 2, 3);
        call(1, Partitions::pauseMoves);
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        cluster.awaitReady(4);

        cluster.crash(3);
        cluster.run(8_000);

        assertThat(holders(call(1, Partitions::placement))).isEqualTo(holders(before));
    }

    @Test
    void aFailedCopyIsMissingAndLeavesAnUnwantedNodeDuringAPause() {
        prepare(2);
        cluster.found(1, 2, 3);
        call(1, Partitions::pauseMoves);
        cluster.settings = (number, builder) -> builder.stateMachine(partition -> {
            if (number == 3 && partition == 0) {
                throw new IllegalStateException("broken");
            }
            return new Tally();
        });
        cluster.crash(3);
        cluster.boot(3);
        awaitAdvice(1, "n3: cannot run orders.0-of-2");
        assertThat(call(1, Partitions::placement).partitions())
                .extracting(Placement.Partition::missingCopies)
                .containsExactly(1, 0);

        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.run(8_000);

        Placement after = call(1, Partitions::placement);
        assertThat(numbers(holders(after).get(0))).containsExactly(1, 2, 4);
        assertThat(numbers(holders(after).get(1))).containsExactly(1, 2, 3);
    }
}

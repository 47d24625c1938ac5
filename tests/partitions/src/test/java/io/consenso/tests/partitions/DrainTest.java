// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy needs ten seconds to move, and the drain timeout is three. */
@Tag("long")
class DrainTest extends PartitionedTest {
    private void found(int count, int copies, int... nodes) {
        prepare(count);
        cluster.options.snapshotChunkBytes(500).snapshotBytesPerSecond(1_000);
        cluster.settings = (_, builder) -> builder.copies(copies).drainTimeout(Duration.ofSeconds(3));
        PaddedTally.found(cluster, nodes);
    }

    private boolean onThirdNode(Callable<Boolean> call) {
        return cluster.await(cluster.node(3).call(() -> {
            try {
                return CompletableFuture.completedFuture(call.call());
            } catch (Exception e) {
                return CompletableFuture.failedFuture(e);
            }
        }));
    }

    @Test
    void closeWaitsWhileTheCopyMoves() {
        found(1, 3, 1, 2, 3);
        cluster.want(1, 2, 4);
        cluster.boot(4);

        cluster.await(cluster.stop(3));

        assertThat(cluster.deletions()).contains("n3 " + cluster.group(0));
    }

    @Test
    void theCallerLearnsEachOutcome() {
        found(1, 3, 1, 2, 3);
        assertThat(onThirdNode(cluster.on(3)::drain)).isFalse();

        cluster.want(1, 2);
        assertThatThrownBy(() -> onThirdNode(cluster.on(3)::drain))
                .hasCauseInstanceOf(TimeoutException.class)
                .hasMessageContaining("3 copies need 3 nodes");

        cluster.want(1, 2, 4);
        cluster.boot(4);
        assertThat(onThirdNode(cluster.on(3)::drain)).isTrue();
    }

    @Test
    void aLimitHoldsInSpiteOfProgressAndCloseDoesNotWaitAgain() {
        found(1, 3, 1, 2, 3);
        cluster.want(1, 2, 4);
        cluster.boot(4);
        assertThatThrownBy(() -> onThirdNode(() -> cluster.on(3).drain(Duration.ofSeconds(4))))
                .hasCauseInstanceOf(TimeoutException.class);

        cluster.await(cluster.stop(3));

        assertThat(cluster.warnings()).anyMatch(line -> line.contains("Keep the data of this node"));
    }

    @Test
    void closeWaitsIfADrainGaveUpLongAgo() {
        found(1, 3, 1, 2, 3);
        cluster.want(1, 2);
        assertThatThrownBy(() -> onThirdNode(cluster.on(3)::drain)).hasCauseInstanceOf(TimeoutException.class);
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.run(4_000);

        cluster.await(cluster.stop(3));

        assertThat(cluster.deletions()).contains("n3 " + cluster.group(0));
    }

    @Test
    void theMoveOfAnotherNodeDoesNotProlongAStuckDrain() {
        found(2, 1, 1, 2);
        int stuck = numbers(holders(cluster.awaitSettled()).getFirst())[0];
        cluster.simulation
                .network()
                .filter((from, to, group, _) -> group.endsWith(cluster.group(0)) && !from.equals(to)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.want(3, 4);
        cluster.boot(3, 4);

        cluster.await(cluster.stop(stuck));

        assertThat(cluster.deletions()).noneMatch(line -> line.endsWith(cluster.group(1)));
    }

    /** A node receives eight copies at a time, so the ninth waits. */
    @Test
    void closeWaitsWhileItsMoveIsQueuedBehindOthers() {
        found(10, 1, IntStream.rangeClosed(1, 10).toArray());
        cluster.want(1);

        IntStream.rangeClosed(2, 10).mapToObj(cluster::stop).toList().forEach(cluster::await);

        assertThat(cluster.deletions())
                .filteredOn(line -> line.contains("-of-"))
                .hasSize(9);
    }
}

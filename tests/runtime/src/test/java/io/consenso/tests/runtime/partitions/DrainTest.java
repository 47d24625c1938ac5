// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The copy of n3 needs ten seconds to move, and the drain timeout is three. */
@Tag("long")
class DrainTest extends PartitionedTest {
    @BeforeEach
    void found() {
        prepare(1);
        cluster.options.snapshotChunkBytes(500).snapshotBytesPerSecond(1_000);
        cluster.settings = (number, builder) -> builder.drainTimeout(Duration.ofSeconds(3));
        PaddedTally.found(cluster, 1, 2, 3);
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
        cluster.want(1, 2, 4);
        cluster.boot(4);

        cluster.await(cluster.stop(3));

        assertThat(cluster.deletions()).contains("n3 " + cluster.group(0));
    }

    @Test
    void theCallerLearnsEachOutcome() {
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
        cluster.want(1, 2, 4);
        cluster.boot(4);
        assertThatThrownBy(() -> onThirdNode(() -> cluster.on(3).drain(Duration.ofSeconds(4))))
                .hasCauseInstanceOf(TimeoutException.class);

        cluster.await(cluster.stop(3));

        assertThat(cluster.warnings()).anyMatch(line -> line.contains("Keep the data of this node"));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.runtime.fixture.PartitionedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rule 5: callers find the partitions while there is no directory. */
@Tag("long")
class PartitionSearchTest extends PartitionedTest {
    private void restartWithoutDirectory(int... wanted) {
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        for (int node = 1; node <= 3; node++) {
            cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1)));
        }
        cluster.want(wanted);
        cluster.boot(1, 2, 3, 4);
        cluster.run(100);
    }

    @Test
    void throughANodeThatHasNeverJoined() {
        prepare(1);
        restartWithoutDirectory(1, 2, 3, 4);

        assertThat(cluster.await(cluster.client(4).add(0))).isEqualTo(2);
    }

    @Test
    void onNodesThatAreNotWantedAnyMore() {
        prepare(1);
        restartWithoutDirectory(4, 5, 6);

        assertThat(cluster.await(cluster.member(4).add(0))).isEqualTo(2);
        assertThat(cluster.await(cluster.client(4).add(0))).isEqualTo(3);
    }
}

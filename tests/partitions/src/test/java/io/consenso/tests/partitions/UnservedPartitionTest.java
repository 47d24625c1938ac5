// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.tests.runtime.fixture.PartitionedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a call reports if no copy of its partition answers. */
@Tag("slow")
class UnservedPartitionTest extends PartitionedTest {
    @Test
    void aCallBeforeTheFoundingNamesTheMissingNode() {
        prepare(1);
        cluster.want(1, 2, 3);
        cluster.boot(1, 2);
        cluster.run(1_000);

        assertThatThrownBy(() -> cluster.await(cluster.member(1).add(0)))
                .hasMessageContainingAll("not founded", "n3")
                .hasMessageNotContaining("servesClients");
    }

    @Test
    void aLaterCallPointsToTheNodesOfThePartition() {
        prepare(1);
        cluster.settings = (_, builder) -> builder.copies(1);
        int holder = numbers(holders(cluster.found(1, 2, 3)).getFirst())[0];
        int other = holder % 3 + 1;
        cluster.crash(holder);

        assertThatThrownBy(() -> cluster.await(cluster.member(other).add(0)))
                .hasMessageContaining("still starting")
                .hasMessageNotContaining("servesClients");
        assertThatThrownBy(() -> cluster.await(cluster.client(other).add(0))).hasMessageContaining("still starting");
    }
}

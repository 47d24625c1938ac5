// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Partition 0 has no leader while new nodes take the place of n1. */
@Tag("long")
class LeaderlessPartitionTest extends PartitionedTest {
    @BeforeEach
    void found() {
        prepare(3);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.simulation
                .network()
                .filter((_, _, group, _) ->
                        group.equals(cluster.group(0)) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
    }

    private void drainTheOtherPartitions() {
        cluster.boot(1, 2, 3);
        awaitAdvice(1, "the partitions [0] have no leader");
        cluster.want(2, 3, 4, 5);
        cluster.boot(4, 5);
        cluster.awaitPlacement(placement -> Stream.concat(
                        Stream.of(placement.directory()),
                        placement.partitions().stream().skip(1))
                .noneMatch(group -> group.holders().contains(n(1))));
    }

    private void assertNewNodesWaitForTheLeader() {
        cluster.run(3_000);
        assertThat(Stream.of(4, 5)).noneMatch(cluster::isReady);
        cluster.simulation.network().unfilter();
        cluster.awaitSettled();
        addToAll(cluster.member(4), 2);
    }

    @Test
    void newNodesAreReadyIfTheRowRulesThemOut() {
        cluster.crash(1, 2, 3);

        drainTheOtherPartitions();

        cluster.awaitReady(4);
        cluster.awaitReady(5);
    }

    /** The directory cannot tell a new node from an emptied one that has got a copy after the backup. */
    @Test
    void newNodesGetTheirShareFromARestoredDirectory() {
        byte[] backup = cluster.backup(-1);
        Stream.of(1, 2, 3).forEach(node -> cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1))));
        cluster.restore(1, -1, backup);

        drainTheOtherPartitions();

        assertNewNodesWaitForTheLeader();
    }

    @Test
    void newNodesGetTheirShareWhileThePartitionCannotGrow() {
        cluster.crash(1, 2, 3);
        cluster.settings = (_, builder) -> builder.copies(4);

        drainTheOtherPartitions();

        assertNewNodesWaitForTheLeader();
    }
}

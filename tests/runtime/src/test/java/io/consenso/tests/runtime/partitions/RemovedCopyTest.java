// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static io.consenso.tests.runtime.partitions.PartitionedCluster.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.autopilot.AutopilotOptions;
import io.consenso.testkit.simulation.FrameFilter;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An operator removes the copy of one partition from a stopped node, as {@code consenso remove-group} does. */
@Tag("long")
class RemovedCopyTest extends PartitionedTest {
    @BeforeEach
    void found() {
        prepare(2);
        // With a short interval, the directory answers before the other copy is ready.
        cluster.autopilots = AutopilotOptions.defaults();
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
    }

    private void restartWithoutCopy(int node) {
        cluster.offline(node, storage -> storage.removeGroup(cluster.group(0)));
        cluster.boot(node);
    }

    private void assertReadyOnlyWithCopy(int node) {
        restartWithoutCopy(node);
        cluster.awaitReady(node);
        assertThat(cluster.on(node).replicas().get(0)).as(cluster::describe).satisfies(copy -> {
            assertThat(copy).isNotNull();
            assertThat(copy.health().isReady()).isTrue();
        });
    }

    private void cutDirectory() {
        cluster.simulation
                .network()
                .filter((from, to, group, frame) ->
                        group.equals(cluster.group(-1)) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
    }

    @Test
    void aRolloutThatWaitsForReadinessKeepsTheData() {
        for (int node = 1; node <= 3; node++) {
            assertReadyOnlyWithCopy(node);
        }

        addToAll(cluster.member(1), 2);
    }

    @Test
    void theNodeWaitsThroughAnElectionOfTheDirectory() {
        int leader = number(cluster.awaitSettled().directory().leader().orElseThrow());
        cutDirectory();
        cluster.simulation.after(Duration.ofSeconds(5), cluster.simulation.network()::unfilter);

        assertReadyOnlyWithCopy(leader);
    }

    @Test
    void withoutTheDirectoryTheNodeIsReadyInTheEnd() {
        cutDirectory();
        awaitAdvice(1, "the directory has no leader");
        restartWithoutCopy(1);

        cluster.awaitReady(1);
    }
}

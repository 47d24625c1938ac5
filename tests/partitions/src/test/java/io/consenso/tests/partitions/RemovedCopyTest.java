// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static io.consenso.tests.runtime.fixture.PartitionedCluster.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Standing;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;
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

    private void cut(int partition) {
        cluster.simulation
                .network()
                .filter((_, _, group, _) -> group.equals(cluster.group(partition))
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
    }

    private boolean isVoter(int node, int partition) {
        return cluster.replicasOf(cluster.group(partition))
                .anyMatch(replica -> replica.node().self().equals(n(node))
                        && replica.standing().phase() == Standing.Phase.MEMBER
                        && replica.status().membership().isVoter(n(node)));
    }

    private void assertReadySoonWithoutTheDirectory(int node) {
        cluster.crash(node);
        Set<Integer> others = cluster.running();
        cut(-1);
        others.forEach(cluster::crash);
        others.forEach(cluster::boot);
        cluster.boot(node);
        cluster.run(8_000);
        assertThat(cluster.on(node).health().problem()).isEmpty();
    }

    @Test
    void aRolloutThatWaitsForReadinessKeepsTheData() {
        for (int node = 1; node <= 3; node++) {
            assertReadyOnlyWithCopy(node);
        }

        addToAll(cluster.member(1), 2);
    }

    @Test
    void aRolloutThatWaitsForReadinessKeepsTheDirectory() {
        for (int node = 1; node <= 3; node++) {
            cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1)));
            cluster.boot(node);
            cluster.awaitReady(node);
            assertThat(isVoter(node, -1)).as(cluster::describe).isTrue();
        }
    }

    @Test
    void theNodeRestartsDuringTheRefillOfAPartition() {
        restartUntilRefilled(0);
    }

    @Test
    void theNodeRestartsDuringTheRefillOfTheDirectory() {
        restartUntilRefilled(-1);
    }

    private void restartUntilRefilled(int partition) {
        cluster.offline(1, storage -> storage.removeGroup(cluster.group(partition)));
        for (int millis = 500; !isVoter(1, partition); millis += 500) {
            cluster.crash(1);
            cluster.boot(1);
            for (int passed = 0; passed < millis; passed += 20) {
                cluster.run(20);
                assertThat(!cluster.isReady(1) || isVoter(1, partition))
                        .as(cluster::describe)
                        .isTrue();
            }
        }
        cluster.awaitSettled();

        assertReadySoonWithoutTheDirectory(1);
    }

    @Test
    void theDirectoryHasNotSeenTheCopyArrive() {
        cluster.want(2, 3, 4);
        cluster.boot(4);
        cluster.runUntil(() -> isVoter(4, 0));

        assertReadyOnlyWithCopy(4);
    }

    @Test
    void aRestoredDirectoryHasNotHeardOfThePartition() {
        byte[] backup = cluster.backup(-1);
        Stream.of(1, 2, 3).forEach(node -> cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1))));
        cluster.restore(1, -1, backup);
        cut(0);
        cluster.simulation.after(Duration.ofSeconds(30), cluster.simulation.network()::unfilter);
        cluster.boot(1, 2);

        assertReadyOnlyWithCopy(3);
    }

    @Test
    void aCopyThatHasJustLeftIsNoLoss() {
        cluster.want(2, 3, 4);
        cluster.boot(4);
        cluster.runUntil(() -> cluster.deletions().contains("n1 " + cluster.group(0)));

        assertReadySoonWithoutTheDirectory(1);
    }

    @Test
    void aCopyThatCannotArriveIsNoLoss() {
        cluster.settings = (_, builder) -> builder.stateMachine(_ -> {
            throw new IOException("no space");
        });
        cluster.want(2, 3, 4);
        cluster.boot(4);
        awaitAdvice(4, "no space");
        cluster.settings = (_, _) -> {};

        assertReadySoonWithoutTheDirectory(4);
    }

    @Test
    void theNodeWaitsThroughAnElectionOfTheDirectory() {
        int leader = number(cluster.awaitSettled().directory().leader().orElseThrow());
        cut(-1);
        cluster.simulation.after(Duration.ofSeconds(5), cluster.simulation.network()::unfilter);

        assertReadyOnlyWithCopy(leader);
    }

    @Test
    void withoutTheDirectoryTheNodeIsReadyInTheEnd() {
        cut(-1);
        awaitAdvice(1, "the directory has no leader");
        restartWithoutCopy(1);

        cluster.awaitReady(1);
    }
}

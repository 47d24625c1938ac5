// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Backup;
import io.consenso.testkit.trial.internal.partitions.SimulatedPartitions;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.ByteArrayInputStream;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A backup runs under another name beside the live partitions. */
@Tag("long")
class TestSystemTest extends PartitionedTest {
    @Test
    void bothServeTheirOwnDataWhileTheLiveNodesWantThoseOfTheTest() {
        prepare(1);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        byte[] backup = cluster.backup(0);
        addToAll(cluster.member(1), 2);

        List<PeerId> nodes = List.of(n(4), n(5), n(6));
        SimulatedPartitions staging = new SimulatedPartitions(
                cluster.simulation,
                "staging",
                (_, node) -> Partitions.builder("staging")
                        .partitions(1)
                        .engine(engine())
                        .stateMachine(_ -> new Tally())
                        .autopilot(cluster.autopilots)
                        .start(node, () -> SimulatedPartitions.addresses(nodes)));
        staging.offline(
                n(4), storage -> Backup.restore(new ByteArrayInputStream(backup), storage, staging.group(0, 1), n(4)));
        nodes.forEach(staging::boot);
        cluster.until(() -> nodes.stream()
                .allMatch(node -> staging.on(node).stream()
                        .anyMatch(partitions -> partitions.health().isReady())));

        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.run(20_000);
        awaitAdvice(1, "[n4, n5, n6] do not report; start them with the same name");
        assertThat(cluster.on(1).health().isReady()).isTrue();
        addToAll(cluster.client(1), 3);
        addToAll(new PartitionedCluster.Caller(cluster.node(5), staging.on(n(5)).orElseThrow()), 2);

        // The data of the test stays on their disks.
        cluster.crash(4, 5, 6);
        cluster.found(4, 5, 6);
        addToAll(cluster.member(4), 4);
        assertThat(staging.deletions()).isEmpty();
        assertThat(cluster.deletions()).noneMatch(line -> line.contains("staging"));
    }
}

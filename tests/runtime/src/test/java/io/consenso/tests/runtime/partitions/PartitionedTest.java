// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.partitions.Placement;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;

/** The common part of the tests of partitions. */
public abstract class PartitionedTest extends EngineTest {
    /** Set by {@link #prepare}, which each test must call first. */
    @SuppressWarnings("NullAway.Init")
    protected PartitionedCluster cluster;

    private boolean isPrepared;

    protected final void prepare(int count) {
        prepare(count, 1);
    }

    /** Creates a new cluster in place of the previous one. */
    protected final void prepare(int count, long seed) {
        closeCluster();
        cluster = new PartitionedCluster(seed, engine(), count);
        isPrepared = true;
    }

    @AfterEach
    final void closeCluster() {
        if (isPrepared) {
            isPrepared = false;
            cluster.close();
        }
    }

    protected final IntStream all() {
        return IntStream.range(0, cluster.count);
    }

    /** Adds one to each partition, and checks the result. */
    protected final void addToAll(PartitionedCluster.Caller caller, long expected) {
        all().forEach(partition -> assertThat(cluster.await(caller.add(partition)))
                .as("partition %s", partition)
                .isEqualTo(expected));
    }

    protected final void awaitAdvice(int node, String part) {
        cluster.until(() -> cluster.running().contains(node)
                && cluster.on(node).advice().orElse("").contains(part));
    }

    protected static List<List<PeerId>> holders(Placement placement) {
        return placement.partitions().stream().map(Placement.Partition::holders).toList();
    }

    protected static List<Optional<GroupIdentity>> identities(Placement placement) {
        return placement.partitions().stream()
                .map(Placement.Partition::identity)
                .toList();
    }

    protected static int[] numbers(List<PeerId> nodes) {
        return nodes.stream().mapToInt(PartitionedCluster::number).toArray();
    }

    protected static void assertBalanced(Placement placement) {
        IntSummaryStatistics copies =
                placement.nodes().stream().mapToInt(Placement.Member::copies).summaryStatistics();
        IntSummaryStatistics leaders =
                placement.nodes().stream().mapToInt(Placement.Member::leaders).summaryStatistics();
        assertThat(copies.getMax() - copies.getMin()).as("%s", placement).isLessThanOrEqualTo(1);
        assertThat(leaders.getMax() - leaders.getMin()).as("%s", placement).isLessThanOrEqualTo(1);
        assertThat(leaders.getSum()).isEqualTo(placement.partitions().size());
    }
}

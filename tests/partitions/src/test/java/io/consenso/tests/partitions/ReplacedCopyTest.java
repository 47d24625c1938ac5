// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ReadMode;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node returns with data that a restore has replaced. With one copy, it alone is a majority of the old history. */
@Tag("long")
class ReplacedCopyTest extends PartitionedTest {
    private int foundOneCopy() {
        prepare(1);
        cluster.settings = (_, builder) -> builder.copies(1);
        int holder = numbers(holders(cluster.found(1, 2, 3, 4)).getFirst())[0];
        addToAll(cluster.member(1), 1);
        return holder;
    }

    @Test
    void afterARestoreOfEverythingItIsNotReady() {
        int former = foundOneCopy();
        byte[] backup = cluster.backup(0);
        cluster.crash(1, 2, 3, 4);
        cluster.restore(5, 0, backup);
        cluster.found(5, 6, 7);
        cluster.want(former, 5, 6, 7);
        cluster.boot(former);
        awaitAdvice(former, "a restore has replaced");
        cluster.run(2_000);
        assertThat(cluster.on(former).health().problem().orElse("")).contains("a restore has replaced");
        assertThat(cluster.on(former).replicas()).isEmpty();
    }

    /** The nodes 1 to 3 stop with their data, and 4 to 6 continue from a backup. */
    private void replaceAllNodes() {
        prepare(2);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        List<byte[]> backups = all().mapToObj(cluster::backup).toList();
        cluster.crash(1, 2, 3);
        all().forEach(partition -> cluster.restore(4, partition, backups.get(partition)));
        cluster.found(4, 5, 6);
        addToAll(cluster.member(4), 2);
        addToAll(cluster.member(4), 3);
    }

    @Test
    void aMajorityThatReturnsWithItsDirectoryAcknowledgesNothing() {
        replaceAllNodes();
        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.boot(1, 2, 3);
        addToAll(cluster.client(1), 4);
        addToAll(cluster.member(2), 5);
        assertThat(cluster.on(3).health().problem().orElse("")).contains("a restore has replaced");
        assertThat(cluster.on(4).health().isReady()).isTrue();
        awaitAdvice(4, "follow another directory");
        assertThat(cluster.deletions()).isEmpty();
    }

    @Test
    void aMajorityServesUntilItHearsOfTheRestoreAndAgainIfTheOperatorChoosesIt() {
        replaceAllNodes();
        cluster.simulation
                .network()
                .partition(IntStream.of(4, 5, 6).mapToObj(PartitionedCluster::n).toList());
        cluster.boot(1, 2, 3);
        cluster.run(3_000);
        addToAll(cluster.member(1), 2);

        cluster.simulation.network().heal();
        cluster.run(2_000);
        assertThat(IntStream.of(1, 2, 3))
                .allMatch(node -> cluster.on(node).replicas().isEmpty());

        cluster.crash(4, 5, 6);
        cluster.run(2_000);
        assertThat(cluster.on(1).replicas()).isEmpty();
        cluster.want(1, 2, 3);
        cluster.awaitSettled();
        addToAll(cluster.client(1), 3);
    }

    /** The nodes see the same as after a real restore beside a majority that was cut off. Only the operator knows more. */
    @Test
    void aLiveClusterThatWantsTheNodesOfATestRestoreSaysHowItContinues() {
        prepare(1);
        cluster.found(1, 2, 3);
        byte[] backup = cluster.backup(0);
        addToAll(cluster.member(1), 1);
        cluster.simulation
                .network()
                .partition(IntStream.of(4, 5, 6)
                        .mapToObj(node -> cluster.node(node).peer())
                        .toList());
        cluster.restore(4, 0, backup);
        cluster.want(4, 5, 6);
        cluster.boot(4, 5, 6);
        cluster.awaitReady(4);
        addToAll(cluster.member(4), 1);

        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.simulation.network().heal();
        awaitAdvice(1, "Copy any data before you delete it");
        awaitAdvice(1, "If that restore was a test, delete the data of those nodes and start them");
        cluster.wipe(4, 5, 6);
        cluster.boot(4, 5, 6);
        cluster.awaitSettled();
        addToAll(cluster.member(4), 2);
    }

    /** Restores the partition on a new node, and lets the former holder return. */
    private void replace(int former, int successor, int... others) {
        byte[] backup = cluster.backup(0);
        cluster.crash(former);
        cluster.restore(successor, 0, backup);
        cluster.want(others);
        cluster.boot(successor);
        cluster.awaitSettled();
        cluster.want(
                IntStream.concat(IntStream.of(former), IntStream.of(others)).toArray());
        cluster.boot(former);
        awaitAdvice(former, "from another group or history");
        cluster.run(3_000);
    }

    @Test
    void itAcknowledgesNothingAlsoAfterARestartWithoutTheDirectory() {
        int first = foundOneCopy();
        int[] rest = IntStream.rangeClosed(1, 5).filter(node -> node != first).toArray();
        replace(first, 5, rest);
        addToAll(cluster.member(first), 2);
        assertThat(cluster.await(cluster.member(5).read(0, ReadMode.LOCAL))).isEqualTo(2);
        assertThat(cluster.on(first).replicas()).isEmpty();

        cluster.crash(first);
        replace(5, 6, IntStream.of(rest).map(node -> node == 5 ? 6 : node).toArray());
        assertThat(cluster.on(5).replicas()).isEmpty();
        cluster.crash(rest);
        cluster.boot(5);
        cluster.run(1_000);
        addToAll(cluster.member(5), 3);
        assertThat(cluster.await(cluster.member(6).read(0, ReadMode.LOCAL))).isEqualTo(3);
    }
}

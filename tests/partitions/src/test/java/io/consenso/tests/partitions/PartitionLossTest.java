// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.partitions.Placement;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PartitionLossTest extends PartitionedTest {
    @Test
    void allPartitionsServeWithoutOneZoneAndSilenceMovesNothing() {
        prepare(6);
        cluster.useZones();
        Placement before = cluster.found(1, 2, 3, 4, 5, 6);
        cluster.crash(1, 4);
        addToAll(cluster.client(2), 1);
        cluster.run(20_000);
        Placement after = cluster.awaitPlacement(_ -> true);
        assertThat(holders(after)).isEqualTo(holders(before));
        assertThat(after.partitions()).allMatch(partition -> partition.joining().isEmpty());
        assertThat(after.nodes())
                .filteredOn(node -> !node.isSilent())
                .hasSize(4)
                .allMatch(node -> node.leaders() == 1 || node.leaders() == 2);
        assertThat(cluster.on(2).health().isReady()).isTrue();
        assertThat(cluster.on(2).advice().orElseThrow()).contains("[n1, n4] do not report");
        cluster.boot(1, 4);
        assertBalanced(cluster.awaitSettled());
        assertThat(cluster.deletions()).isEmpty();
    }

    @Test
    void copiesLeaveASilentNodeIfTheOperatorHasSetATime() {
        prepare(4);
        cluster.settings = (_, builder) -> builder.moveFromSilentNodeAfter(Duration.ofSeconds(10));
        cluster.found(1, 2, 3, 4);
        addToAll(cluster.member(1), 1);
        cluster.crash(4);
        cluster.run(9_000);
        assertThat(cluster.awaitPlacement(_ -> true).partitions())
                .allMatch(partition -> partition.target().equals(partition.holders()));
        cluster.awaitPlacement(placement -> placement.nodes().get(3).copies() == 0);
        cluster.boot(4);
        assertBalanced(cluster.awaitSettled());
        assertThat(cluster.deletions())
                .as("the old copies go before new ones come")
                .filteredOn(line -> line.startsWith("n4") && line.contains("-of-"))
                .hasSize(3);
        addToAll(cluster.member(4), 2);
    }

    @Test
    void copiesLeaveTheSilentLeaderOfAPartitionThatSleeps() {
        prepare(1);
        cluster.options.sleepAfter(Duration.ofSeconds(1));
        cluster.settings = (_, builder) -> builder.moveFromSilentNodeAfter(Duration.ofSeconds(2));
        PeerId leader =
                cluster.found(1, 2, 3, 4).partitions().getFirst().leader().orElseThrow();
        cluster.run(3_000);
        cluster.simulation.network().disconnectHints(0);
        cluster.crash(PartitionedCluster.number(leader));
        cluster.run(15_000);
        assertThat(holders(cluster.awaitPlacement(_ -> true)).getFirst()).doesNotContain(leader);
    }

    @Test
    void anIdlePartitionSleepsOnWhileOnlyTheAutopilotOfItsLeaderIsSilent() {
        prepare(1);
        cluster.options.sleepAfter(Duration.ofSeconds(1));
        PeerId leader = cluster.found(1, 2, 3).partitions().getFirst().leader().orElseThrow();
        cluster.run(3_000);
        long asleep = framesOfPartition();
        cluster.run(5_000);
        assertThat(framesOfPartition()).isEqualTo(asleep);

        cluster.simulation
                .network()
                .filter((from, _, group, _) -> from.equals(leader) && group.contains("autopilot")
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.run(8_000);
        long woken = framesOfPartition();
        assertThat(woken).isGreaterThan(asleep);
        cluster.run(10_000);
        assertThat(framesOfPartition()).isEqualTo(woken);
    }

    private long framesOfPartition() {
        return cluster.simulation.network().sent(cluster.group(0));
    }

    @Test
    void aLostDiskIsFilledAgain() {
        prepare(4);
        Placement before = cluster.found(1, 2, 3, 4);
        addToAll(cluster.member(1), 1);
        for (int node = 1; node <= 4; node++) {
            cluster.wipe(node);
            cluster.boot(node);
            assertThat(holders(cluster.awaitSettled())).isEqualTo(holders(before));
        }
        addToAll(cluster.member(1), 2);
    }

    /** Otherwise the directory would take a voter with data for an empty node, and could return it after a removal. */
    @Test
    void noCopyReturnsToANodeWhoseAgentHangs() {
        prepare(2);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.storages = process -> new ForwardingStorage(process.storage()) {
            @Override
            public void removeGroup(String group) throws IOException {
                if (cluster.deletions().size() == 1) {
                    process.takes(Duration.ofSeconds(15));
                }
                super.removeGroup(group);
            }
        };
        cluster.wipe(3);
        cluster.boot(3);
        cluster.run(10_000);
        assertThat(holders(cluster.awaitPlacement(_ -> true)).getFirst())
                .containsExactly(PartitionedCluster.n(1), PartitionedCluster.n(2));
        cluster.awaitSettled();
        assertThat(cluster.deletions()).contains("n3 " + cluster.group(0));
        addToAll(cluster.member(3), 2);
    }

    @Test
    void aLostDiskIsFilledAgainWhileThePartitionSleeps() {
        prepare(1);
        cluster.options.sleepAfter(Duration.ofSeconds(1));
        PeerId leader = cluster.found(1, 2, 3).partitions().getFirst().leader().orElseThrow();
        cluster.run(3_000);
        cluster.simulation.network().disconnectHints(0);
        cluster.wipe(PartitionedCluster.number(leader));
        cluster.boot(PartitionedCluster.number(leader));
        cluster.run(10_000);
        assertThat(cluster.on(PartitionedCluster.number(leader)).replicas())
                .as(cluster::describe)
                .hasSize(1);
    }

    @Test
    void aNodeThatWasAwayDeletesOnlyWhatThePartitionConfirms() {
        prepare(12);
        Placement before = cluster.found(1, 2, 3, 4, 5, 6);
        addToAll(cluster.member(1), 1);
        cluster.crash(6);
        Placement after = cluster.found(new int[] {1, 2, 3, 4, 5}, new int[0]);
        PeerId away = PartitionedCluster.n(6);
        PeerId leader = after.directory().leader().orElseThrow();
        Placement.Partition moved = after.partitions().stream()
                .filter(partition -> holders(before).get(partition.number()).contains(away)
                        && !partition.holders().contains(leader))
                .findFirst()
                .orElseThrow();
        // It reaches the directory, but no holder.
        moved.holders().forEach(holder -> cluster.simulation.network().cut(away, holder));
        cluster.boot(6);
        cluster.run(10_000);
        String deletion = away + " " + moved.group();
        assertThat(cluster.deletions()).as("partitions that it can ask").isNotEmpty();
        assertThat(cluster.deletions()).doesNotContain(deletion);
        cluster.simulation.network().heal();
        cluster.until(() -> cluster.deletions().contains(deletion));
    }

    @Test
    void aPartitionWithoutAnyDiskWaitsForItsBackup() {
        prepare(2);
        cluster.settings = (_, builder) -> builder.copies(1);
        Placement before = cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        byte[] backup = cluster.backup(0);
        int holder = numbers(before.partitions().getFirst().holders())[0];
        int other = holder % 3 + 1;
        addToAll(cluster.member(other), 2);
        cluster.wipe(holder);
        cluster.boot(holder);
        awaitAdvice(other, "the partitions [0] have no data on any node");
        cluster.run(10_000);
        assertThat(cluster.replicasOf(cluster.group(0)))
                .isNotEmpty()
                .allMatch(replica -> replica.standing().phase() == Standing.Phase.EMPTY);
        assertThat(cluster.on(holder).health().isReady()).isFalse();
        assertThat(cluster.await(cluster.member(other).read(1))).isEqualTo(2);
        int third = other % 3 + 1;
        cluster.restore(third, 0, backup);
        cluster.boot(third);
        cluster.awaitSettled();
        assertThat(cluster.await(cluster.client(other).add(0))).isEqualTo(2);
        cluster.until(() -> cluster.await(cluster.member(other).read(0).exceptionally(_ -> 0L)) == 2);
    }

    @Test
    void aBackupNeverReplacesALivePartition() {
        prepare(1);
        Placement before = cluster.found(1, 2, 3);
        byte[] backup = cluster.backup(0);
        addToAll(cluster.member(1), 1);
        cluster.restore(4, 0, backup);
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        awaitAdvice(1, "have a restored backup");
        cluster.run(5_000);
        assertThat(identities(cluster.awaitPlacement(_ -> true))).isEqualTo(identities(before));
        assertThat(cluster.deletions()).isEmpty();
        addToAll(cluster.member(4), 2);
    }

    @Test
    void restoredPartitionsSpreadFromTheirNodesAndMissingOnesWait() {
        prepare(3);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        List<byte[]> backups = all().mapToObj(cluster::backup).toList();
        cluster.wipe(1, 2, 3);
        cluster.autopilots = cluster.autopilots.withMayFound(false);
        cluster.restore(2, 0, backups.get(0));
        cluster.restore(2, 1, backups.get(1));
        cluster.want(1, 2, 3, 4);
        cluster.boot(1, 2, 3, 4);
        awaitAdvice(1, "the partitions [2] have no data");
        cluster.awaitPlacement(
                placement -> holders(placement).stream().mapToInt(List::size).sum() == 6);
        assertThat(cluster.replicasOf(cluster.group(2))).isEmpty();
        cluster.restore(4, 2, backups.get(2));
        cluster.boot(4);
        assertBalanced(cluster.awaitSettled());
        addToAll(cluster.client(1), 2);
    }
}

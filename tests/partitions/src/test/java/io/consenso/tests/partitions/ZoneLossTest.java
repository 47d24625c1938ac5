// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.ReplicaListener;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A zone is lost in the middle of a move. */
@Tag("long")
class ZoneLossTest extends PartitionedTest {
    private static final List<Predicate<Membership>> STAGES = List.of(
            members -> members.contains(n(4)),
            members -> members.change()
                    .filter(change -> change.isDecided() && change.voters().contains(n(4)))
                    .isPresent(),
            members -> members.isVoter(n(4)));

    /** Replaces n1 with n4 in the same zone, and crashes these nodes at each stage of the move of the group. */
    private void loseAtEachStage(int partition, int... zone) {
        for (Predicate<Membership> stage : STAGES) {
            prepare(1);
            cluster.useZones();
            cluster.found(1, 2, 3);
            addToAll(cluster.member(3), 1);
            cluster.want(2, 3, 4);
            cluster.boot(4);
            cluster.runUntil(() -> cluster.replicasOf(cluster.group(partition))
                    .anyMatch(replica -> stage.test(replica.status().membership())));
            cluster.crash(zone);
            addToAll(cluster.client(3), 2);
            cluster.run(5_000);
            addToAll(cluster.member(3), 3);
            cluster.awaitPlacement(_ -> true);
            cluster.boot(zone);
            cluster.awaitSettled();
            addToAll(cluster.member(4), 4);
        }
    }

    @Test
    void aPartitionServesWithoutTheZoneOfItsOldAndNewCopy() {
        loseAtEachStage(0, 1, 4);
    }

    @Test
    void aPartitionServesWithoutAnotherZone() {
        loseAtEachStage(0, 2);
    }

    @Test
    void theDirectoryServesWithoutTheZoneOfItsOldAndNewCopy() {
        loseAtEachStage(-1, 1, 4);
    }

    @Test
    void allVotersOnTheWayToOtherZonesAreInThreeZones() {
        prepare(1);
        List<String> zones = List.of("a", "b", "c", "c", "d", "a");
        List<Set<PeerId>> voters = new ArrayList<>();
        cluster.settings =
                (number, builder) -> builder.zone(zones.get(number - 1)).listener(_ -> new ReplicaListener() {
                    @Override
                    public void onMembership(Membership members) {
                        if (members.index() > 0) {
                            voters.add(members.voters());
                        }
                    }
                });
        cluster.found(1, 2, 3);
        cluster.found(4, 5, 6);
        assertThat(voters.stream().distinct())
                .hasSize(4)
                .allSatisfy(nodes -> assertThat(
                                nodes.stream().map(node -> zones.get(PartitionedCluster.number(node) - 1)))
                        .hasSize(3)
                        .doesNotHaveDuplicates());
    }

    /** Lets n4 answer, but gives it no log. */
    private void replaceWithoutCatchingUp(int... wanted) {
        cluster.simulation
                .network()
                .filter((_, to, group, _) -> to.equals(n(4)) && group.equals(cluster.group(0))
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.want(wanted);
        cluster.boot(4);
        cluster.run(10_000);
    }

    @Test
    void aSilentCopyStaysUntilItsSuccessorHasCaughtUp() {
        prepare(1);
        cluster.found(1, 2, 3);
        cluster.crash(3);
        replaceWithoutCatchingUp(1, 2, 4);
        assertThat(holders(cluster.awaitPlacement(_ -> true))).containsExactly(List.of(n(1), n(2), n(3)));
        cluster.simulation.network().unfilter();
        cluster.awaitSettled();
    }

    @Test
    void aLeavingCopyHandsOverFirstAndCountsForTheHealthOfItsNode() {
        prepare(1);
        int leader = PartitionedCluster.number(
                cluster.found(1, 2, 3).partitions().getFirst().leader().orElseThrow());
        int[] staying = Stream.of(1, 2, 3)
                .filter(node -> node != leader)
                .mapToInt(node -> node)
                .toArray();
        replaceWithoutCatchingUp(staying[0], staying[1], 4);
        assertThat(cluster.awaitPlacement(_ -> true)
                        .partitions()
                        .getFirst()
                        .leader()
                        .orElseThrow())
                .isNotEqualTo(n(leader));
        assertThat(cluster.on(leader).health().isReady()).isTrue();
        cluster.crash(staying);
        cluster.until(() -> !cluster.on(leader).health().isReady());
    }
}

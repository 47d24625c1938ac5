// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing;
import io.consenso.partitions.Placement;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node returns with an empty disk while something else is wrong. */
@Tag("long")
class RefillTest extends PartitionedTest {
    private boolean isBroken = true;

    private void replaceEachDisk() {
        for (int node : List.of(1, 2, 3)) {
            cluster.wipe(node);
            cluster.boot(node);
            cluster.awaitReady(node);
            assertThat(cluster.on(node).replicas()).as(cluster::describe).hasSize(cluster.count);
            assertThat(cluster.on(node).directory())
                    .as(cluster::describe)
                    .hasValueSatisfying(directory ->
                            assertThat(directory.health().isReady()).isTrue());
        }
        addToAll(cluster.member(1), 2);
    }

    private void foundThreeZones() {
        prepare(2);
        cluster.useZones();
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
    }

    /** Otherwise a rollout would take the next disk, and with it the majority of the directory. */
    @Test
    void onlyTheCopyOfTheDirectoryIsLate() {
        foundThreeZones();
        cluster.wipe(1);
        cluster.simulation
                .network()
                .filter((_, to, group, _) -> to.equals(n(1)) && group.equals(cluster.group(-1))
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.boot(1);
        for (int passed = 0; passed < 20_000; passed += 20) {
            cluster.run(20);
            assertThat(cluster.isReady(1)).as(cluster::describe).isFalse();
        }
        assertThat(cluster.on(1).replicas())
                .hasSize(cluster.count)
                .allSatisfy(
                        (_, replica) -> assertThat(replica.health().isReady()).isTrue());
        cluster.simulation.network().unfilter();
        cluster.awaitReady(1);
        replaceEachDisk();
    }

    @Test
    void eachNodeReturnsUnderANewId() {
        foundThreeZones();
        for (int old : List.of(1, 2, 3)) {
            cluster.wipe(old);
            cluster.want(old + 1, old + 2, old + 3);
            cluster.boot(old + 3);
            cluster.runUntil(() -> cluster.isReady(old + 3));
        }
        addToAll(cluster.member(4), 2);
    }

    @Test
    void theNodesDisagree() {
        foundThreeZones();
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.copies(2));
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        awaitAdvice(1, "start all processes with the same number");
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.copies(3));
        replaceEachDisk();
    }

    @Test
    void thereAreTooFewZones() {
        foundThreeZones();
        cluster.settings = (number, builder) -> builder.zone(number == 3 ? "z0" : "z2");
        replaceEachDisk();
        awaitAdvice(1, "3 copies need 3 zones");
    }

    @Test
    void aSilentNodeHasAsFewCopies() {
        prepare(1);
        cluster.found(2, 3, 4);
        Placement before = cluster.found(new int[] {1, 2, 3, 4}, 1);
        assertThat(holders(before)).containsExactly(List.of(n(2), n(3), n(4)));
        cluster.crash(1);
        cluster.wipe(4);
        cluster.boot(4);
        cluster.run(20_000);
        Placement after = cluster.awaitPlacement(_ -> true);
        List<PeerId> all = List.of(n(2), n(3), n(4));
        assertThat(Stream.of(
                        after.partitions().getFirst().holders(),
                        after.directory().holders()))
                .as(cluster::describe)
                .containsOnly(all);
    }

    /** Fails if the node is ready while a partition or the directory has fewer voters with data. */
    private void assertReadyOnlyWith(int copies, int node, long millis) {
        for (long passed = 0; passed < millis; passed += 20) {
            cluster.run(20);
            if (cluster.isReady(node)) {
                IntStream.range(-1, cluster.count)
                        .forEach(partition -> assertThat(cluster.replicasOf(cluster.group(partition))
                                        .filter(replica -> replica.standing().phase() == Standing.Phase.MEMBER
                                                && replica.status()
                                                        .membership()
                                                        .isVoter(replica.node().self()))
                                        .count())
                                .as(cluster::describe)
                                .isGreaterThanOrEqualTo(copies));
            }
        }
    }

    private void foundWithBrokenFourthNode(int count) {
        prepare(count);
        cluster.autopilots = cluster.autopilots.withInterval(Duration.ofMillis(20));
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> {
            if (number == 4 && isBroken) {
                throw new IOException("no space");
            }
            return new Tally();
        });
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
    }

    private void addFourthNode() {
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        cluster.awaitPlacement(placement -> placement.partitions().stream()
                .anyMatch(partition -> partition.leaving().contains(n(1))));
    }

    private void assertFirstNodeWaitsForTheFourth() {
        assertReadyOnlyWith(3, 1, 5_000);
        isBroken = false;
        cluster.awaitSettled();
        addToAll(cluster.member(1), 2);
    }

    @Test
    void theLostCopyWasLeavingAndItsSuccessorIsLate() {
        foundWithBrokenFourthNode(2);
        addFourthNode();
        cluster.wipe(1);
        cluster.boot(1);
        assertFirstNodeWaitsForTheFourth();
    }

    /** The first reply that the node gets is older than its loss. */
    @Test
    void allLostCopiesWereLeaving() {
        foundWithBrokenFourthNode(1);
        cluster.want(2, 3, 4);
        cluster.boot(4);
        awaitAdvice(1, "no space");
        cluster.wipe(1);
        cluster.boot(1);
        assertReadyOnlyWith(3, 1, 2_000);
    }

    @Test
    void theLostCopyBeginsToLeaveDuringItsRemoval() {
        foundWithBrokenFourthNode(2);
        cluster.wipe(1);
        // The elections end first, so that both removals begin together.
        cluster.run(3_000);
        cluster.boot(1);
        cluster.simulation
                .network()
                .filter((_, _, group, _) ->
                        group.startsWith("orders.") && !group.equals(cluster.group(-1)) && isRemovingFirstNode(group)
                                ? FrameFilter.Verdict.DROP
                                : FrameFilter.Verdict.DELIVER);
        cluster.runUntil(() -> all().mapToObj(cluster::group).allMatch(this::isRemovingFirstNode));
        addFourthNode();
        cluster.simulation.network().unfilter();
        assertFirstNodeWaitsForTheFourth();
    }

    /** The row has dropped the successor, but the partition can only go on with it. */
    @Test
    void theMoveToTheNodeIsTakenBackTooLate() {
        isBroken = false;
        foundWithBrokenFourthNode(1);
        cluster.simulation
                .network()
                .filter((_, _, group, _) -> group.equals(cluster.group(0)) && isRemovingFirstNode(group)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.want(2, 3, 4);
        cluster.boot(4);
        cluster.runUntil(() -> isRemovingFirstNode(cluster.group(0)));
        cluster.want(1, 2, 3);
        cluster.awaitPlacement(
                placement -> placement.partitions().getFirst().joining().isEmpty());

        cluster.wipe(4);
        cluster.boot(4);

        for (int passed = 0; passed < 3_000; passed += 20) {
            cluster.run(20);
            assertThat(cluster.isReady(4)).as(cluster::describe).isFalse();
        }
        cluster.simulation.network().unfilter();
        cluster.awaitReady(4);
        cluster.awaitSettled();
    }

    /** The last reports of the other copies still count, but they are older than the change. */
    @Test
    void theMoveToTheNodeEndsUnreported() {
        prepare(1);
        Placement before = cluster.found(1, 2, 3);
        PeerId controller = before.directory().leader().orElseThrow();
        PeerId leader = before.partitions().getFirst().leader().orElseThrow();
        assertThat(leader).isNotEqualTo(controller);
        cluster.simulation.network().filter((from, to, group, _) -> {
            boolean tellsOfChange = to.equals(controller)
                    && !from.equals(n(4))
                    && (group.equals(cluster.group(0)) || group.endsWith("partitions/orders"))
                    && membersOfFirstPartition().anyMatch(members -> members.contains(n(4)));
            return tellsOfChange || (to.equals(n(4)) && group.equals(cluster.group(-1)))
                    ? FrameFilter.Verdict.DROP
                    : FrameFilter.Verdict.DELIVER;
        });
        cluster.want(PartitionedCluster.number(controller), PartitionedCluster.number(leader), 4);
        cluster.boot(4);
        cluster.runUntil(() -> membersOfFirstPartition().anyMatch(members -> members.isVoter(n(4))));

        cluster.wipe(4);
        cluster.boot(4);

        for (int passed = 0; passed < 1_000; passed += 20) {
            cluster.run(20);
            assertThat(cluster.isReady(4)).as(cluster::describe).isFalse();
        }
        cluster.simulation.network().unfilter();
        cluster.awaitSettled();
    }

    /** Only a move that the old disk may have begun makes a node wait. */
    @Test
    void aNewNodeIsReadyWhileItsMovesLast() {
        foundWithBrokenFourthNode(2);
        addFourthNode();
        cluster.awaitReady(4);
    }

    private Stream<Membership> membersOfFirstPartition() {
        return cluster.replicasOf(cluster.group(0))
                .filter(replica -> replica.standing().phase() == Standing.Phase.MEMBER)
                .map(replica -> replica.status().membership());
    }

    private boolean isRemovingFirstNode(String group) {
        return cluster.replicasOf(group)
                .flatMap(replica -> replica.status().membership().change().stream())
                .anyMatch(change -> change.isDecided() && !change.voters().contains(n(1)));
    }

    @Test
    void anotherOfFiveCopiesIsSilent() {
        prepare(2);
        cluster.settings = (_, builder) -> builder.copies(5);
        cluster.found(1, 2, 3, 4, 5);
        cluster.crash(5);
        cluster.wipe(4);
        cluster.boot(4);
        assertReadyOnlyWith(4, 4, 5_000);
        assertThat(cluster.on(4).health().problem()).isEmpty();
    }

    @Test
    void theDirectoryIsRestoredFromBeforeTheNodeCame() {
        for (int restoring : List.of(1, 4)) {
            prepare(2);
            cluster.found(1, 2, 3);
            byte[] backup = cluster.backup(-1);
            cluster.found(new int[] {1, 2, 4}, 4);
            cluster.crash(3);
            cluster.wipe(4);
            Stream.of(1, 2).forEach(node -> cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1))));
            cluster.restore(restoring, -1, backup);
            cluster.boot(1, 2, 4);
            assertReadyOnlyWith(3, 4, 5_000);
            cluster.awaitSettled();
        }
    }

    /** Empties the node, and stops it when the first partition has removed its copy. */
    private void wipeUntilRemoved(int node) {
        cluster.wipe(node);
        cluster.boot(node);
        cluster.runUntil(() -> cluster.replicasOf(cluster.group(0))
                .anyMatch(replica -> replica.status().membership().members().size() == 2));
        cluster.crash(node);
    }

    /** Stops all three nodes, and leaves them only the backup of the directory on the first. */
    private void restoreDirectory(byte[] backup) {
        Stream.of(1, 2, 3)
                .forEach(node -> cluster.offline(node, storage -> {
                    if (storage.groups().contains(cluster.group(-1))) {
                        storage.removeGroup(cluster.group(-1));
                    }
                }));
        cluster.restore(1, -1, backup);
    }

    private String problemOf(int node) {
        return cluster.on(node).health().problem().orElse("");
    }

    @Test
    void theNodeRestartsBeforeItIsFilled() {
        foundThreeZones();
        wipeUntilRemoved(3);
        cluster.simulation.network().partition(List.of(n(3)));
        cluster.boot(3);
        assertReadyOnlyWith(3, 3, 1_000);
        cluster.simulation.network().heal();
        assertReadyOnlyWith(3, 3, 5_000);
        assertThat(problemOf(3)).isEmpty();
    }

    @Test
    void theNodeLosesTheDirectoryBeforeItIsFilled() {
        foundThreeZones();
        cluster.wipe(1);
        cluster.simulation
                .network()
                .filter((_, to, group, _) -> to.equals(n(1)) && group.equals(cluster.group(-1))
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        cluster.boot(1);
        assertReadyOnlyWith(3, 1, 5_000);
        cluster.simulation
                .network()
                .filter((_, to, group, _) -> to.equals(n(1)) && !group.contains("-of-")
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        assertReadyOnlyWith(3, 1, 2_000);
        assertThat(problemOf(1)).contains("the directory has no leader that this node can reach");
        cluster.simulation.network().unfilter();
        cluster.awaitReady(1);
    }

    @Test
    void aRestoredDirectoryHasNoPlanAndHasNotSeenTheLoss() {
        foundThreeZones();
        byte[] backup = cluster.backup(-1);
        wipeUntilRemoved(3);
        cluster.wipe(3);
        restoreDirectory(backup);
        cluster.settings = (number, builder) -> builder.zone(number == 3 ? "z0" : "z2");
        cluster.boot(1, 2, 3);
        assertReadyOnlyWith(3, 3, 6_000);
        assertThat(problemOf(3)).contains("add nodes in another zone");
        assertThat(Stream.of(1, 2)).allMatch(cluster::isReady);

        cluster.useZones();
        cluster.crash(1);
        cluster.boot(1);
        assertReadyOnlyWith(3, 3, 6_000);
        cluster.awaitSettled();
    }

    @Test
    void aRestoredDirectoryHasNoPlanAndOneCopy() {
        foundThreeZones();
        restoreDirectory(cluster.backup(-1));
        cluster.wipe(3);
        cluster.settings = (number, builder) -> builder.zone(number == 3 ? "z0" : "z2");
        cluster.boot(1, 2, 3);
        assertReadyOnlyWith(3, 3, 8_000);
        assertThat(problemOf(3)).contains("orders.directory", "add nodes in another zone");
    }

    @Test
    void theNodeIsNotWantedAnyMoreAndItsSuccessorIsLate() {
        foundWithBrokenFourthNode(1);
        wipeUntilRemoved(1);
        cluster.want(2, 3, 4);
        cluster.wipe(1);
        cluster.boot(1, 4);
        assertReadyOnlyWith(3, 1, 3_000);
    }

    @Test
    void aNodeThatWaitsForAStuckSuccessorNamesTheRemedy() {
        foundWithBrokenFourthNode(2);
        addFourthNode();
        cluster.wipe(1);
        cluster.boot(1);
        assertReadyOnlyWith(3, 1, 5_000);
        assertThat(problemOf(1)).contains("no space", "repair [n4], or take them from the wanted members");
        cluster.want(1, 2, 3);
        assertReadyOnlyWith(3, 1, 3_000);
        assertThat(problemOf(1)).isEmpty();
    }

    /** The rollout that gives the other nodes the new number waits for this one. */
    @Test
    void onlySomeNodesWantMoreCopies() {
        prepare(2);
        cluster.found(1, 2, 3, 4, 5);
        cluster.settings = (_, builder) -> builder.copies(5);
        for (int node : List.of(5, 4, 3, 2)) {
            cluster.crash(node);
            cluster.boot(node);
            cluster.awaitReady(node);
        }
        // The placement has the number of the directory's leader.
        cluster.simulation.network().partition(List.of(n(1)));
        cluster.run(5_000);
        cluster.simulation.network().heal();
        cluster.awaitPlacement(placement -> placement.copies() == 5);
        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.boot(6);
        cluster.awaitReady(6);
    }

    @Test
    void aNodeThatJoinsDoesNotWaitForOneThatNeverComes() {
        prepare(2);
        cluster.settings = (_, builder) -> builder.copies(1);
        cluster.found(1);
        cluster.want(1, 2, 3);
        cluster.run(1_000);
        cluster.boot(2);
        cluster.awaitPlacement(placement -> holders(placement).contains(List.of(n(2))));
        cluster.awaitReady(2);
    }

    private void restartWithCopies(int copies, int... nodes) {
        cluster.settings = cluster.settings.andThen((_, builder) -> builder.copies(copies));
        cluster.crash(nodes);
        cluster.boot(nodes);
        awaitAdvice(nodes[0], copies + " copies need " + copies + " nodes");
    }

    @Test
    void allNodesWantMoreCopiesThanThereAreNodes() {
        foundThreeZones();
        restartWithCopies(5, 1, 2, 3);

        replaceEachDisk();
    }

    /** Each node starts only when the one before it is ready. */
    @Test
    void theNodesForMoreCopiesComeOneAfterAnother() {
        prepare(2);
        cluster.settings = (_, builder) -> builder.copies(1);
        cluster.found(1);
        restartWithCopies(3, 1);
        cluster.want(1, 2, 3);

        cluster.boot(2);
        cluster.awaitReady(2);
        cluster.boot(3);

        assertReadyOnlyWith(3, 3, 5_000);
        cluster.awaitSettled();
    }

    @Test
    void theNodeIsNotWantedAnyMoreAndItsSuccessorNeverComes() {
        foundThreeZones();
        wipeUntilRemoved(1);
        cluster.want(2, 3, 4);
        cluster.run(5_000);
        cluster.wipe(1);
        cluster.boot(1);

        assertReadyOnlyWith(3, 1, 5_000);
    }

    @Test
    void nodesWithTheirDataAreReadyIfARestoredDirectoryFailsBeforeItSpreads() {
        foundThreeZones();
        restoreDirectory(cluster.backup(-1));
        cluster.simulation
                .network()
                .filter((_, _, group, _) ->
                        group.equals(cluster.group(-1)) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
        cluster.boot(1, 2, 3);
        awaitAdvice(1, "makes no progress");
        cluster.crash(2);
        cluster.boot(2);
        cluster.until(() -> cluster.running().contains(2) && problemOf(2).contains("has all its copies"));
        cluster.crash(1);
        cluster.awaitReady(2);
        cluster.awaitReady(3);
        addToAll(cluster.member(2), 2);
    }
}

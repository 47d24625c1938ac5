// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static io.consenso.tests.runtime.fixture.PartitionedCluster.number;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Standing;
import io.consenso.partitions.Placement;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy moves to n7, which then loses its disk. The leader of the directory has no copy of that partition. */
@Tag("long")
class UnseenVoterTest extends PartitionedTest {
    private final Set<PeerId> unheard = new HashSet<>();
    private BooleanSupplier dropsReports = () -> true;
    private boolean holdsUpCopy = true;
    private int controller;
    private int partition;
    private int leaving;
    private List<PeerId> holders = List.of();

    @BeforeEach
    void found() {
        prepare(2);
        Placement before = cluster.found(1, 2, 3, 4, 5, 6);
        controller = number(before.directory().leader().orElseThrow());
        partition = holders(before).getFirst().contains(n(controller)) ? 1 : 0;
        holders = holders(before).get(partition);
        leaving = number(holders.stream()
                .filter(node -> !before.directory().holders().contains(node))
                .filter(node -> !before.partitions()
                        .get(partition)
                        .leader()
                        .orElseThrow()
                        .equals(node))
                .findFirst()
                .orElseThrow());
        cluster.simulation
                .network()
                .filter((from, to, group, _) ->
                        isDropped(from, to, group) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
    }

    private boolean isDropped(PeerId from, PeerId to, String group) {
        return group.endsWith("partitions/orders")
                ? (unheard.contains(from) || unheard.contains(to)) && dropsReports.getAsBoolean()
                : holdsUpCopy && to.equals(n(7)) && group.equals(cluster.group(partition));
    }

    private void beginMove() {
        cluster.want(IntStream.rangeClosed(1, 7).filter(node -> node != leaving).toArray());
        cluster.boot(7);
        cluster.until(() -> cluster.replicasOf(cluster.group(partition)).count() > holders.size());
        cluster.run(1_000);
    }

    private long directoryIndex() {
        return cluster.on(controller).directory().orElseThrow().status().commitIndex();
    }

    private void takeBack() {
        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.until(() -> cluster.await(cluster.node(controller).call(cluster.on(controller)::placement))
                .partitions()
                .get(partition)
                .joining()
                .isEmpty());
    }

    /** The copies do not get the new list. */
    private void takeBackUnheard() {
        long before = directoryIndex();
        dropsReports = () -> directoryIndex() > before;
        unheard.addAll(holders);
        unheard.add(n(7));
        takeBack();
    }

    private void completeMove() {
        holdsUpCopy = false;
        // An empty replica names itself as the only voter.
        cluster.until(() -> cluster.replicasOf(cluster.group(partition))
                .filter(replica -> replica.standing().phase() == Standing.Phase.MEMBER)
                .anyMatch(replica -> replica.status().membership().isVoter(n(7))));
    }

    private void assertStaysUnready(int millis) {
        for (int passed = 0; passed < millis; passed += 20) {
            cluster.run(20);
            assertThat(cluster.isReady(7)).as(cluster::describe).isFalse();
        }
    }

    private void assertEmptiedNodeWaitsForTheReports() {
        cluster.wipe(7);
        unheard.remove(n(7));
        cluster.boot(7);
        assertStaysUnready(10_000);
        unheard.clear();
        cluster.awaitReady(7);
        cluster.awaitSettled();
    }

    @Test
    void theMoveEndsUnreportedAfterItWasTakenBack() {
        beginMove();
        takeBackUnheard();
        completeMove();

        assertEmptiedNodeWaitsForTheReports();
    }

    @Test
    void theMoveEndsUnreportedAndTheDirectoryGetsAnotherLeader() {
        beginMove();
        unheard.addAll(holders);
        completeMove();
        cluster.crash(controller);
        cluster.boot(controller);

        assertEmptiedNodeWaitsForTheReports();
    }

    /** The row is confirmed while the copy is on its way, but its holders never get the new list. */
    @Test
    void theMoveEndsUnreportedAfterARestoredDirectoryHasForgottenIt() {
        byte[] backup = cluster.backup(-1);
        List<PeerId> directory = cluster.awaitSettled().directory().holders();
        beginMove();
        directory.forEach(node -> cluster.offline(number(node), storage -> storage.removeGroup(cluster.group(-1))));
        cluster.restore(controller, -1, backup);
        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.boot(numbers(directory));
        cluster.runUntil(() -> cluster.replicasOf(cluster.group(-1))
                .anyMatch(replica -> replica.status().role() == Role.LEADER));
        unheard.addAll(holders);
        unheard.add(n(7));
        cluster.run(10_000);
        long before = directoryIndex();
        dropsReports = () -> directoryIndex() > before;
        cluster.until(dropsReports);
        completeMove();

        assertEmptiedNodeWaitsForTheReports();
    }

    /** The members show a change only after the new node has answered the leader. */
    @Test
    void theMoveIsTakenBackWhileTheLeaderWaitsForTheNode() {
        beginMove();
        unheard.add(n(7));
        takeBack();
        cluster.run(500);
        unheard.addAll(holders);
        completeMove();

        assertEmptiedNodeWaitsForTheReports();
    }

    /** Its table is older than the move, and only the emptied node reaches it. */
    @Test
    void aFormerLeaderOfTheDirectoryResumes() {
        cluster.node(controller).pause(Duration.ofSeconds(20));
        cluster.run(5_000);
        beginMove();
        completeMove();
        cluster.wipe(7);
        cluster.simulation.network().partition(List.of(n(controller), n(7)));
        cluster.boot(7);

        assertStaysUnready(30_000);
    }

    @Test
    void aMoveThatWasTakenBackInTimeIsForgotten() {
        beginMove();
        takeBack();
        // Until its request times out, the leader adds the node as soon as that answers.
        cluster.run(12_000);
        unheard.addAll(holders);

        cluster.wipe(7);
        cluster.boot(7);

        cluster.awaitReady(7);
    }

    @Test
    void aNodeThatWaitsForADoubtSaysSo() {
        beginMove();
        takeBackUnheard();
        cluster.want(1, 2, 3, 4, 5, 6, 8);
        cluster.boot(8);
        cluster.run(5_000);

        assertThat(cluster.on(8).health().problem().orElseThrow())
                .contains("waits until " + cluster.group(partition) + " has confirmed its members", "do not report");
        unheard.clear();
        cluster.awaitReady(8);
    }

    @Test
    void aMajorityOfTheCopiesShowsThatTheMoveHasEnded() {
        beginMove();
        cluster.crash(7, leaving);
        takeBack();

        cluster.wipe(7);
        cluster.boot(7);

        cluster.awaitReady(7);
    }

    /** The next leader of the directory cannot tell for which disk a move has begun. */
    @Test
    void aNewNodeIsReadyBeforeAMoveToItBegins() {
        cluster.want(IntStream.rangeClosed(1, 7).filter(node -> node != leaving).toArray());
        long before = directoryIndex();
        // The first change of the directory names the node, and the next one shows that it has reported.
        cluster.run(2_000);
        long named = directoryIndex();
        assertThat(named).isGreaterThan(before);
        dropsReports = () -> directoryIndex() > named;
        unheard.add(n(7));
        cluster.boot(7);
        cluster.until(dropsReports);
        cluster.run(2_000);
        cluster.crash(controller);
        cluster.boot(controller);
        unheard.clear();

        cluster.awaitReady(7);
    }
}

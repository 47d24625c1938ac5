// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.tests.runtime.fixture.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that founders with empty disks do not found a group again that has outgrown them. */
class SecondGroupTest extends HistoryTest {
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");
    private static final String STOPPED = "has founded a second group";

    /** Founds a group with the first nodes, adds all others, and applies one command. */
    private void grow(int founders, int size) {
        prepare(size, 1);
        List<PeerId> all = cluster.peers();
        cluster.voters(_ -> all.subList(0, founders)).joining(all.subList(founders, size));
        cluster.start();
        for (PeerId added : all.subList(founders, size)) {
            add(added);
        }
        propose(N1, "real");
    }

    private void add(PeerId peer) {
        runUntil(() -> cluster.leader().isPresent());
        cluster.await(cluster.changeMembership(cluster.leader().orElseThrow(), now -> now.withVoter(peer, "")), SOON);
    }

    private void growFromBackup() {
        form();
        cluster.peers().forEach(cluster::crash);
        restoreOn(N1);
        for (PeerId peer : others(N1)) {
            cluster.joinWithEmptyDisk(peer);
            add(peer);
        }
    }

    private String problem(PeerId peer) {
        return replica(peer).health().problem().orElse("ready");
    }

    private void assertWaits(PeerId peer) {
        assertThat(failureOf(send(peer, "second"))).isInstanceOf(ConsensusException.NotLeader.class);
        assertThat(replica(peer).identity()).isEmpty();
        assertThat(replica(peer).health().isLive()).isTrue();
    }

    private void replaceDiskOfFirst() {
        runUntil(() -> cluster.leader().isPresent());
        cluster.await(cluster.replaceStorage(cluster.leader().orElseThrow(), N1), SOON);
        propose(N1, "replaced");
        cluster.awaitConverged(SOON);
    }

    /**
     * Starts n1 with an empty disk and without the addresses of the others, which still reach it. Its transport
     * does not report their connections.
     */
    private void loseDiskAndPeers() {
        forgetPeers(Set.of(N1), _ -> Optional.of(Set.of()));
        cluster.loseDisk(N1);
    }

    /** Lets the founders know only each other from their next start on. */
    private void forgetPeers(Set<PeerId> founders, UnaryOperator<Optional<Set<PeerId>>> contacts) {
        cluster.transport((node, transport) -> new ForwardingTransport(transport) {
            @Override
            public Set<PeerId> peers() {
                return founders.contains(node.peer()) ? founders : super.peers();
            }

            @Override
            public Optional<Set<PeerId>> peersInContact() {
                return contacts.apply(super.peersInContact());
            }
        });
    }

    private void foundSecondGroupWhileCutOff() {
        simulation.network().isolate(N1);
        cluster.loseDisk(N1);
        run(1);
        assertThat(propose(N1, "second")).isEqualTo(1);
        simulation.network().heal();
        runUntil(() -> cluster.halted().containsKey(N1));
    }

    @Test
    void theOnlyFounderWaitsUntilItsDiskIsReplaced() {
        grow(1, 3);
        cluster.loseDisk(N1);
        run(30_000);

        assertWaits(N1);
        assertThat(problem(N1)).contains("replace-disk");
        replaceDiskOfFirst();
        assertAllAgree();
        assertThat(texts(N1)).containsExactly("real", "replaced");
    }

    @Test
    void theFounderOfARestoredGroupWaitsUntilItsDiskIsReplaced() {
        growFromBackup();
        cluster.loseDisk(N1);
        run(30_000);

        assertWaits(N1);
        assertThat(problem(N1)).contains("does not found the group", "n2", "replace-disk");
        replaceDiskOfFirst();
        assertAllAgree();
        assertThat(texts(N1)).containsExactly("in the backup", "replaced");
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 0", "1, 3, 50", "1, 3, 600", "2, 5, 50"})
    void foundersThatKnowNoLaterMemberAskThoseThatConnect(int count, int size, int downSeconds) {
        grow(count, size);
        List<PeerId> founders = cluster.peers().subList(0, count);
        run(60_000);
        founders.forEach(cluster::crash);
        run(downSeconds * 1_000L);

        long connectedAt = simulation.now() + Duration.ofSeconds(1).toNanos();
        forgetPeers(Set.copyOf(founders), real -> real.filter(_ -> simulation.now() >= connectedAt));
        founders.forEach(cluster::loseDisk);
        run(1);

        founders.forEach(this::assertWaits);
        assertThat(propose(N3, "next")).isEqualTo(2);
    }

    @Test
    void aNewGroupOfOneServesAsSoonAsNoPeerHasConnected() {
        options.requestTimeout(Duration.ofMillis(1_200));
        prepare(1, 1);
        long completeAt = simulation.now() + Duration.ofSeconds(1).toNanos();
        forgetPeers(Set.of(N1), real -> real.filter(_ -> simulation.now() >= completeAt));
        cluster.start();
        run(1);

        assertThat(propose(N1, "first")).isEqualTo(1);
        assertThat(simulation.now()).isGreaterThan(completeAt);
    }

    @Test
    void aConnectedPeerThatNeverAnswersDoesNotFailAFirstCallOfTwoSeconds() {
        options.requestTimeout(Duration.ofSeconds(2));
        prepare(2, 1);
        long connectedAt = simulation.now() + Duration.ofSeconds(1).toNanos();
        forgetPeers(Set.of(N1), _ -> Optional.of(Set.of(N2)).filter(_ -> simulation.now() >= connectedAt));
        cluster.voters(_ -> List.of(N1));
        node(N1).start();
        run(1);

        assertThat(propose(N1, "first")).isEqualTo(1);
    }

    @Test
    void twoFoundersOfFiveVotersWait() {
        grow(2, 5);
        List.of(N1, N2).forEach(cluster::loseDisk);
        run(30_000);

        List.of(N1, N2).forEach(this::assertWaits);
        assertThat(propose(N3, "next")).isEqualTo(2);
    }

    @Test
    void aRemovedFounderWaitsUntilItIsAdded() {
        grow(1, 3);
        cluster.await(cluster.changeMembership(N1, now -> now.without(N1)), SOON);
        run(3_000);
        cluster.loseDisk(N1);
        run(30_000);

        assertWaits(N1);
        assertThat(problem(N1)).contains("does not found the group", "add it");
        add(N1);
        assertAllAgree();
    }

    @Test
    void aFounderRemembersTheGroupWhenItRestartsAlone() {
        for (Runnable growth : List.<Runnable>of(() -> grow(1, 3), this::growFromBackup)) {
            growth.run();
            cluster.loseDisk(N1);
            run(1_000);
            cluster.peers().forEach(cluster::crash);
            restart(N1);
            run(30_000);

            assertWaits(N1);
            assertThat(problem(N1)).contains("another storage of n1", "Start [n2, n3");
        }
    }

    @Test
    void aFounderThatIsPausedAfterItsStartStillWaitsForTheAnswers() {
        grow(1, 3);
        simulation.network().isolate(N1);
        cluster.loseDisk(N1);
        run(100);
        node(N1).pause(Duration.ofSeconds(10));
        run(10_200);
        simulation.network().heal();
        run(10_000);

        assertWaits(N1);
    }

    @Test
    void aFounderWaitsNeitherForPeersThatHaveAnsweredNorForClients() {
        prepare(3, 1);
        cluster.voters(_ -> List.of(N1)).joining(List.of(N2, N3)).start();
        node(OLD).start();
        run(200);

        assertThat(cluster.leader()).contains(N1);
    }

    @Test
    void aFounderFoundsAfterTwoSecondsIfTheOthersHaveNotStarted() {
        prepare(3, 1);
        cluster.voters(_ -> List.of(N1)).joining(List.of(N2, N3));
        node(N1).start();
        run(1_900);
        assertThat(cluster.leader()).isEmpty();
        run(300);

        assertThat(cluster.leader()).contains(N1);
    }

    @Test
    void eachNodeMayHaveAGroupOfItsOwnWithTheSameName() {
        try (Warnings warnings = new Warnings()) {
            prepare(3, 1);
            cluster.voters(List::of);
            for (PeerId peer : cluster.peers()) {
                node(peer).start();
                run(1_000);
            }
            run(30_000);

            assertThat(cluster.peers())
                    .allSatisfy(peer -> assertThat(propose(peer, "own")).isEqualTo(1));
            assertThat(cluster.peers())
                    .allSatisfy(peer -> assertThat(replica(peer).advice()).isEmpty());
            assertThat(warnings.take()).isEmpty();
        }
    }

    @Test
    void aLaterMemberThatIsStartedWithoutJoinDoesNotFoundAGroup() {
        grow(1, 3);
        cluster.voters(peer -> List.of(peer.equals(N3) ? N3 : N1)).joining(List.of(N2));
        cluster.loseDisk(N3);
        runUntil(() -> cluster.halted().containsKey(N3));

        assertThat(cluster.halted().get(N3)).hasMessageContaining("join");
        assertThat(replica(N3).identity()).isEmpty();
    }

    @Test
    void aSecondGroupStopsWhenItMeetsTheRealOneAndDoesNotStartAgain() {
        for (Runnable growth : List.<Runnable>of(() -> grow(1, 3), () -> grow(1, 2), this::growFromBackup)) {
            growth.run();
            foundSecondGroupWhileCutOff();
            assertThat(problem(N1)).contains(STOPPED, "replace-disk");
            assertRefusesCalls(N1);

            run(100);
            simulation.network().isolate(N1);
            cluster.crash(N1);
            restart(N1);
            assertThat(cluster.replica(N1)).isEmpty();
            assertThat(cluster.halted()).containsOnlyKeys(N1);
            assertThat(cluster.halted().get(N1)).hasMessageContaining(STOPPED);
        }
    }

    @Test
    void aFounderThatKnowsNoOtherProcessStopsWhenTheGroupReachesIt() {
        grow(1, 3);
        loseDiskAndPeers();
        runUntil(() -> cluster.isHalted(N1));
        assertThat(problem(N1)).contains(STOPPED);

        cluster.joinWithEmptyDisk(N1);
        replaceDiskOfFirst();
        assertThat(texts(N1)).containsExactly("real", "replaced");
    }

    @Test
    void aFounderStopsWhenTheGroupThatItMeetsHadFallenAsleep() {
        options.sleepAfter(Duration.ofSeconds(1));
        grow(1, 3);
        cluster.await(cluster.transferLeadership(N1, N2), SOON);
        run(10_000);
        loseDiskAndPeers();

        runUntil(() -> cluster.isHalted(N1));
    }

    @Test
    void aSecondGroupKeepsAskingWhileItServes() {
        grow(1, 3);
        cluster.await(cluster.changeMembership(N1, now -> now.without(N1)), SOON);
        run(30_000);
        simulation.network().isolate(N1);
        cluster.loseDisk(N1);
        run(300_000);
        assertThat(propose(N1, "second")).isEqualTo(1);
        simulation.network().heal();

        for (int second = 0; second < 62 && !cluster.isHalted(N1); second++) {
            var _ = send(N1, "second");
            run(1_000);
        }
        assertThat(problem(N1)).contains(STOPPED);
    }

    @Test
    void aSecondGroupStopsWhenTheRealOneInvitesIt() {
        grow(1, 3);
        cluster.await(cluster.changeMembership(N1, now -> now.without(N1)), SOON);
        run(30_000);
        loseDiskAndPeers();
        run(1);
        assertThat(propose(N1, "second")).isEqualTo(1);

        var _ = cluster.changeMembership(cluster.status(N2).leader().orElseThrow(), now -> now.withVoter(N1, ""));
        runUntil(() -> cluster.isHalted(N1));
    }

    @Test
    void aFounderThatWasLeftOutDoesNotCountForTheSecondGroup() {
        prepare(5, 1);
        cluster.voters(_ -> List.of(N1, N2, N3)).joining(List.of(N4, N5)).formWithout(N3);
        cluster.start();
        List.of(N4, N5).forEach(this::add);
        run(5_000);
        simulation.network().partition(List.of(N1, N2));
        List.of(N1, N2).forEach(cluster::loseDisk);
        run(1);
        assertThat(propose(N1, "second")).isEqualTo(1);
        simulation.network().heal();

        runUntil(() -> cluster.isHalted(N1) && cluster.isHalted(N2));
    }

    @Test
    void theOnlyFounderStopsEvenIfTheRealGroupHasNoLeader() {
        grow(1, 3);
        cluster.crash(N3);
        simulation.network().isolate(N1);
        run(10_000);

        foundSecondGroupWhileCutOff();
    }

    @Test
    void aLeftOverMemberDoesNotStopSeveralFoundersThatHaveBegunAgain() {
        grow(2, 5);
        cluster.peers().forEach(cluster::crash);
        List.of(N1, N2).forEach(cluster::loseDisk);
        run(1);
        propose(N1, "anew");

        restart(N5);
        run(120_000);

        assertThat(propose(N1, "still")).isEqualTo(2);
        assertThat(cluster.halted()).isEmpty();
    }

    @Test
    void aLeftOverMemberDoesNotStopAGroupWithOtherFounders() {
        for (boolean isFirst : List.of(true, false)) {
            start(3);
            cluster.peers().forEach(cluster::crash);
            cluster.voters(peer -> peer.equals(N1) ? List.of(N1) : cluster.peers());
            if (isFirst) {
                restart(N2);
            }
            cluster.loseDisk(N1);
            run(1);
            propose(N1, "anew");

            cluster.crash(N2);
            restart(N2);
            run(120_000);

            assertThat(propose(N1, "still")).isEqualTo(2);
        }
    }

    @Test
    void bothFoundersOfASecondGroupStop() {
        grow(2, 5);
        simulation.network().partition(List.of(N1, N2));
        List.of(N1, N2).forEach(cluster::loseDisk);
        run(1);
        assertThat(propose(N1, "second")).isEqualTo(1);
        simulation.network().heal();

        runUntil(() -> cluster.isHalted(N1) && cluster.isHalted(N2));
        assertThat(List.of(N3, N4, N5)).allSatisfy(peer -> propose(peer, "next"));
        assertThat(cluster.halted()).containsOnlyKeys(N1, N2);
    }

    @Test
    void aSecondGroupIsNotRecoveredWhileTheRealOneRuns() {
        grow(1, 3);
        foundSecondGroupWhileCutOff();
        run(100);
        cluster.crash(N1);

        assertThatThrownBy(() -> recover(N1)).hasMessageContaining("stop all replicas");
    }

    @Test
    void theOperatorCanKeepTheSecondGroupWithARecovery() {
        grow(1, 3);
        foundSecondGroupWhileCutOff();
        run(100);
        cluster.peers().forEach(cluster::crash);

        recover(N1);
        others(N1).forEach(this::restart);
        run(30_000);

        assertThat(propose(N1, "kept")).isEqualTo(2);
        assertThat(texts(N1)).containsExactly("second", "kept");
    }

    @Test
    void aFounderWarnsAsLongAsItsSettingsWouldLetAMinorityFoundTheGroup() {
        try (Warnings warnings = new Warnings()) {
            grow(1, 3);
            assertThat(warnings.take()).singleElement().asString().contains("n1", "second group", "join");
            run(120_000);
            assertThat(replica(N1).advice().orElseThrow()).contains("second group", "join");
            assertThat(replica(N1).health().isReady()).isTrue();
            assertThat(replica(N2).advice()).isEmpty();

            cluster.crash(N1);
            restart(N1);
            run(5_000);
            assertThat(warnings.take()).singleElement().asString().contains("n1", "second group");

            cluster.joining(cluster.peers());
            cluster.crash(N1);
            restart(N1);
            run(5_000);
            assertThat(warnings.take()).isEmpty();
            assertThat(replica(N1).advice()).isEmpty();
        }
    }

    @Test
    void theWarningEndsWhenTheFoundersAreAMajorityAgain() {
        grow(2, 3);
        assertThat(replica(N1).advice()).isEmpty();
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), N1), SOON);

        cluster.await(cluster.changeMembership(N1, now -> now.without(N2)), SOON);
        assertThat(replica(N1).advice()).isPresent();
        cluster.await(cluster.changeMembership(N1, now -> now.without(N3)), SOON);
        assertThat(replica(N1).advice()).isEmpty();
    }

    @Test
    void foundersThatWereEmptiedOneAfterTheOtherSayWhyNoGroupIsFormed() {
        start(3);
        for (PeerId peer : cluster.peers()) {
            cluster.loseDisk(peer);
            run(10_000);
        }
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        run(120_000);
        assertThat(problem(N1))
                .contains("another storage of n1", "restore a backup")
                .doesNotContain("delete");
        run(30_000);
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(problem(peer))
                        .contains("another storage of " + peer, "restore a backup", "stop all founders"));

        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::loseDisk);
        run(1);
        assertThat(propose(N1, "anew")).isEqualTo(1);
    }
}

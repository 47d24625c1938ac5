// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests changes of the members of a running group. */
class ReplicaMembershipTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");
    private static final PeerId N6 = PeerId.of("n6");

    /** Starts a group of n1, n2 and n3. The other replicas wait to join it. Returns the leader. */
    private PeerId startWithOthersWaiting(int size, long seed) {
        prepare(size, seed);
        List<PeerId> founders = cluster.peers().subList(0, 3);
        cluster.voters(_ -> founders).joining(cluster.peers().subList(3, size)).start();
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private Membership change(PeerId leader, UnaryOperator<Membership> change) {
        return cluster.await(cluster.changeMembership(leader, change), Duration.ofSeconds(60));
    }

    private void assertAgree(List<PeerId> members) {
        runUntil(() -> members.stream().allMatch(peer -> texts(peer).equals(texts(members.getFirst()))));
    }

    @Test
    void aVoterIsReplacedUnderLoadAndNoCommandFails() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(4, seed);
            PeerId old = others(leader, N4).getFirst();
            PeerId client = others(leader, N4, old).getFirst();
            proposeMany(leader, 20, "before");
            CompletableFuture<Membership> changed =
                    cluster.changeMembership(leader, now -> now.without(old).withVoter(N4, "n4"));
            List<CompletableFuture<Bytes>> replies = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                replies.add(send(client, "during" + i));
                run(2);
            }
            Membership members = cluster.await(changed, SOON);
            assertThat(members.voters()).containsExactlyInAnyOrder(leader, client, N4);
            replies.forEach(reply -> cluster.await(reply, SOON));
            assertAgree(List.of(leader, client, N4));
            assertThat(texts(N4)).hasSize(220);
            cluster.crash(old);
            cluster.crash(client);
            propose(leader, "with the new member");
        }
    }

    @Test
    void aVoterIsAddedUnderLoadThoughARoundTripTakesAThirdOfTheElectionTimeout() {
        PeerId leader = startWithOthersWaiting(4, 1);
        delayMessages(170, 1);
        CompletableFuture<Membership> changed = cluster.changeMembership(leader, now -> now.withVoter(N4, "n4"));
        for (int i = 0; i < 300; i++) {
            var _ = send(leader, "c");
            run(50);
        }
        assertThat(changed).isDone();
        assertThat(changed.join().voters()).contains(N4);
    }

    @Test
    void allMembersAreReplacedInOneCall() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(6, seed);
            proposeMany(leader, 20, "before");
            Membership members = change(leader, now -> {
                Membership all = now.withVoter(N4, "n4").withVoter(N5, "n5").withVoter(N6, "n6");
                for (PeerId old : now.voters()) {
                    all = all.without(old);
                }
                return all;
            });
            assertThat(members.voters()).containsExactly(N4, N5, N6);
            cluster.peers().subList(0, 3).forEach(cluster::crash);
            propose(N5, "after");
            assertAgree(List.of(N4, N5, N6));
            assertThat(texts(N6)).hasSize(21);
        }
    }

    @Test
    void theMembersSurviveARestartOfAllReplicas() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(5, seed);
            PeerId old = others(leader, N4, N5).getFirst();
            propose(leader, "before");
            change(leader, now -> now.without(old).withVoter(N4, "n4").withVoter(N5, "n5"));
            if (seed % 2 == 0) {
                checkpoint(leader);
                checkpoint(N5);
            }
            cluster.peers().forEach(cluster::crash);
            others(old).forEach(this::restart);
            propose(N4, "after");
            assertThat(cluster.status(N4).membership().voters()).containsExactlyElementsOf(others(old));
            assertAgree(others(old));
        }
    }

    @Test
    void aReplicaWithALostDiskReturnsUnderItsName() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(3, seed);
            PeerId lost = others(leader).getFirst();
            proposeMany(leader, 20, "before");
            cluster.crash(lost);
            node(lost).disk().wipe();
            cluster.joining(List.of(lost));
            restart(lost);
            run(3_000);
            assertThat(texts(lost)).isEmpty();
            change(leader, now -> now.without(lost));
            change(leader, now -> now.withVoter(lost, ""));
            assertAgree(cluster.peers());
            cluster.crash(others(leader, lost).getFirst());
            propose(lost, "with the new disk");
        }
    }

    /** The leader still sends messages to the removed member. The new storage must not process them. */
    @Test
    void aReplicaReturnsWithANewDiskImmediatelyAfterItsRemoval() {
        for (long seed = 1; seed <= Seeds.share(20); seed++) {
            PeerId leader = startWithOthersWaiting(3, seed);
            PeerId lost = others(leader).getFirst();
            proposeMany(leader, 20, "before");
            simulation.network().options(LinkOptions.reliable().withDelay(Duration.ofMillis(40), Duration.ofMillis(1)));
            change(leader, now -> now.without(lost));
            cluster.joinWithEmptyDisk(lost);
            run(seed);
            change(leader, now -> now.withVoter(lost, ""));
            assertThat(cluster.halted()).isEmpty();
        }
    }

    @Test
    void aMemberThatWasDownWhenItWasRemovedLearnsIt() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(4, seed);
            PeerId removed = others(leader, N4).getFirst();
            cluster.crash(removed);
            Membership members = change(leader, now -> now.without(removed).withVoter(N4, "n4"));
            propose(leader, "after");
            restart(removed);
            runUntil(() -> cluster.status(removed).membership().equals(members));
            assertThat(cluster.status(removed).role()).isEqualTo(Role.LEARNER);
            change(leader, now -> now.withVoter(removed, removed.value()));
            propose(removed, "added again with its storage");
            assertThat(cluster.status(removed).role()).isNotEqualTo(Role.LEARNER);
        }
    }

    @Test
    void removedMembersWithEmptyDisksDoNotFormASecondGroup() {
        PeerId leader = startWithOthersWaiting(5, 1);
        propose(leader, "before");
        List<PeerId> removed = others(leader, N4, N5);
        change(
                leader,
                now -> now.withVoter(N4, "n4")
                        .withVoter(N5, "n5")
                        .without(removed.get(0))
                        .without(removed.get(1)));
        removed.forEach(cluster::crash);
        removed.forEach(peer -> node(peer).disk().wipe());
        // After a restart, the members do not remember the storages of removed ones.
        List.of(leader, N4, N5).forEach(cluster::crash);
        List.of(leader, N4, N5).forEach(this::restart);
        removed.forEach(this::restart);
        run(20_000);
        // They take part in no election.
        assertThat(removed).allMatch(peer -> cluster.status(peer).epoch() == 0);
        propose(N4, "after");
    }

    @Test
    void aNewMemberFetchesASnapshot() {
        options.trailingEntries(0);
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = startWithOthersWaiting(5, seed);
            proposeMany(leader, 50, "before");
            change(leader, now -> now.withVoter(N4, "n4"));
            checkpoint(leader);
            propose(leader, "next");
            Membership members = change(leader, now -> now.withVoter(N5, "n5"));
            assertThat(texts(N5)).hasSize(51);
            assertThat(cluster.status(N5).snapshotIndex()).isPositive();
            propose(N5, "last");
            assertThat(checkpoint(N5).membership()).isEqualTo(members);
        }
    }

    @Test
    void aReplicaThatWaitsToJoinNeitherVotesNorLeads() {
        PeerId leader = startWithOthersWaiting(4, 1);
        run(5_000);
        assertThat(cluster.status(N4).role()).isEqualTo(Role.LEARNER);
        assertThat(cluster.status(N4).leader()).isEmpty();
        others(leader, N4).forEach(cluster::crash);
        CompletableFuture<Bytes> reply = send(leader, "too few");
        run(5_000);
        assertThat(reply).isNotDone();
    }

    @Test
    void aChangeIsRefusedIfTheNewMemberDoesNotAnswer() {
        PeerId leader = startWithOthersWaiting(4, 1);
        cluster.crash(N4);
        Throwable failure = failureOf(cluster.changeMembership(leader, now -> now.withVoter(N4, "n4")));
        assertThat(failure)
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("no answer from [n4]");
        assertThat(cluster.status(leader).membership().index()).isZero();
        propose(leader, "goes on");
    }

    @Test
    void aFounderThatIsMissingDuringAChangeGetsItsVoteLater() {
        prepare(4, 1);
        cluster.voters(_ -> List.of(N1, N2, N3)).joining(List.of(N4)).formWithout(N1);
        others(N1).forEach(peer -> node(peer).start());
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        assertThat(change(leader, now -> now.withVoter(N4, "n4")).member(N1).storageId())
                .isZero();

        node(N1).start();
        runUntil(() -> cluster.status(N4).membership().member(N1).storageId() != 0);

        cluster.crash(leader);
        assertThat(propose(N1, "with its vote")).isEqualTo(1);
    }

    @Test
    void ofTwoChangesOfTheSameMembersOneIsRefused() {
        PeerId leader = startWithOthersWaiting(5, 1);
        Membership base = cluster.status(leader).membership();
        CompletableFuture<Membership> first = cluster.changeMembership(leader, _ -> base.withVoter(N4, "n4"));
        CompletableFuture<Membership> second = cluster.changeMembership(leader, _ -> base.withVoter(N5, "n5"));
        runUntil(() -> first.isDone() && second.isDone());
        assertThat(List.of(first, second))
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .singleElement()
                .satisfies(
                        refused -> assertThat(failureOf(refused)).isInstanceOf(ConsensusException.ChangeRefused.class));
        assertThat(cluster.status(leader).membership().voters()).hasSize(4);
    }

    @Test
    void aFollowerRefusesAChangeAndNamesTheLeader() {
        PeerId leader = startWithOthersWaiting(3, 1);
        PeerId follower = others(leader).getFirst();
        run(200);
        Throwable failure = failureOf(cluster.changeMembership(follower, now -> now.without(leader)));
        assertThat(failure)
                .isInstanceOfSatisfying(
                        ConsensusException.NotLeader.class,
                        refused -> assertThat(refused.leader()).contains(leader));
    }

    @Test
    void aLeaderRemovesItself() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = startWithOthersWaiting(3, seed);
            propose(leader, "before");
            Membership members = change(leader, now -> now.without(leader));
            assertThat(members.voters()).containsExactlyElementsOf(others(leader));
            cluster.crash(leader);
            propose(others(leader).getFirst(), "after");
        }
    }
}

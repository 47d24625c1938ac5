// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.THREE;
import static io.consenso.raft.EngineHarness.at;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests changes of the members with scenarios in which other implementations had bugs. */
class MembershipScenarioTest {
    private static final PeerId N4 = PeerId.of("n4");
    private static final PeerId N5 = PeerId.of("n5");

    private static Membership membership(EngineReplica<Message> replica) {
        return replica.progress().membership();
    }

    private static boolean isComplete(EngineReplica<Message> replica) {
        return membership(replica).change().isEmpty() && membership(replica).index() <= replica.commit();
    }

    private static boolean isDecided(EngineReplica<Message> replica) {
        return membership(replica).change().filter(Membership.Change::isDecided).isPresent();
    }

    /** Delivers one message after the other until the condition holds. */
    private static void deliverUntil(EngineCluster<Message> cluster, BooleanSupplier goal) {
        while (!goal.getAsBoolean()) {
            assertThat(cluster.network()).as("never: %s", cluster).isNotEmpty();
            cluster.deliver(cluster.network().getFirst());
        }
    }

    private static void change(EngineCluster<Message> cluster, UnaryOperator<Membership> change) {
        EngineReplica<Message> leader = cluster.newestLeader().orElseThrow();
        leader.changeMembership(change);
        cluster.runUntil(() -> isComplete(leader));
    }

    /** Returns a group in which n4 and n5 are about to replace n2 and n3. The leader has decided the change. */
    private static EngineCluster<Message> joint() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.add(4);
        cluster.add(5);
        cluster.n(1)
                .changeMembership(now ->
                        now.withVoter(N4, "").withVoter(N5, "").without(N2).without(N3));
        deliverUntil(cluster, () -> isDecided(cluster.n(1)));
        return cluster;
    }

    /** Section 4.3: neither the old nor the new voters decide alone. */
    @Test
    void r10_aJointChangeNeedsBothMajorities() {
        assertNotCommittedWithout(2, 3);
        assertNotCommittedWithout(4, 5);
    }

    private static void assertNotCommittedWithout(int missing, int alsoMissing) {
        EngineCluster<Message> cluster = joint();
        cluster.isolate(List.of(cluster.n(missing), cluster.n(alsoMissing)));
        cluster.settle();
        assertThat(cluster.n(1).commit()).isLessThan(membership(cluster.n(1)).index());
        cluster.heal();
        cluster.runUntil(() -> isComplete(cluster.n(1)));
        assertThat(membership(cluster.n(1)).voters()).containsExactly(N1, N4, N5);
    }

    /**
     * A change may begin only when the leader knows which earlier change is committed. Raft's changes of one server had
     * this bug (dissertation, errata to 4.1).
     */
    @Test
    void r10_s12_aNewLeaderChangesNothingBeforeItsNoOpIsCommitted() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        harness.engine().changeMembership(THREE.without(N3));
        assertThat(harness.poll().progress().membership()).isEqualTo(THREE);
        harness.receive(N2, new Message.AppendAccepted(1, 1));
        harness.engine().changeMembership(THREE.without(N3));
        assertThat(harness.poll().progress().membership().change()).isPresent();
    }

    /** Source: RedisRaft issue 17. */
    @Test
    void r11_s39_theChangeOfADeposedLeaderIsUndoneWithItsEntry() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        Membership before = membership(cluster.n(1));
        cluster.isolate(cluster.n(1));
        cluster.n(1).changeMembership(now -> now.without(N2));
        assertThat(membership(cluster.n(1)).change()).isPresent();
        cluster.runUntil(() ->
                cluster.newestLeader().filter(leader -> leader != cluster.n(1)).isPresent());
        cluster.heal();
        cluster.run(2 * T);
        assertThat(cluster.replicas()).allMatch(replica -> membership(replica).equals(before));
    }

    /** Source: a test of etcd for the removal of a leader. */
    @Test
    void r12_s37_aLeaderThatRemovesItselfHandsOver() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).changeMembership(now -> now.without(N1));
        long before = cluster.now();
        cluster.runUntil(() -> cluster.leaders().size() == 1 && !cluster.n(1).isLeader());
        assertThat(cluster.now() - before).isLessThan(T / 2);
        assertThat(cluster.n(1).role()).isEqualTo(Role.LEARNER);
        EngineReplica<Message> leader = cluster.leaders().getFirst();
        leader.propose("a");
        cluster.run(T / 10);
        assertThat(membership(leader).voters()).containsExactly(N2, N3);
        assertThat(leader.appliedPayloads()).containsExactly("a");
    }

    /** Source: Ongaro, dissertation, section 4.3. */
    @Test
    void r12_s40_aNewLeaderCompletesAJointChange() {
        EngineCluster<Message> cluster = joint();
        deliverUntil(cluster, () -> isDecided(cluster.n(4)) && isDecided(cluster.n(2)));
        cluster.n(1).crash(0);
        cluster.runUntil(() ->
                cluster.newestLeader().filter(leader -> isComplete(leader)).isPresent());
        cluster.run(2 * T);
        assertThat(cluster.leaders()).hasSize(1);
        assertThat(membership(cluster.leaders().getFirst()).voters()).containsExactly(N1, N4, N5);
    }

    /**
     * Section 4.2.2: only n1 has the entry that removes it. The vote of n1 is still needed, and n2 cannot get it,
     * because its log is shorter. So n1 must start an election although it is no voter any more.
     */
    @Test
    void r12_aRemovedServerCanLeadUntilItsRemovalIsCommitted() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(1);
        cluster.add(2);
        cluster.n(1).changeMembership(now -> now.withVoter(N2, "").without(N1));
        deliverUntil(cluster, () -> membership(cluster.n(1)).change().isEmpty());
        cluster.drop(_ -> true);
        cluster.n(1).crash(0);
        cluster.n(1).start();
        cluster.run(8 * T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(2));
        assertThat(cluster.n(1).role()).isEqualTo(Role.LEARNER);
    }

    /** The old storage of n3 acknowledged an entry in the same term. The new one lacks it. */
    @Test
    void r13_aLateAcknowledgementDoesNotCountForAPeerThatReturnsEmpty() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.deliver(cluster.n(1), cluster.n(3), Message.Append.class);
        Envelope<Message> late = cluster.find(cluster.n(3), cluster.n(1), Message.AppendAccepted.class)
                .orElseThrow();
        cluster.settle();
        change(cluster, now -> now.without(N3));
        cluster.n(3).crash(0);
        cluster.n(3).wipe();
        cluster.n(3).start();
        cluster.n(1).changeMembership(now -> now.withVoter(N3, ""));
        cluster.drop(_ -> true);
        cluster.deliver(late);
        cluster.runUntil(() -> isComplete(cluster.n(1)) && isComplete(cluster.n(3)));
        assertThat(cluster.n(1).epoch()).isEqualTo(1);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a");
        assertThat(membership(cluster.n(1)).members().get(N3)).isEqualTo(new Membership.Member(4, 0, "", false));
    }

    @Test
    void r14_aServerThatMissedItsRemovalDoesNotDisturbTheGroup() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.isolate(cluster.n(3));
        change(cluster, now -> now.without(N3));
        cluster.run(2 * T);
        cluster.heal();
        cluster.run(20 * T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        assertThat(cluster.replicas()).allMatch(replica -> replica.epoch() == 1);
        assertThat(cluster.n(3).role()).as("was told").isEqualTo(Role.LEARNER);
        assertThat(cluster.n(3).wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    /** Its log has the entry that removes it, but after a restart it does not know that the entry is committed. */
    @Test
    void r14_aRemovedServerThatRestartsIsToldAgain() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        change(cluster, now -> now.without(N3));
        cluster.run(2 * T);
        cluster.n(3).crash(0);
        cluster.n(3).start();
        cluster.run(3 * T);
        assertThat(cluster.n(3).role()).isEqualTo(Role.LEARNER);
        assertThat(cluster.n(3).wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void r14_onlyACommittedRemovalIsReported() {
        Membership founders = Membership.of(List.of(N1, N2, N3));
        Memberships memberships = new Memberships(N1, _ -> true, founders);
        memberships.appended(entry(founders, without3(founders, 4)));
        assertThat(memberships.removalOf(N3)).isEmpty();
        memberships.committedTo(4);
        assertThat(memberships.removalOf(N3)).contains(without3(founders, 4));
    }

    @Test
    void r14_aLateReportDoesNotStopAServerThatWasAddedAgain() {
        Membership founders = Membership.of(List.of(N1, N2, N3));
        Membership removed = without3(founders, 4);
        Membership added = MembershipChange.complete(MembershipChange.begin(removed, removed.withVoter(N3, ""), 6), 8);
        Memberships memberships = new Memberships(N3, members -> members.contains(N3), founders);
        memberships.removedBy(removed);
        assertThat(memberships.mayCampaign()).isFalse();
        memberships.appended(entry(founders, removed));
        memberships.appended(entry(removed, added));
        assertThat(memberships.mayCampaign()).isTrue();
        memberships.removedBy(removed);
        assertThat(memberships.mayCampaign()).isTrue();
        assertThat(memberships.newest()).isEqualTo(added);
    }

    private static Membership without3(Membership founders, long index) {
        return MembershipChange.complete(MembershipChange.begin(founders, founders.without(N3), 2), index);
    }

    private static Entry entry(Membership before, Membership after) {
        return new Entry(after.index(), 1, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(before, after));
    }

    @Test
    void r14_aRemovedServerLearnsItsRemovalAndStartsNoElection() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        change(cluster, now -> now.without(N3));
        // It has learned this before it could start an election.
        cluster.run(T / 2);
        assertThat(cluster.n(3).role()).isEqualTo(Role.LEARNER);
        assertThat(cluster.n(3).wakeAt()).isEqualTo(Long.MAX_VALUE);
        cluster.n(1).propose("a");
        assertThat(cluster.network()).allMatch(envelope -> envelope.to().equals(N2));
    }

    @Test
    void r31_aRemovedMemberIsNoSuccessor() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        change(cluster, now -> now.without(N3));
        cluster.n(1).input(engine -> engine.transferLeadership(N3));
        assertThat(cluster.n(1).progress().successor()).isEmpty();
    }

    @Test
    void r32_aChangeDuringATransferIsIgnored() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).input(engine -> engine.transferLeadership(N2));
        Membership before = membership(cluster.n(1));
        cluster.n(1).changeMembership(now -> now.without(N3));
        assertThat(membership(cluster.n(1))).isEqualTo(before);
        cluster.settle();
        assertThat(cluster.leaders()).containsExactly(cluster.n(2));
    }

    /** The replica is started with its founding members, which is only n1. */
    @Test
    void r36_aRestartedReplicaUsesTheMembersInItsLog() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(1);
        cluster.add(2);
        cluster.add(3);
        change(cluster, now -> now.withVoter(N2, "").withVoter(N3, ""));
        cluster.replicas().forEach(replica -> replica.crash(0));
        cluster.n(1).start();
        cluster.run(5 * T);
        assertThat(cluster.leaders()).isEmpty();
        cluster.n(2).start();
        cluster.runUntil(() -> cluster.leaders().size() == 1);
    }

    /** Source: canonical/raft issue 250; SwarmKit issue 238. */
    @Test
    void r38_s32_aChangeWhileASnapshotIsInstalled() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(3).crash(0);
        cluster.add(4);
        change(cluster, now -> now.withLearner(N4, ""));
        cluster.n(1).propose("a");
        cluster.settle();
        cluster.n(1).takeSnapshot(cluster.n(1).applied());
        cluster.n(3).start();
        cluster.advance(T / 10);
        cluster.tickDue();
        cluster.settle();
        assertThat(cluster.n(3).progress().fetch()).isPresent();
        cluster.n(1).changeMembership(now -> now.withVoter(N4, "").without(N2));
        cluster.settle();
        cluster.n(3).finishFetch();
        assertThat(membership(cluster.n(3)).learners()).containsExactly(N4);
        cluster.runUntil(() -> membership(cluster.n(3)).voters().equals(Set.of(N1, N3, N4)));
    }

    /**
     * With four voters, two are no majority, although they are one of the three before the change. Source: Ongaro,
     * dissertation, chapter 4.
     */
    @Test
    void s13_aChangeFromThreeToFourVotersNeedsThree() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.add(4);
        cluster.n(1).changeMembership(now -> now.withVoter(N4, ""));
        deliverUntil(cluster, () -> isDecided(cluster.n(1)));
        cluster.isolate(List.of(cluster.n(3), cluster.n(4)));
        cluster.settle();
        cluster.run(T / 4);
        assertThat(cluster.n(1).commit()).isLessThan(membership(cluster.n(1)).index());
    }

    /** Source: openraft issue 1796. */
    @Test
    void s16_aCandidateNeedsBothMajoritiesDuringAJointChange() {
        EngineCluster<Message> cluster = joint();
        deliverUntil(
                cluster,
                () -> cluster.replicas().stream().allMatch(MembershipScenarioTest::isDecided)
                        && cluster.n(4).log().lastIndex() == cluster.n(2).log().lastIndex());
        cluster.n(1).crash(0);
        cluster.isolate(List.of(cluster.n(4), cluster.n(5)));
        cluster.run(5 * T);
        assertThat(cluster.leaders()).isEmpty();
        assertThat(cluster.replicas()).allMatch(replica -> replica.epoch() == 1);
        cluster.heal();
        cluster.runUntil(() -> cluster.leaders().size() == 1);
    }

    /** Source: openraft issue 1808. */
    @Test
    void s33_aSnapshotReplacesAnUncommittedMembership() {
        EngineHarness harness = new EngineHarness().start();
        Membership begun = MembershipChange.begin(THREE, THREE.without(N3), 1);
        Entry entry = new Entry(1, 1, Entry.Kind.MEMBERSHIP, MembershipCodec.encode(THREE, begun));
        harness.receive(N2, new Message.Append(1, at(0, 0), 0, List.of(entry)));
        assertThat(harness.pollAndPersist().progress().membership()).isEqualTo(begun);
        harness.engine().snapshotInstalled(new SnapshotMeta(5, 2, THREE));
        assertThat(harness.poll().progress().membership()).isEqualTo(THREE);
    }

    /** The removed voter has acknowledged the joint membership only. Source: openraft issue 1802. */
    @Test
    void s34_entriesCommitWithoutARemovedVoter() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(2);
        cluster.n(1).changeMembership(now -> now.without(N2));
        deliverUntil(cluster, () -> membership(cluster.n(1)).change().isEmpty());
        cluster.n(2).crash(0);
        cluster.n(1).propose("a");
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        cluster.run(5 * T);
        assertThat(cluster.n(1).isLeader()).isTrue();
    }

    /**
     * Two of three voters know that n3 is a voter now. One of them fails, so the vote of n3 is needed. Source: etcd
     * issue 10998.
     */
    @Test
    void s38_aLearnerVotesBeforeItKnowsThatItIsAVoter() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(2);
        cluster.add(3);
        change(cluster, now -> now.withLearner(N3, ""));
        cluster.run(T / 5);
        cluster.n(1).changeMembership(now -> now.withVoter(N3, ""));
        deliverUntil(cluster, () -> isDecided(cluster.n(1)));
        cluster.cutBoth(cluster.n(1), cluster.n(3));
        cluster.settle();
        assertThat(isComplete(cluster.n(1))).isTrue();
        assertThat(cluster.n(3).role()).isEqualTo(Role.LEARNER);
        cluster.n(1).crash(0);
        cluster.runUntil(() -> cluster.n(2).isLeader());
    }

    @Test
    void aChangeThatIsNotDecidedCanBeReplaced() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.add(4).crash(0);
        cluster.n(1).changeMembership(now -> now.withVoter(N4, "").without(N2));
        cluster.run(5 * T);
        assertThat(membership(cluster.n(1)).change()).isPresent();
        assertThat(isDecided(cluster.n(1))).isFalse();
        cluster.add(5);
        change(cluster, now -> now.withVoter(N5, "").without(N2));
        assertThat(membership(cluster.n(1)).voters()).containsExactly(N1, N3, N5);
        assertThat(membership(cluster.n(1)).contains(N4)).isFalse();
    }

    /** The requested members are the old ones, which would decide without the new ones again. */
    @Test
    void aChangeDuringAJointOneIsIgnored() {
        EngineCluster<Message> cluster = joint();
        Membership before = membership(cluster.n(1));
        cluster.n(1).changeMembership(now -> now.withVoter(N2, ""));
        assertThat(membership(cluster.n(1))).isEqualTo(before);
    }

    @Test
    void entriesAreNotCommittedByALearner() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(2);
        cluster.add(3);
        change(cluster, now -> now.withLearner(N3, ""));
        cluster.isolate(cluster.n(2));
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(3).log().lastIndex()).isEqualTo(cluster.n(1).log().lastIndex());
        assertThat(cluster.n(1).appliedPayloads()).isEmpty();
    }

    /** After the change, n1 and n3 would be the voters. But n3 is down, so they could not commit anything. */
    @Test
    void aChangeThatWouldBlockTheGroupIsNotDecided() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(3).crash(0);
        cluster.run(T);
        cluster.n(1).changeMembership(now -> now.without(N2));
        cluster.run(5 * T);
        assertThat(isDecided(cluster.n(1))).isFalse();
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
    }

    /** The disks of the other replicas hang. So they answer, but they store nothing. */
    @Test
    void r12_aRemovedLeaderLeadsUntilItsRemovalIsCommitted() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).changeMembership(now -> now.without(N1));
        deliverUntil(cluster, () -> membership(cluster.n(1)).change().isEmpty());
        cluster.disksInstant(false);
        cluster.run(3 * T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        cluster.disksInstant(true);
        cluster.replicas().forEach(EngineReplica::finishWrites);
        cluster.runUntil(() -> cluster.leaders().size() == 1 && !cluster.n(1).isLeader());
    }

    @Test
    void r12_aRemovedLeaderStepsDownAlthoughItsSuccessorIsNeverTold() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).changeMembership(now -> now.without(N1));
        long end = cluster.now() + 3 * T;
        while (cluster.now() < end) {
            cluster.drop(envelope -> envelope.message() instanceof Message.TimeoutNow);
            if (cluster.network().isEmpty()) {
                cluster.advance(T / 50);
                cluster.tickDue();
            } else {
                cluster.deliver(cluster.network().getFirst());
            }
        }
        assertThat(cluster.n(1).isLeader()).isFalse();
    }
}

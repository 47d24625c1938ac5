// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests changes of the members with several replicas. The first one leads at the beginning. */
class MembershipScenarioTest {
    private static EngineCluster<Message> led(int size, int alpha) {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        size,
                        1,
                        PaxosClusters.OPTIONS.toBuilder().slotsMax(alpha).build())
                .start();
        cluster.elect(cluster.n(1));
        cluster.n(1).propose("before");
        cluster.settle();
        return cluster;
    }

    private static PeerId id(int number) {
        return PeerId.of("n" + number);
    }

    private static List<PeerId> ids(int... numbers) {
        return IntStream.of(numbers).mapToObj(MembershipScenarioTest::id).toList();
    }

    /** Starts the new replicas and requests that only these voters remain. */
    private static void request(EngineCluster<Message> cluster, int... voters) {
        for (int number : voters) {
            if (cluster.replicas().stream().noneMatch(replica -> replica.id().equals(id(number)))) {
                cluster.add(number);
            }
        }
        cluster.newestLeader().orElseThrow().changeMembership(current -> {
            Membership wanted = current;
            for (PeerId voter : ids(voters)) {
                wanted = wanted.withVoter(voter, "");
            }
            for (PeerId member : current.members().keySet()) {
                wanted = ids(voters).contains(member) ? wanted : wanted.without(member);
            }
            return wanted;
        });
    }

    /** How far a change of the members has come, according to the log of one replica. */
    enum Stage {
        BEGUN,
        DECIDED,
        /** Only the new voters decide in the next slot. */
        IN_FORCE;

        boolean isReached(EngineReplica<Message> replica, int alpha) {
            Optional<Membership.Change> change = replica.progress().membership().change();
            boolean isDecided = change.isPresent() && change.get().isDecided();
            return switch (this) {
                case BEGUN -> change.isPresent() && !isDecided;
                case DECIDED -> isDecided;
                case IN_FORCE ->
                    isDecided
                            && replica.commit()
                                    >= replica.progress().membership().index() + alpha;
            };
        }
    }

    /** Delivers one message at a time until a replica reports such a membership. */
    private static EngineReplica<Message> runTo(EngineCluster<Message> cluster, Stage stage, int alpha) {
        for (int i = 0; i < 100_000; i++) {
            for (EngineReplica<Message> replica : cluster.replicas()) {
                if (replica.isUp() && stage.isReached(replica, alpha)) {
                    return replica;
                }
            }
            if (cluster.network().isEmpty()) {
                cluster.advance(T / 50);
                cluster.tickDue();
            } else {
                cluster.deliver(cluster.network().getFirst());
            }
        }
        throw new AssertionError("never: " + cluster);
    }

    /** Waits until these are the only voters, and checks that they choose and apply a command. */
    private static void assertChanged(EngineCluster<Message> cluster, int... voters) {
        cluster.runUntil(() -> IntStream.of(voters).allMatch(number -> {
            Membership membership = cluster.n(number).progress().membership();
            return membership.change().isEmpty()
                    && List.copyOf(membership.voters()).equals(ids(voters));
        }));
        cluster.runUntil(() -> cluster.newestLeader()
                .filter(leader -> ids(voters).contains(leader.id()))
                .isPresent());
        cluster.run(T);
        cluster.newestLeader().orElseThrow().propose("after");
        cluster.run(T);
        for (int number : voters) {
            assertThat(cluster.n(number).appliedPayloads())
                    .as("%s", cluster)
                    .startsWith("before")
                    .endsWith("after");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 1024})
    void votersAreAddedReplacedAndRemoved(int alpha) {
        EngineCluster<Message> cluster = led(3, alpha);
        request(cluster, 1, 2, 3, 4);
        assertChanged(cluster, 1, 2, 3, 4);
        request(cluster, 1, 2, 4, 5);
        assertChanged(cluster, 1, 2, 4, 5);
        request(cluster, 1, 5);
        assertChanged(cluster, 1, 5);
        request(cluster, 1);
        assertChanged(cluster, 1);
        assertThat(cluster.n(3).role()).isEqualTo(Role.LEARNER);
        assertThat(cluster.n(3).progress().membership().isVoter(id(3))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4, 1024})
    void allVotersAreReplaced(int alpha) {
        EngineCluster<Message> cluster = led(3, alpha);
        request(cluster, 4, 5, 6);
        assertChanged(cluster, 4, 5, 6);
        for (int gone = 1; gone <= 3; gone++) {
            assertThat(cluster.n(gone).role()).as("%s", cluster).isEqualTo(Role.LEARNER);
            assertThat(List.copyOf(cluster.n(gone).progress().membership().voters()))
                    .isEqualTo(ids(4, 5, 6));
            cluster.n(gone).crash(0);
        }
        for (int number = 4; number <= 6; number++) {
            cluster.n(number).crash(0);
            cluster.n(number).start();
        }
        cluster.runUntil(() -> !cluster.leaders().isEmpty());
        assertChanged(cluster, 4, 5, 6);
    }

    private static Stream<Arguments> stages() {
        return Stream.of(Stage.values())
                .flatMap(stage -> Stream.of(1, 2, 4, 50).map(alpha -> Arguments.of(stage, alpha)));
    }

    @ParameterizedTest
    @MethodSource("stages")
    void aChangeContinuesAfterARestartOfAllReplicas(Stage stage, int alpha) {
        EngineCluster<Message> cluster = led(3, alpha);
        request(cluster, 3, 4, 5);
        EngineReplica<Message> first = runTo(cluster, stage, alpha);
        Membership before = first.progress().membership();
        cluster.replicas().forEach(replica -> replica.crash(0));
        cluster.drop(_ -> true);
        cluster.start();
        assertThat(first.progress().membership().index()).isLessThanOrEqualTo(before.index());
        assertChanged(cluster, 3, 4, 5);
    }

    @ParameterizedTest
    @MethodSource("stages")
    void aNewLeaderContinuesAChange(Stage stage, int alpha) {
        EngineCluster<Message> cluster = led(3, alpha);
        request(cluster, 2, 3, 4);
        runTo(cluster, stage, alpha);
        cluster.isolate(cluster.n(1));
        cluster.runUntil(() -> cluster.leaders().stream().anyMatch(leader -> !leader.equals(cluster.n(1))));
        cluster.heal();
        if (cluster.newestLeader().orElseThrow().progress().membership().index() == 0) {
            // The others did not know of the change yet.
            request(cluster, 2, 3, 4);
        }
        assertChanged(cluster, 2, 3, 4);
        cluster.run(2 * T);
        assertThat(cluster.n(1).role()).isEqualTo(Role.LEARNER);
    }

    @ParameterizedTest
    @MethodSource("stages")
    void p17_aSnapshotTakenDuringAChangeTellsWhoDecides(Stage stage, int alpha) {
        EngineCluster<Message> cluster = led(3, alpha);
        request(cluster, 1, 2, 3, 4, 5);
        cluster.isolate(cluster.n(3));
        EngineReplica<Message> first = runTo(cluster, stage, alpha);
        first.takeSnapshot(first.applied());
        Membership membership = first.snapshot().orElseThrow().membership();
        assertThat(membership).isEqualTo(first.progress().membership());
        first.crash(0);
        first.start();
        assertThat(first.progress().membership()).isEqualTo(membership);
        cluster.heal();
        assertChanged(cluster, 1, 2, 3, 4, 5);
    }

    @Test
    void aRemovedLeaderHandsOverAndFollows() {
        EngineCluster<Message> cluster = led(3, 4);
        long requestedAt = cluster.now();
        request(cluster, 2, 3);
        cluster.runUntil(() -> cluster.newestLeader()
                .filter(leader -> !leader.equals(cluster.n(1)))
                .isPresent());
        // There was no election timeout in between.
        assertThat(cluster.now() - requestedAt).isLessThan(T);
        assertChanged(cluster, 2, 3);
        assertThat(cluster.n(1).role()).isEqualTo(Role.LEARNER);
        assertThat(cluster.n(1).progress().leader())
                .isEqualTo(cluster.newestLeader().map(EngineReplica::id));
        cluster.run(5 * T);
        assertThat(cluster.n(1).role()).isEqualTo(Role.LEARNER);
    }

    /** The old voters must not choose anything alone after the new ones have taken over. */
    @Test
    void p17_isolatedOldVotersChooseNothingAfterTheyAreReplaced() {
        EngineCluster<Message> cluster = led(3, 4);
        cluster.isolate(cluster.n(3));
        request(cluster, 1, 4, 5);
        assertChanged(cluster, 1, 4, 5);
        cluster.isolate(List.of(cluster.n(2), cluster.n(3)));
        long chosen = cluster.n(1).commit();
        cluster.run(10 * T);
        assertThat(cluster.n(2).isLeader() || cluster.n(3).isLeader()).isFalse();
        assertThat(cluster.n(3).commit()).isLessThanOrEqualTo(chosen);
    }

    @Test
    void newVotersThatDoNotAnswerDoNotDecide() {
        EngineCluster<Message> cluster = led(3, 4);
        request(cluster, 4, 5, 6);
        cluster.n(5).crash(0);
        cluster.run(10 * T);
        Membership membership = cluster.n(1).progress().membership();
        assertThat(membership.change().orElseThrow().isDecided()).isFalse();
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(2).appliedPayloads()).endsWith("a");
        // The change can be replaced.
        request(cluster, 1, 2, 3);
        assertChanged(cluster, 1, 2, 3);
    }

    @Test
    void aChangeOfAnOutdatedMembershipIsIgnored() {
        EngineCluster<Message> cluster = led(3, 4);
        Membership founded = cluster.membership();
        request(cluster, 1, 2);
        assertChanged(cluster, 1, 2);
        cluster.n(1).changeMembership(_ -> founded.without(id(2)));
        cluster.run(T);
        assertThat(List.copyOf(cluster.n(1).progress().membership().voters())).isEqualTo(ids(1, 2));
    }

    /** Quorums of four and two voters share a voter in a group of four or five, but not in a group of six. */
    @Test
    void votersThatTheQuorumSizesDoNotFitAreRefused() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        5, 1, PaxosClusters.OPTIONS.toBuilder().quorums(4, 2).build())
                .start();
        cluster.elect(cluster.n(1));
        cluster.n(1).propose("before");
        request(cluster, 1, 2, 3, 4, 5, 6);
        cluster.run(2 * T);
        assertThat(cluster.n(1).progress().membership().index()).isZero();
        request(cluster, 1, 2, 3, 4);
        assertChanged(cluster, 1, 2, 3, 4);
    }

    @Test
    void alphaMustBeTheSameOnAllMembers() {
        PaxosOptions options = PaxosClusters.OPTIONS.toBuilder().slotsMax(7).build();
        Membership membership = Membership.of(ids(1, 2, 3));
        assertThat(new Paxos.Factory(options).settings(membership))
                .isNotEqualTo(new Paxos.Factory(PaxosClusters.OPTIONS).settings(membership))
                .contains("at most 7 slots ahead");
    }

    /** Ballots contain the number of their owner. If a number were used again, so would be a ballot. */
    @Test
    void theNumberOfARemovedMemberIsNotUsedAgain() {
        EngineCluster<Message> cluster = led(3, 4);
        request(cluster, 1, 2);
        assertChanged(cluster, 1, 2);
        request(cluster, 1, 2, 4);
        assertChanged(cluster, 1, 2, 4);
        assertThat(cluster.n(1).progress().membership().member(id(4)).number()).isEqualTo(4);
    }

    /** It may have another storage than before, which has promised nothing. */
    @Test
    void thePromiseOfARemovedMemberDoesNotCountWhenItIsAddedAgain() {
        EngineCluster<Message> cluster = led(3, 3);
        request(cluster, 1, 2);
        assertChanged(cluster, 1, 2);
        request(cluster, 1, 2, 3);
        boolean isAsked = false;
        for (int i = 0; i < 100; i++) {
            cluster.advance(T / 20);
            cluster.tickDue();
            while (!cluster.network().isEmpty()) {
                Envelope<Message> next = cluster.network().getFirst();
                if (next.to().equals(id(3)) && next.message() instanceof Message.Prepare) {
                    cluster.take(next);
                    isAsked = true;
                } else {
                    cluster.deliver(next);
                }
            }
        }
        assertThat(isAsked).isTrue();
        assertThat(cluster.n(1).progress().membership().change().orElseThrow().isDecided())
                .isFalse();
        assertChanged(cluster, 1, 2, 3);
    }

    /** The new voter answers, but it needs a snapshot that it does not fetch. */
    @Test
    void aNewVoterThatIsBehindDoesNotDecide() {
        EngineCluster<Message> cluster = led(3, 4);
        cluster.n(1).takeSnapshot(cluster.n(1).applied());
        cluster.n(2).takeSnapshot(cluster.n(2).applied());
        cluster.n(3).takeSnapshot(cluster.n(3).applied());
        request(cluster, 1, 2, 3, 4);
        for (int i = 0; i < 100; i++) {
            cluster.advance(T / 20);
            cluster.tickDue();
            cluster.settle();
        }
        assertThat(cluster.n(4).progress().fetch()).isPresent();
        assertThat(cluster.n(1).progress().membership().change().orElseThrow().isDecided())
                .isFalse();
        cluster.n(4).finishFetch();
        assertChanged(cluster, 1, 2, 3, 4);
    }

    /** After the change, n1 and n3 would be the voters. But n3 is down, so they could not choose anything. */
    @Test
    void aChangeThatWouldBlockTheGroupIsNotDecided() {
        EngineCluster<Message> cluster = led(3, 4);
        cluster.n(3).crash(0);
        cluster.run(T);
        request(cluster, 1, 3);
        cluster.run(5 * T);
        assertThat(cluster.n(1).progress().membership().change().orElseThrow().isDecided())
                .isFalse();
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(2).appliedPayloads()).endsWith("a");
    }

    /** The new voters do not know that they are voters, so none of them starts an election. */
    @Test
    void oldVotersLeadUntilTheChangeIsComplete() {
        EngineCluster<Message> cluster = led(3, 4);
        request(cluster, 4, 5, 6);
        runTo(cluster, Stage.DECIDED, 4);
        cluster.isolate(List.of(cluster.n(4), cluster.n(5), cluster.n(6)));
        cluster.run(T / 2);
        assertThat(Stage.IN_FORCE.isReached(cluster.n(2), 4)).isTrue();
        assertThat(Stage.IN_FORCE.isReached(cluster.n(3), 4)).isTrue();
        cluster.n(1).crash(0);
        cluster.heal();
        assertChanged(cluster, 4, 5, 6);
        cluster.run(T);
        assertThat(cluster.n(2).role()).isEqualTo(Role.LEARNER);
    }

    @Test
    void anOldVoterThatMissesTheLastStepLearnsItAndStopsItsElections() {
        EngineCluster<Message> cluster = led(3, 4);
        request(cluster, 4, 5, 6);
        runTo(cluster, Stage.DECIDED, 4);
        cluster.isolate(List.of(cluster.n(4), cluster.n(5), cluster.n(6)));
        cluster.run(T / 2);
        cluster.heal();
        cluster.isolate(cluster.n(3));
        assertChanged(cluster, 4, 5, 6);
        assertThat(cluster.n(3).role()).isEqualTo(Role.CANDIDATE);
        cluster.heal();
        cluster.run(2 * T);
        assertThat(cluster.n(3).role()).isEqualTo(Role.LEARNER);
        assertThat(cluster.n(3).wakeAt()).isEqualTo(Long.MAX_VALUE);
    }
}

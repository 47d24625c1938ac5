// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static io.consenso.runtime.internal.wire.Envelope.Kind.CONFIG_MISMATCH;
import static io.consenso.runtime.internal.wire.Envelope.Kind.HELLO;
import static io.consenso.runtime.internal.wire.Envelope.Kind.HELLO_CONFIRMED;
import static io.consenso.runtime.internal.wire.Envelope.Kind.STORAGE_MISMATCH;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the formation of a group. All voters must take part, and all must have the same voters and settings. Also tests
 * what a replica with an empty storage must not do.
 */
class ReplicaFormationTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");

    @Test
    void aGroupIsFormedWhenAllItsVotersHaveMet() {
        prepare(3, 1);
        node(N2).start();
        node(N3).start();
        run(1);
        assertThat(failureOf(send(N2, "too early"))).isInstanceOf(ConsensusException.NotLeader.class);
        run(60_000);
        assertThat(cluster.leader()).isEmpty();
        node(N1).start();
        cluster.awaitLeader(SOON);
        propose(N1, "a");
        assertAllAgree();
    }

    @Test
    void votersThatCannotReachEachOtherFormNoGroup() {
        prepare(3, 1);
        simulation.network().cut(N1, N3);
        cluster.start();
        run(60_000);
        assertThat(cluster.leader()).isEmpty();
        simulation.network().heal();
        cluster.awaitLeader(SOON);
        propose(N1, "a");
        assertAllAgree();
    }

    /** Two majorities may share only a founder that has lost its storage in between. */
    @Test
    void aRecordIsNotAgreedByAMajority() {
        prepare(3, 1);
        // n3 tells its storage, but never gets the record.
        simulation
                .network()
                .filter((_, to, _, frame) ->
                        to.equals(N3) && HELLO_CONFIRMED.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        cluster.start();
        run(60_000);
        assertThat(cluster.leader()).isEmpty();
        simulation.network().unfilter();
        propose(cluster.awaitLeader(SOON), "a");
        assertAllAgree();
    }

    @Test
    void aGroupIsFormedWithoutAVoterWhenTheOperatorAllowsIt() {
        prepare(3, 1);
        cluster.formWithout(N1);
        node(N2).start();
        node(N3).start();
        cluster.awaitLeader(SOON);
        propose(N2, "a");
        cluster.formWithout();
        node(N1).start();
        run(1);
        propose(N1, "b");
        assertAllAgree();
    }

    /** The wiped replica and the one that starts for the first time are a majority, but neither has the write. */
    @Test
    void aWipedReplicaAndALateOneDoNotForgetAnAcknowledgedWrite() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            prepare(3, seed);
            cluster.formWithout(N1);
            node(N2).start();
            node(N3).start();
            PeerId leader = cluster.awaitLeader(SOON);
            PeerId wiped = others(N1, leader).getFirst();
            propose(leader, "acknowledged");
            run(5_000);
            cluster.crash(leader);
            cluster.crash(wiped);
            node(wiped).disk().wipe();
            cluster.formWithout();
            restart(wiped);
            node(N1).start();
            run(60_000);
            assertThat(cluster.leader()).as("seed %s", seed).isEmpty();
            assertThat(cluster.halted()).isEmpty();
            assertThat(log(wiped).lastIndex()).isZero();
        }
    }

    @Test
    void wipedReplicasAndLateOnesDoNotFormASecondGroup() {
        prepare(5, 1);
        cluster.formWithout(cluster.peer(4), cluster.peer(5));
        List.of(N1, N2, N3).forEach(peer -> node(peer).start());
        propose(cluster.awaitLeader(SOON), "acknowledged");
        cluster.formWithout();
        List.of(N1, N2).forEach(cluster::loseDisk);
        run(5_000);

        others(N1, N2, N3).forEach(peer -> node(peer).start());
        run(60_000);

        assertThat(cluster.leader()).isEmpty();
        assertThat(others(N3)).allMatch(peer -> log(peer).lastIndex() == 0);
    }

    /**
     * All replicas were up from the start, but two of them were never connected. As above, the replica with the write
     * is down.
     */
    @Test
    void aWipedReplicaThatNeverReachedAnotherDoesNotJoinItAnew() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            prepare(3, seed);
            cluster.formWithout(N1);
            simulation.network().cut(N1, N3);
            node(N2).start();
            node(N3).start();
            cluster.awaitLeader(SOON);
            propose(N2, "one");
            cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), N2), SOON);
            cluster.formWithout();
            node(N1).start();
            run(5_000);
            propose(N2, "two");
            cluster.crash(N2);
            cluster.crash(N3);
            node(N3).disk().wipe();
            simulation.network().heal();
            restart(N3);
            run(60_000);
            assertThat(cluster.leader()).as("seed %s", seed).isEmpty();
            restart(N2);
            propose(N1, "three");
            assertThat(texts(N1)).containsExactly("one", "two", "three");
        }
    }

    /** The voter has stored the id of the lost storage, which can no longer confirm it. */
    @Test
    @Tag("slow")
    void aVoterThatCrashedWhileFormingJoinsAfterAnotherHasLostItsDisk() {
        int formed = 0;
        for (int effects = 1; effects <= 30; effects++) {
            prepare(3, effects);
            node(N1).start();
            node(N3).start();
            run(100);
            node(N2).start();
            node(N2).crashAfterEffects(effects);
            run(5_000);
            if (cluster.leader().isEmpty() || node(N2).disk().everIndex() > 0) {
                continue;
            }
            formed++;
            propose(N1, "a");

            cluster.crash(N3);
            node(N3).disk().wipe();
            restart(N3);
            restart(N2);
            cluster.awaitLeader(SOON);

            propose(N2, "b");
            assertThat(texts(N2)).containsExactly("a", "b");
            assertThat(log(N3).lastIndex()).isZero();
        }
        assertThat(formed).isPositive();
    }

    @Test
    @Tag("long")
    void aDiskThatIsLostAtAnyStepOfTheFoundingLeadsToOneGroup() {
        for (PeerId lost : List.of(N1, N2)) {
            for (int effects = 1; effects <= 45; effects++) {
                prepare(3, effects);
                cluster.start();
                run(0);
                node(lost).crashAfterEffects(effects);
                run(50);
                cluster.loseDisk(lost);
                run(10_000);
                PeerId leader = cluster.awaitLeader(SOON);
                propose(leader, "a");
                run(1_000);
                if (!replica(lost).health().isReady()) {
                    cluster.await(cluster.replaceStorage(leader, lost), SOON);
                }
                assertAllAgree();
            }
        }
    }

    @Test
    void aGroupIsFormedWhateverCrashesMeanwhile() {
        for (long seed = 1; seed <= Seeds.share(50); seed++) {
            prepare(3, seed);
            simulation.network().options(LinkOptions.hostile().withLoss(0.2));
            cluster.start();
            var random = simulation.random("crashes");
            for (int i = 0; i < 10; i++) {
                simulation.run(Duration.ofNanos(random.nextLong(2_000_000)));
                PeerId peer = cluster.peers().get(random.nextInt(3));
                cluster.crash(peer);
                restart(peer);
            }
            simulation.network().options(LinkOptions.reliable());
            cluster.awaitLeader(SOON);
            propose(N1, "a");
            assertAllAgree();
        }
    }

    @Test
    void aReplicaDoesNotStartWithOtherVotersThanItsGroupHas() {
        for (boolean withSnapshot : new boolean[] {false, true}) {
            start(3);
            propose(N1, "a");
            cluster.awaitConverged(SOON);
            if (withSnapshot) {
                checkpoint(N1);
            }
            for (List<PeerId> voters : List.of(List.of(N1), List.of(N1, N2, N3, PeerId.of("n4")))) {
                cluster.crash(N1);
                cluster.voters(_ -> voters);
                restart(N1);
                assertThat(cluster.replica(N1)).isEmpty();
                assertThat(cluster.halted().get(N1))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("belongs to a group of [n1, n2, n3]")
                        .hasMessageNotContaining("\n");
            }
            node(N1).crash();
            cluster.voters(_ -> cluster.peers());
            restart(N1);
            propose(N1, "b");
            cluster.awaitConverged(SOON);
            assertThat(texts(N1)).containsExactly("a", "b");
        }
    }

    @Test
    void aNewReplicaThatNamesOtherVotersThanTheGroupHasHalts() {
        prepare(4, 1);
        PeerId fourth = PeerId.of("n4");
        cluster.voters(peer -> peer.equals(fourth) ? cluster.peers() : List.of(N1, N2, N3));
        others(fourth).forEach(peer -> node(peer).start());
        cluster.awaitLeader(SOON);
        node(fourth).start();
        runUntil(() -> cluster.halted().containsKey(fourth));
        assertThat(cluster.halted()).containsOnlyKeys(fourth);
        assertThat(cluster.halted().get(fourth)).hasMessageContaining("[n1, n2, n3]");
        propose(N1, "the others go on");
    }

    @Test
    void newReplicasThatNameDifferentVotersWaitUntilTheyAgree() {
        prepare(3, 1);
        cluster.voters(peer -> peer.equals(N3) ? List.of(N2, N3) : cluster.peers());
        cluster.start();
        run(10_000);
        assertThat(cluster.leader()).isEmpty();
        assertThat(cluster.halted()).isEmpty();
        cluster.crash(N3);
        cluster.voters(_ -> cluster.peers());
        restart(N3);
        cluster.awaitLeader(SOON);
        propose(N3, "a");
        assertAllAgree();
    }

    /**
     * The operator confirmed that the storage was lost, but not that the others are complete. A single other member may
     * lack a write.
     */
    @Test
    void aReplacedStorageWaitsForSoManyMembersThatOneKnowsEveryWrite() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            PeerId leader = start(3, seed);
            PeerId behind = others(leader).get(0);
            PeerId replaced = others(leader).get(1);
            propose(leader, "a");
            cluster.awaitConverged(SOON);
            cluster.crash(behind);
            propose(leader, "not on the one that is behind");
            cluster.crash(leader);
            cluster.replaceDisk(replaced);
            restart(behind);
            run(60_000);
            assertThat(cluster.leader()).as("seed %s", seed).isEmpty();
            restart(leader);
            propose(replaced, "b");
            assertAllAgree();
            assertThat(texts(replaced)).containsExactly("a", "not on the one that is behind", "b");
        }
    }

    /** A hello of the first new storage arrives after that was also lost and replaced. */
    @Test
    void aStorageThatWasLostIsNotAcceptedAgain() {
        PeerId leader = start(3);
        PeerId replaced = others(leader).getFirst();
        propose(leader, "a");
        List<Bytes> late = recordFrames(HELLO, replaced, leader, Verdict.DELIVER);
        cluster.replaceDisk(replaced);
        run(5_000);
        simulation.network().unfilter();
        cluster.replaceDisk(replaced);
        run(5_000);
        Membership before = cluster.status(leader).membership();

        assertThat(late).isNotEmpty().allSatisfy(frame -> sendLate(replaced, leader, frame));
        run(20_000);

        assertThat(cluster.status(leader).membership()).isEqualTo(before);
        cluster.crash(leader);
        assertThat(propose(replaced, "with its vote")).isEqualTo(2);
    }

    /**
     * Otherwise the other members would count its votes with different quorums, and it could never return to its own
     * group.
     */
    @Test
    void aConfirmationForOtherVotersThatArrivesLateDoesNotCount() {
        prepare(3, 1);
        List<Bytes> held = recordFrames(HELLO_CONFIRMED, N2, N3, Verdict.DROP);
        node(N2).start();
        node(N3).start();
        run(100);
        cluster.crash(N3);
        cluster.voters(peer -> peer.equals(N3) ? List.of(N2, N3) : cluster.peers());
        restart(N3);
        sendLate(N2, N3, held.getFirst());
        run(100);
        cluster.crash(N3);
        cluster.voters(_ -> cluster.peers());
        simulation.network().unfilter();
        node(N1).start();
        restart(N3);
        cluster.awaitLeader(SOON);
        propose(N3, "a");
        assertAllAgree();
    }

    @Test
    void aReplacedReplicaDoesNotHaltWhenALateMessageReportsItsNewStorage() {
        PeerId leader = start(3);
        PeerId replaced = others(leader).getFirst();
        propose(leader, "a");
        cluster.awaitConverged(SOON);
        List<Bytes> late = recordFrames(STORAGE_MISMATCH, leader, replaced, Verdict.DELIVER);
        cluster.replaceDisk(replaced);
        run(1);
        cluster.awaitConverged(SOON);
        cluster.crash(replaced);
        restart(replaced);
        sendLate(leader, replaced, late.getFirst());
        run(100);
        propose(replaced, "b");
        assertAllAgree();
    }

    /**
     * The first member was started with a wrong group by mistake. The operator has corrected this with an empty
     * storage.
     */
    @Test
    void aRefusalFromAReplacedStorageHaltsNoReplica() {
        prepare(3, 1);
        cluster.voters(peer -> peer.equals(N1) ? List.of(N1) : cluster.peers());
        List<Bytes> held = recordFrames(CONFIG_MISMATCH, N1, N2, Verdict.DROP);
        node(N1).start();
        node(N2).start();
        run(100);
        cluster.crash(N1);
        node(N1).disk().wipe();
        cluster.voters(_ -> cluster.peers());
        restart(N1);
        run(10_000);
        sendLate(N1, N2, held.getFirst());
        run(100);
        node(N3).start();
        cluster.awaitLeader(SOON);
        propose(N2, "a");
        assertAllAgree();
    }

    /** Drops or delivers frames of this kind from one member to another. Returns them, so that the test can repeat them. */
    private List<Bytes> recordFrames(Envelope.Kind kind, PeerId sender, PeerId receiver, Verdict verdict) {
        List<Bytes> recorded = new ArrayList<>();
        simulation.network().filter((from, to, _, frame) -> {
            if (!kind.isOf(frame) || !from.equals(sender) || !to.equals(receiver)) {
                return Verdict.DELIVER;
            }
            recorded.add(frame);
            return verdict;
        });
        return recorded;
    }

    private void sendLate(PeerId from, PeerId to, Bytes frame) {
        simulation.network().unfilter();
        node(from).run(() -> node(from).transport().send(GROUP, to, Frame.of(frame)));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how members return that have restarted with an empty disk and their usual configuration. */
class ReplicaLostDiskTest extends ReplicaTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");

    private Membership replaceStorage(PeerId peer) {
        runUntil(() -> cluster.leader().filter(leader -> !leader.equals(peer)).isPresent());
        return cluster.await(cluster.replaceStorage(cluster.leader().orElseThrow(), peer), Duration.ofSeconds(60));
    }

    private void assertVotes(PeerId peer, int without) {
        propose(peer, "from the returned one");
        assertAllAgree();
        // The group needs its vote now.
        List<PeerId> stopped = others(peer).subList(0, without);
        stopped.forEach(cluster::crash);
        propose(peer, "with its vote");
        stopped.forEach(this::restart);
        assertAllAgree();
    }

    @Test
    void s41_aReplicaWithAnEmptyDiskWaitsAndReturnsWithOneCall() {
        for (int trailing : new int[] {0, 1_000}) {
            options.trailingEntries(trailing);
            for (long seed = 1; seed <= Seeds.share(5); seed++) {
                PeerId leader = start(3, seed);
                PeerId lost = others(leader).getFirst();
                proposeMany(leader, 10, "a");
                others(lost).forEach(this::checkpoint);
                cluster.loseDisk(lost);
                run(5_000);
                assertThat(cluster.halted()).isEmpty();
                assertThat(log(lost).lastIndex()).isZero();
                assertThat(replaceStorage(lost).voters()).containsExactly(N1, N2, N3);
                assertVotes(lost, 1);
                // Its configuration is the one of a founder.
                cluster.crash(lost);
                restart(lost);
                assertVotes(lost, 1);
            }
        }
    }

    /** After its pause, the leader makes a heartbeat for the lost storage and adds the new one in the same step. */
    @Test
    void aMessageForTheLostStorageDoesNotReachTheNewOne() {
        for (int pauseAt = 200; pauseAt <= 215; pauseAt += Seeds.stride()) {
            PeerId leader = start(5, pauseAt);
            PeerId lost = others(leader).getFirst();
            proposeMany(leader, 10, "a");
            assertAllAgree();
            cluster.loseDisk(lost);
            run(300);
            delayMessages(10, 0);
            // An introduction would let the leader send its messages first.
            dropWhere(Envelope.Kind.HELLO::isOf, lost);
            CompletableFuture<Membership> replaced = cluster.replaceStorage(leader, lost);
            run(pauseAt);
            node(leader).pause(Duration.ofMillis(120));
            runUntil(() -> replaced.isDone() || !cluster.halted().isEmpty());
            assertThat(cluster.halted()).as("pause at %d ms", pauseAt).isEmpty();
            assertThat(replaced).isCompleted();
        }
    }

    /** After its pause, the leader makes a heartbeat and learns of its successor. With some seeds, that is one step. */
    @Test
    void aHeartbeatOfALeaderThatStepsDownDoesNotReachAReplacedStorage() {
        for (int seed = 1; seed <= Seeds.share(8); seed++) {
            returnWithTheReplacedStorage(engine(), seed);
            // The replaced storage must not learn the new epoch, nor let the leader send its messages first.
            simulation.network().cutOneWay(N2, N3);
            dropWhere(_ -> true, N3);
            run(50);
            var _ = cluster.transferLeadership(N1, N2);
            run(5);
            node(N1).pause(Duration.ofMillis(300));
            run(1_000);

            assertThat(cluster.halted()).as("seed %d", seed).isEmpty();
            assertThat(cluster.leader()).contains(N2);
        }
    }

    /** After its pause, the candidate answers the replaced storage and wins. With some seeds, that is one step. */
    @Test
    void anAnswerOfANewLeaderToAReplacedStorageIsNotSentToTheCountedOne() {
        EngineFactory<?> raft = Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT);
        for (int seed = 1; seed <= Seeds.share(8); seed++) {
            returnWithTheReplacedStorage(raft, seed);
            long counted = cluster.status(N1).membership().member(N3).storageId();
            List<Envelope> sent = withholdEngineFrames(N2, N3);
            run(500);
            assertThat(sent).isNotEmpty().noneMatch(envelope -> envelope.addressee() == counted);

            var _ = cluster.transferLeadership(N1, N2);
            runUntil(() -> cluster.status(N2).role() == Role.CANDIDATE);
            run(15);
            node(N2).pause(Duration.ofMillis(300));
            run(1_000);

            assertThat(cluster.leader()).contains(N2);
            assertThat(sent)
                    .as("seed %d", seed)
                    .filteredOn(envelope -> envelope.addressee() == counted)
                    .map(envelope ->
                            raft.codec().decode(envelope.content()).getClass().getSimpleName())
                    .contains("Heartbeat")
                    .doesNotContain("PreVoteReply", "TermNotice");
        }
    }

    private List<Envelope> withholdEngineFrames(PeerId sender, PeerId receiver) {
        List<Envelope> withheld = new ArrayList<>();
        simulation.network().filter((from, to, _, frame) -> {
            if (from.equals(sender) && to.equals(receiver) && Envelope.Kind.ENGINE.isOf(frame)) {
                withheld.add(assertDoesNotThrow(() -> Envelope.parse(frame)));
                return Verdict.DROP;
            }
            return Verdict.DELIVER;
        });
        return withheld;
    }

    /** Lets n3 run with a storage that was replaced and has a short log. The others have met it, and n1 leads. */
    private void returnWithTheReplacedStorage(EngineFactory<?> engine, long seed) {
        prepare(3, seed, engine);
        cluster.start();
        PeerId first = cluster.awaitLeader(SOON);
        run(1_000);
        cluster.await(cluster.transferLeadership(first, N1), SOON);
        propose(N1, "a");
        assertAllAgree();
        node(N3).kill();
        SimulatedDisk.Image replaced = node(N3).disk().image();
        cluster.loseDisk(N3);
        replaceStorage(N3);
        proposeMany(N1, 10, "b");
        assertAllAgree();
        node(N3).kill();
        node(N3).disk().rollBack(replaced);
        restart(N3);
        delayMessages(10, 0);
        run(3_000);
        assertThat(cluster.leader()).contains(N1);
    }

    @Test
    void aStorageIsReplacedOnlyIfTheMemberRunsWithANewOne() {
        PeerId leader = start(3);
        PeerId other = others(leader).getFirst();
        propose(leader, "a");
        Membership before = cluster.status(leader).membership();
        assertThat(failureOf(cluster.replaceStorage(leader, other)))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("still uses the storage");
        assertThat(failureOf(cluster.replaceStorage(leader, leader)))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
        cluster.crash(other);
        assertThat(failureOf(cluster.replaceStorage(leader, other)))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("no answer from [" + other);
        assertThat(cluster.status(leader).membership()).isEqualTo(before);
        restart(other);
        assertVotes(other, 1);
    }

    @Test
    void aRepeatedCallDoesNotRemoveTheMemberAgain() {
        PeerId leader = start(3);
        PeerId lost = others(leader).getFirst();
        propose(leader, "a");
        cluster.loseDisk(lost);
        CompletableFuture<Membership> first = cluster.replaceStorage(leader, lost);
        CompletableFuture<Membership> second = cluster.replaceStorage(leader, lost);
        runUntil(() -> first.isDone() && second.isDone());
        assertThat(List.of(first, second)).anyMatch(call -> !call.isCompletedExceptionally());
        long index = cluster.status(leader).membership().index();
        assertThat(failureOf(cluster.replaceStorage(leader, lost)))
                .isInstanceOf(ConsensusException.ChangeRefused.class);
        assertThat(cluster.status(leader).membership().index()).isEqualTo(index);
        assertVotes(lost, 1);
    }

    /** The new storage still waits. It needs no other configuration to be added. */
    @Test
    void theNextLeaderAddsAMemberWhoseOldStorageWasRemoved() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(5, seed);
            PeerId lost = others(leader).getFirst();
            propose(leader, "a");
            cluster.loseDisk(lost);
            CompletableFuture<Membership> replaced = cluster.replaceStorage(leader, lost);
            runUntil(() -> !cluster.status(leader).membership().contains(lost));
            cluster.crash(leader);
            assertThat(replaced).isCompletedExceptionally();
            PeerId next = cluster.awaitLeader(SOON);
            if (!cluster.status(next).membership().contains(lost)) {
                cluster.await(cluster.changeMembership(next, now -> now.withVoter(lost, "")), SOON);
            }
            restart(leader);
            assertVotes(lost, 2);
        }
    }

    /** The leader fails after the new storage has answered it, but before the group has removed the old one. */
    @Test
    void theCallIsRepeatedOnTheNextLeader() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(3, seed);
            PeerId lost = others(leader).getFirst();
            PeerId other = others(leader, lost).getFirst();
            propose(leader, "a");
            cluster.awaitConverged(SOON);
            cluster.loseDisk(lost);
            simulation.network().cut(leader, other);
            CompletableFuture<Membership> failed = cluster.replaceStorage(leader, lost);
            runUntil(() -> log(lost).hardState().isPresent());
            run(20);
            cluster.crash(leader);
            assertThat(failed).isCompletedExceptionally();
            simulation.network().heal();
            run(5_000);
            assertThat(cluster.leader())
                    .as("the new storage does not vote for the old one")
                    .isEmpty();
            restart(leader);
            replaceStorage(lost);
            assertVotes(lost, 1);
        }
    }

    /** One of the two still knows the lost storage of the other one, which already leads the group. */
    @Test
    void twoLostDisksAreReplacedOneAfterTheOther() {
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(5, seed);
            PeerId first = others(leader).get(0);
            PeerId second = others(leader).get(1);
            propose(leader, "a");
            cluster.loseDisk(first);
            run(1_000);
            cluster.loseDisk(second);
            run(5_000);
            replaceStorage(first);
            cluster.await(cluster.transferLeadership(cluster.leader().orElseThrow(), first), SOON);
            replaceStorage(second);
            assertVotes(first, 2);
            assertVotes(second, 2);
        }
    }

    @Test
    void theSameDiskIsReplacedTwice() {
        PeerId leader = start(3);
        PeerId lost = others(leader).getFirst();
        propose(leader, "a");
        cluster.loseDisk(lost);
        replaceStorage(lost);
        cluster.loseDisk(lost);
        replaceStorage(lost);
        assertVotes(lost, 1);
    }

    @Test
    void aWitnessAndAReplicaWithDataReturnAsWhatTheyWere() {
        prepare(3, 1);
        cluster.witnesses(N3).start();
        propose(cluster.awaitLeader(SOON), "a");
        cluster.loseDisk(N3);
        assertThat(replaceStorage(N3).witnesses()).containsExactly(N3);
        PeerId lost = cluster.leader().orElseThrow().equals(N1) ? N2 : N1;
        runUntil(() -> texts(lost).size() == 1);
        cluster.loseDisk(lost);
        assertThat(replaceStorage(lost).witnesses()).containsExactly(N3);
        assertThat(cluster.status(N3).role()).isEqualTo(Role.WITNESS);
        runUntil(() -> texts(lost).size() == 1);
        cluster.crash(others(lost, N3).getFirst());
        propose(lost, "with the witness");
    }

    @Test
    void aMemberThatWasAddedLaterReturns() {
        prepare(4, 1);
        cluster.voters(_ -> List.of(N1, N2, N3)).joining(List.of(N4)).start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "a");
        cluster.await(cluster.changeMembership(leader, now -> now.withVoter(N4, "")), SOON);
        cluster.loseDisk(N4);
        run(1_000);
        assertThat(replaceStorage(N4).voters()).contains(N4);
        assertVotes(N4, 1);
    }

    /** The missing founder has no storage that can be lost. It must join as a founder. */
    @Test
    void aFounderThatWasNeverStartedIsNotReplaced() {
        prepare(3, 1);
        cluster.formWithout(N1);
        node(N2).start();
        node(N3).start();
        PeerId leader = cluster.awaitLeader(SOON);
        assertThat(failureOf(cluster.replaceStorage(leader, N1)))
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .hasMessageContaining("no lost storage");
        cluster.formWithout();
        node(N1).start();
        run(1);
        assertVotes(N1, 1);
    }

    @Test
    void r24_aDiskThatWasRolledBackLosesItsVoteAndReturnsWithOneCall() {
        for (long seed = 1; seed <= Seeds.share(8); seed++) {
            PeerId leader = start(3, seed);
            PeerId old = seed % 2 == 0 ? leader : others(leader).getFirst();
            proposeMany(leader, 5, "a");
            if (seed > 4) {
                checkpoint(old);
            }
            SimulatedDisk.Image copy = node(old).disk().image();
            proposeMany(leader, 10, "b");
            run(200);
            cluster.crash(old);
            node(old).disk().rollBack(copy);

            restart(old);
            runUntil(() -> cluster.isHalted(old));
            assertThat(cluster.status(old).fault().orElseThrow()).hasMessageContaining("old copy");
            run(100);
            cluster.crash(old);
            restart(old);
            run(5_000);
            assertThat(replica(old).health().isLive()).isTrue();
            assertThat(replica(old).health().problem().orElseThrow())
                    .startsWith("not a member of the group")
                    .contains("replaceStorage");

            assertThat(replaceStorage(old).voters()).containsExactly(N1, N2, N3);
            run(500);
            cluster.crash(others(old).getFirst());
            assertThat(propose(old, "with its vote")).isEqualTo(16);
        }
    }

    @Test
    void anOldCopyIsDetectedAfterARestartOfAllReplicas() {
        PeerId leader = start(3);
        SimulatedDisk.Image copy = node(leader).disk().image();
        for (int i = 0; i < 300; i++) {
            propose(leader, "a");
        }
        cluster.peers().forEach(cluster::crash);
        node(leader).disk().rollBack(copy);

        cluster.peers().forEach(this::restart);
        run(5_000);

        assertThat(cluster.halted()).containsOnlyKeys(leader);
    }

    @Test
    void aCopyFromBeforeTheReplicaHasJoinedIsDetected() {
        prepare(4, 1);
        PeerId leader = cluster.voters(_ -> List.of(N1, N2, N3))
                .joining(List.of(N4))
                .start()
                .awaitLeader(SOON);
        SimulatedDisk.Image empty = node(N4).disk().image();
        cluster.await(cluster.changeMembership(leader, members -> members.withVoter(N4, "")), SOON);
        cluster.crash(N4);
        node(N4).disk().rollBack(empty);

        restart(N4);

        runUntil(() -> cluster.isHalted(N4));
    }
}

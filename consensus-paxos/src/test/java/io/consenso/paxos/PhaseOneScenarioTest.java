// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.accept;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnReply;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.noop;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.quorum.Promises;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests promises, ballots and the recovery of earlier proposals with scenarios in which other implementations had bugs.
 */
class PhaseOneScenarioTest {
    /**
     * A vote is also a promise. Otherwise a proposer with a lower ballot could win after the vote. Source:
     * CASSANDRA-17162.
     */
    @Test
    void p01_acceptingIsAlsoPromising() {
        EngineHarness harness = new EngineHarness().start();
        Entry vote = entry(1, ballot(3, 2), "a");
        Ready<Message> voting =
                harness.receive(N2, accept(ballot(3, 2), 0, vote)).pollAndPersist();
        assertThat(voting.persist().entries()).containsExactly(vote);
        assertThat(voting.persist().hardState().map(HardState::decode)).contains(new HardState(ballot(3, 2), 0, 0));
        Ready<Message> refusing =
                harness.receive(N3, new Message.Prepare(ballot(2, 3), 1)).poll();
        assertThat(sent(refusing))
                .containsExactly(new Ready.Send<>(N3, new Message.Nack(ballot(2, 3), ballot(3, 2), 0)));
        assertThat(harness.start().poll().progress().epoch()).isEqualTo(ballot(3, 2));
    }

    /** Source: MyPaxos issue 18. */
    @Test
    void p02_aPromiseForAnEarlierBallotIsNotCounted() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        long earlier = harness.ballot();
        harness.receive(N3, new Message.Nack(earlier, ballot(5, 3), 0));
        harness.prepare();
        assertThat(harness.ballot()).isEqualTo(ballot(6, 1));
        Message.Promise stale =
                new Message.Promise(earlier, 0, 1, Long.MAX_VALUE, List.of(entry(1, ballot(9, 2), "stale")), List.of());
        assertThat(harness.receive(N2, stale).pollAndPersist().progress().role())
                .isEqualTo(Role.CANDIDATE);
        Ready<Message> leading = harness.promised(N2, 0).poll();
        assertThat(leading.progress().role()).isEqualTo(Role.LEADER);
        assertThat(proposed(leading, N3)).isEmpty();
    }

    /**
     * A promise does not contain records that the voter knows to be chosen. The candidate must learn them, and not
     * propose other values.
     */
    @Test
    void p06_aCandidateLearnsChosenEntriesBeforeItLeads() {
        EngineHarness harness = new EngineHarness().having(ballot(1, 3)).start();
        harness.prepare();
        assertThat(harness.promised(N2, 2).poll().progress().role()).isEqualTo(Role.CANDIDATE);
        Ready<Message> asking = harness.passTime(T / 32).poll();
        assertThat(asking.progress().role()).isEqualTo(Role.CANDIDATE);
        assertThat(sent(asking, N2, Message.LearnRequest.class)).containsExactly(learnRequest(1, 2));
        harness.receive(N2, learnReply(2, entry(1, ballot(1, 3), "a"), noop(2, ballot(1, 3))));
        Ready<Message> leading = harness.propose("b").poll();
        assertThat(leading.progress().role()).isEqualTo(Role.LEADER);
        assertThat(proposed(leading, N2)).containsExactly(entry(3, harness.ballot(), "b"));
    }

    @Test
    void p06_aPromiseReportsTheWatermarkAndOmitsChosenEntries() {
        long old = ballot(1, 2);
        EngineHarness harness = new EngineHarness()
                .knowing(old, 2, entry(1, old, "a"), entry(2, old, "b"), entry(3, old, "c"))
                .start();
        Ready<Message> ready =
                harness.receive(N3, new Message.Prepare(ballot(2, 3), 1)).poll();
        assertThat(sent(ready, N3, Message.Promise.class))
                .containsExactly(new Message.Promise(
                        ballot(2, 3), 2, 1, Long.MAX_VALUE, List.of(entry(3, old, "c")), List.of()));
    }

    /** Source: frankenpaxos, commit c8c5c74b. */
    @Test
    void p07_withoutVotesTheNextSlotFollowsTheChosenOnes() {
        long old = ballot(1, 2);
        EngineHarness harness = new EngineHarness()
                .knowing(old, 3, entry(1, old, "a"), entry(2, old, "b"), entry(3, old, "c"))
                .start();
        harness.prepare();
        harness.promised(N2, 3);
        assertThat(proposed(harness.propose("d").poll(), N2)).containsExactly(entry(4, harness.ballot(), "d"));
    }

    @Test
    void p07_withoutVotesTheNextSlotFollowsTheSnapshot() {
        EngineHarness harness = new EngineHarness();
        harness.snapshot = Optional.of(EngineHarness.meta(9, ballot(1, 2)));
        harness.start().prepare();
        harness.promised(N2, 0);
        assertThat(proposed(harness.propose("a").poll(), N2)).containsExactly(entry(10, harness.ballot(), "a"));
    }

    @Test
    void p07_withoutVotesTheNextSlotFollowsTheWatermarkOfAPromise() {
        EngineHarness harness = new EngineHarness().having(ballot(1, 3)).start();
        harness.prepare();
        harness.promised(N2, 1).promised(N3, 2);
        harness.receive(N3, learnReply(2, entry(1, ballot(1, 3), "a"), entry(2, ballot(1, 3), "b")));
        assertThat(proposed(harness.propose("c").poll(), N2)).containsExactly(entry(3, harness.ballot(), "c"));
    }

    /** Source: Paxos Made Simple, section 3. */
    @Test
    void p08_aNewLeaderFillsGapsBetweenVotesWithNoOps() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        harness.promised(N2, 0, entry(3, ballot(1, 3), "c"));
        long own = harness.ballot();
        Ready<Message> taking = harness.propose("d").pollAndPersist();
        assertThat(proposed(taking, N2))
                .containsExactly(noop(1, own), noop(2, own), entry(3, own, "c"), entry(4, own, "d"));
        harness.receive(N2, accepted(own, 1, 2, 3, 4));
        assertThat(harness.chosen()).isEqualTo(4);
    }

    /** No promise reported the vote. A replica that holds it waits until its slot is decided. */
    @Test
    void p08_aLeaderFillsAGapThatAHeartbeatReplyReports() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        long own = harness.ballot();
        Ready<Message> ready =
                harness.receive(N3, new Message.HeartbeatReply(own, 0, 0, 2)).pollAndPersist();
        assertThat(proposed(ready, N2)).containsExactly(noop(1, own), noop(2, own));
    }

    /** The ballot was issued before the crash, and another replica may have promised it. Source: PhxPaxos issue 145. */
    @Test
    void p10_aBallotIsNotUsedAgainAfterARestart() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        long before = harness.ballot();
        harness.start().prepare();
        assertThat(Ballot.round(harness.ballot())).isGreaterThan(Ballot.round(before));
        assertThat(Ballot.member(harness.ballot())).isEqualTo(1);
    }

    @Test
    void p10_aBallotAsksForItsOwnPromisesOnlyAndTheSameOnesWhenAskedAgain() {
        EngineHarness harness = new EngineHarness().start();
        Ready<Message> first = harness.prepare();
        Ready<Message> again = harness.passTime(T / 4).poll();
        assertThat(sent(again, N3, Message.Prepare.class))
                .isNotEmpty()
                .isEqualTo(sent(first, N3, Message.Prepare.class));
    }

    @Test
    void p14_aPromiseIsCompleteWhenItsPiecesLeaveNoGap() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        long own = harness.ballot();
        Message.Promise head = new Message.Promise(own, 0, 1, 2, List.of(entry(2, ballot(1, 2), "b")), List.of());
        Message.Promise tail =
                new Message.Promise(own, 0, 3, Long.MAX_VALUE, List.of(entry(3, ballot(1, 2), "c")), List.of());
        assertThat(harness.receive(N2, tail).poll().progress().role()).isEqualTo(Role.CANDIDATE);
        assertThat(harness.receive(N2, tail).poll().progress().role()).isEqualTo(Role.CANDIDATE);
        Ready<Message> leading = harness.receive(N2, head).poll();
        assertThat(leading.progress().role()).isEqualTo(Role.LEADER);
        assertThat(proposed(leading, N3)).startsWith(noop(1, own), entry(2, own, "b"), entry(3, own, "c"));
    }

    /** The pieces of a repeated answer begin at other slots. One piece of each answer leaves slot 3 out. */
    @Test
    void p14_piecesOfTwoAnswersWithAGapAreNoPromise() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        long own = harness.ballot();
        harness.receive(N2, new Message.Promise(own, 0, 1, 2, List.of(), List.of()));
        harness.receive(N2, new Message.Promise(own, 0, 4, Long.MAX_VALUE, List.of(), List.of()));
        assertThat(harness.poll().progress().role()).isEqualTo(Role.CANDIDATE);
        harness.receive(N2, new Message.Promise(own, 0, 1, 3, List.of(entry(3, ballot(1, 2), "c")), List.of()));
        Ready<Message> leading = harness.poll();
        assertThat(leading.progress().role()).isEqualTo(Role.LEADER);
        assertThat(proposed(leading, N3)).startsWith(noop(1, own), noop(2, own), entry(3, own, "c"));
    }

    @Test
    void p14_anAcceptorSendsItsPromiseInPiecesWithoutGaps() {
        long old = ballot(1, 2);
        EngineHarness harness =
                new EngineHarness().having(old, entry(2, old, "b"), entry(3, old, "c"), entry(7, old, "g"));
        harness.options = harness.options.toBuilder().entriesBytesMax(1).build();
        Ready<Message> ready = harness.start()
                .receive(N3, new Message.Prepare(ballot(2, 3), 1))
                .poll();
        List<Message.Promise> pieces = sent(ready, N3, Message.Promise.class);
        assertThat(pieces).hasSize(3);
        Promises promises = new Promises(ballot(2, 3), 1);
        assertThat(promises.add(N1, pieces.get(2))).isFalse();
        assertThat(promises.add(N1, pieces.get(0))).isFalse();
        assertThat(promises.add(N1, pieces.get(1))).isTrue();
        assertThat(promises.evidence().values())
                .containsExactly(entry(2, old, "b"), entry(3, old, "c"), entry(7, old, "g"));
    }

    /** The promise was not needed for the quorum. It arrives when the leader already proposes commands. */
    @Test
    void p16_aLatePromiseRaisesTheFirstSlotOfALeader() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        harness.promised(N3, 4);
        assertThat(proposed(harness.propose("a").poll(), N2)).containsExactly(entry(5, harness.ballot(), "a"));
        assertThat(sent(harness.passTime(T / 32).poll(), N3, Message.LearnRequest.class))
                .containsExactly(learnRequest(1, 4));
    }

    /** The slots are beyond alpha when the promise arrives. The leader must not propose in them later. */
    @Test
    void p16_aLeaderDoesNotProposeInSlotsThatALatePromiseReportsAsChosen() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.having(ballot(1, 2)).start().prepare();
        long old = ballot(1, 2);
        harness.promised(
                N2,
                0,
                entry(1, old, "a"),
                entry(2, old, "b"),
                entry(3, old, "c"),
                entry(4, old, "d"),
                entry(5, old, "e"),
                entry(6, old, "f"));
        long own = harness.ballot();
        assertThat(proposed(harness.pollAndPersist(), N2)).containsExactly(entry(1, own, "a"), entry(2, own, "b"));
        harness.promised(N3, 5);
        harness.receive(N2, accepted(own, 1, 2));
        assertThat(proposed(harness.pollAndPersist(), N2)).isEmpty();
        harness.receive(N3, learnReply(5, entry(3, old, "c"), entry(4, old, "d"), entry(5, old, "e")));
        assertThat(proposed(harness.pollAndPersist(), N2)).containsExactly(entry(6, own, "f"));
    }

    /**
     * The vote and the request arrive before the same poll. The promise reports the vote, and both wait for one write.
     * Source: Neon issue 294.
     */
    @Test
    void p31_aPromiseReportsVotesUntilItIsSent() {
        EngineHarness harness = new EngineHarness().start();
        Ready<Message> granting = harness.passTime(T)
                .receive(N3, new Message.Poll(Ballot.ZERO, 1))
                .poll();
        assertThat(sent(granting, N3, Message.PollReply.class))
                .containsExactly(new Message.PollReply(Ballot.ZERO, 1, true, 0));
        Entry vote = entry(1, ballot(1, 2), "a");
        harness.receive(N2, accept(ballot(1, 2), 0, vote)).receive(N3, new Message.Prepare(ballot(2, 3), 1));
        Ready<Message> ready = harness.poll();
        assertThat(ready.persist().entries()).containsExactly(vote);
        assertThat(harness.hardState().promised()).isEqualTo(ballot(2, 3));
        assertThat(ready.sendAfterPersist())
                .containsExactly(new Ready.Send<>(
                        N3, new Message.Promise(ballot(2, 3), 0, 1, Long.MAX_VALUE, List.of(vote), List.of())));
        Ready<Message> late = harness.receive(N2, accept(ballot(1, 2), 0, entry(2, ballot(1, 2), "b")))
                .poll();
        assertThat(late.persist().isEmpty()).isTrue();
    }

    /** Source: OCons pull request 21. */
    @Test
    void p34_promisesAreMergedBySlot() {
        EngineHarness harness = EngineHarness.ofFive().start();
        harness.prepare();
        harness.promised(N2, 0, entry(2, ballot(2, 3), "b"), entry(5, ballot(2, 3), "new"));
        harness.promised(
                N3, 0, entry(1, ballot(1, 4), "a"), entry(4, ballot(1, 4), "d"), entry(5, ballot(1, 4), "old"));
        long own = harness.ballot();
        assertThat(proposed(harness.poll(), N4))
                .containsExactly(
                        entry(1, own, "a"), entry(2, own, "b"), noop(3, own), entry(4, own, "d"), entry(5, own, "new"));
    }

    @Test
    void p34_aCandidateCountsItsOwnVotesAsEvidence() {
        EngineHarness harness = new EngineHarness()
                .having(ballot(3, 2), entry(1, ballot(3, 2), "own"))
                .start();
        harness.prepare();
        harness.promised(N2, 0, entry(1, ballot(1, 3), "other"));
        assertThat(proposed(harness.poll(), N2)).startsWith(entry(1, harness.ballot(), "own"));
    }

    /**
     * A replica that promised a higher ballot refuses. The leader must complete phase 1 again before it proposes under
     * a higher one.
     */
    @Test
    void p36_aLeaderProposesUnderAHigherBallotOnlyAfterANewPhaseOne() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("a").pollAndPersist();
        harness.receive(N3, new Message.Nack(harness.ballot(), ballot(5, 3), 0));
        Ready<Message> raising = harness.pollAndPersist();
        assertThat(raising.progress().role()).isEqualTo(Role.CANDIDATE);
        assertThat(raising.sendNow()).isEmpty();
        assertThat(raising.sendAfterPersist())
                .extracting(Ready.Send::message)
                .containsOnly(new Message.Prepare(ballot(6, 1), 1));
        assertThat(harness.propose("b").poll().progress().refused()).hasSize(1);
        // n3 has voted for another value under the higher ballot.
        harness.promised(N2, 0, entry(1, ballot(5, 3), "theirs"));
        assertThat(proposed(harness.poll(), N2)).startsWith(entry(1, ballot(6, 1), "theirs"));
    }

    /**
     * n2 has the vote that made the value chosen, n3 has nothing, and the proposer n1 is down. Source: GigaPaxos,
     * commit 31d6232.
     */
    @Test
    void p26_aVoteContainsTheValue() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Accept.class);
        cluster.deliver(cluster.n(2), cluster.n(1), Message.Accepted.class);
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        cluster.drop(_ -> true);
        cluster.n(1).crash(0);
        cluster.n(2).crash(0);
        cluster.n(2).start();
        cluster.elect(cluster.n(3));
        cluster.run(T);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a");
        assertThat(cluster.n(2).appliedPayloads()).containsExactly("a");
    }

    @Test
    void p11_aLeaderThatRestartsDoesNotResume() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("a").pollAndPersist();
        long before = harness.ballot();
        harness.start();
        harness.receive(N2, accepted(before, 1));
        Ready<Message> ready = harness.passTime(T / 2).poll();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(ready.progress().commitIndex()).isZero();
        assertThat(sent(ready)).isEmpty();
        // It leads again only under a higher ballot, and proposes the value that it holds, not a new one.
        harness.prepare();
        harness.promised(N2, 0);
        Ready<Message> leading = harness.propose("b").pollAndPersist();
        assertThat(harness.ballot()).isGreaterThan(before);
        assertThat(proposed(leading, N3)).startsWith(entry(1, harness.ballot(), "a"));
        harness.receive(N3, accepted(before, 1));
        assertThat(harness.chosen()).isZero();
    }

    /**
     * Ballots, promises and votes are on disk before they are sent. The leader's own vote counts only when it is on
     * disk. Source: Michael et al., Recovering Shared Objects Without Stable Storage, 2017.
     */
    @Test
    void p09_ballotsPromisesAndVotesAreDurableBeforeTheyAreSent() {
        EngineCluster<Message> cluster = PaxosClusters.started(3);
        cluster.disksInstant(false);
        EngineReplica<Message> n1 = cluster.n(1);
        EngineReplica<Message> n2 = cluster.n(2);
        n1.timeOut();
        cluster.deliver(n1, n2, Message.Poll.class);
        cluster.deliver(n2, n1, Message.PollReply.class);
        assertThat(cluster.find(n1, n2, Message.Prepare.class)).isEmpty();
        n1.finishWrite();
        cluster.deliver(n1, n2, Message.Prepare.class);
        assertThat(cluster.find(n2, n1, Message.Promise.class)).isEmpty();
        n2.finishWrite();
        cluster.deliver(n2, n1, Message.Promise.class);
        assertThat(n1.isLeader()).isTrue();
        n1.propose("a");
        cluster.deliver(n1, n2, Message.Accept.class);
        assertThat(cluster.find(n2, n1, Message.Accepted.class)).isEmpty();
        n2.finishWrites();
        cluster.deliver(n2, n1, Message.Accepted.class);
        assertThat(n1.commit()).isZero();
        n1.finishWrites();
        assertThat(n1.commit()).isPositive();
    }

    /** The write of the promise was lost in the crash, so the promise was never sent. */
    @Test
    void p09_aPromiseThatTheDiskLostWasNeverSent() {
        EngineCluster<Message> cluster = PaxosClusters.started(3);
        EngineReplica<Message> n2 = cluster.n(2);
        n2.diskInstant(false);
        n2.input(engine -> engine.receive(EngineHarness.N1, new Message.Prepare(ballot(1, 1), 1)));
        assertThat(cluster.network()).isEmpty();
        n2.crash(0);
        n2.start();
        assertThat(n2.epoch()).isEqualTo(Ballot.ZERO);
    }

    /** Source: Paxos Made Live. */
    @Test
    void p09_aPromiseAndAVoteAreKeptThroughACrash() {
        long low = ballot(1, 2);
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, accept(low, 0, entry(1, low, "a"))).pollAndPersist();
        harness.receive(N3, new Message.Prepare(ballot(4, 3), 1)).pollAndPersist();
        harness.start();
        assertThat(sent(harness.receive(N2, accept(low, 0, entry(2, low, "b"))).poll(), N2, Message.Nack.class))
                .containsExactly(new Message.Nack(low, ballot(4, 3), 0));
        assertThat(sent(
                        harness.receive(N2, new Message.Prepare(ballot(5, 2), 1))
                                .poll(),
                        N2,
                        Message.Promise.class))
                .singleElement()
                .satisfies(promise -> assertThat(promise.records()).containsExactly(entry(1, low, "a")));
    }

    /**
     * The runtime halts after a failed write. Until then, the engine must not send the promise, even if it is polled
     * again. Source: rostam issue 94.
     */
    @Test
    void p30_aPromiseThatIsNeverReportedDurableIsNeverSent() {
        EngineCluster<Message> cluster = PaxosClusters.started(3);
        EngineReplica<Message> n2 = cluster.n(2);
        n2.diskInstant(false);
        Message.Prepare prepare = new Message.Prepare(ballot(1, 1), 1);
        n2.input(engine -> engine.receive(EngineHarness.N1, prepare));
        n2.input(engine -> engine.receive(EngineHarness.N1, prepare));
        n2.input(engine -> engine.receive(EngineHarness.N1, new Message.Heartbeat(ballot(1, 1), 0, 1)));
        assertThat(cluster.network()).isEmpty();
        n2.finishWrites();
        assertThat(cluster.network()).extracting(Envelope::to).contains(PeerId.of("n1"));
    }

    /** Each answer may contain thousands of votes. */
    @Test
    void answersToRequestsDoNotPileUpWhileTheDiskHangs() {
        EngineCluster<Message> cluster = PaxosClusters.started(3);
        EngineReplica<Message> n2 = cluster.n(2);
        n2.diskInstant(false);
        for (int request = 0; request < 20; request++) {
            Message.Prepare prepare = new Message.Prepare(ballot(1 + request / 4, 1), 1);
            n2.input(engine -> engine.receive(EngineHarness.N1, prepare));
        }
        n2.finishWrites();
        assertThat(cluster.network())
                .extracting(envelope -> ((Message.Promise) envelope.message()).ballot())
                .containsExactly(ballot(1, 1), ballot(5, 1));
    }

    /** Each request of the candidate makes the others wait longer before they start an election. */
    @Test
    void aCandidateThatIsFarBehindStopsDelayingTheOthers() {
        EngineHarness harness = new EngineHarness().having(ballot(1, 2)).start();
        harness.prepare();
        harness.promised(N2, 100_000);
        long start = harness.now;
        for (int i = 0; i < 100; i++) {
            Ready<Message> ready = harness.passTime(T / 10).pollAndPersist();
            for (Message.LearnRequest request : sent(ready, N2, Message.LearnRequest.class)) {
                harness.receive(N2, EngineHarness.learnReply(100_000, entry(request.first(), ballot(1, 2), "x")));
            }
            assertThat(ready.progress().role()).isEqualTo(Role.CANDIDATE);
            if (harness.now - start > T) {
                assertThat(sent(ready, N2, Message.Prepare.class)).isEmpty();
            }
        }
        assertThat(harness.chosen()).isGreaterThan(40);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.accept;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests votes, repeated proposals and refused leaders with scenarios in which other implementations had bugs. */
class PhaseTwoScenarioTest {
    /** Of five voters, two have voted under the current ballot, the leader included, and two under the previous one. */
    @Test
    void p03_votesOfDifferentBallotsAreCountedSeparately() {
        EngineHarness harness = EngineHarness.ofFive().lead();
        harness.propose("a").pollAndPersist();
        long before = harness.ballot();
        harness.receive(N4, new Message.Nack(before, ballot(5, 4), 0)).pollAndPersist();
        harness.promised(N2, 0, entry(1, before, "a")).promised(N3, 0).pollAndPersist();
        assertThat(harness.ballot()).isEqualTo(ballot(6, 1));
        harness.receive(N2, accepted(before, 1)).receive(N4, accepted(before, 1));
        harness.receive(N3, accepted(harness.ballot(), 1));
        assertThat(harness.chosen()).isZero();
        harness.receive(N2, accepted(harness.ballot(), 1));
        assertThat(harness.chosen()).isEqualTo(1);
    }

    @Test
    void theProgressIsTheSameObjectUntilASlotIsChosen() {
        EngineHarness harness = new EngineHarness().lead();
        Progress before = harness.poll().progress();
        harness.propose("a").pollAndPersist();
        assertThat(harness.poll().progress()).isSameAs(before);
        assertThat(harness.receive(N2, accepted(harness.ballot(), 1)).chosen()).isEqualTo(1);
    }

    /** Source: dancres/paxos, commit 6e6e3b2. */
    @Test
    void p04_aRepeatedVoteIsCountedOnce() {
        EngineHarness harness = EngineHarness.ofFive().lead();
        harness.propose("a").pollAndPersist();
        Message.Accepted vote = accepted(harness.ballot(), 1);
        harness.receive(N2, vote).receive(N2, vote).receive(N2, vote);
        assertThat(harness.chosen()).isZero();
        harness.receive(N3, vote);
        assertThat(harness.chosen()).isEqualTo(1);
    }

    @Test
    void p04_aRepeatedPromiseIsCountedOnce() {
        EngineHarness harness = EngineHarness.ofFive().start();
        harness.prepare();
        assertThat(harness.promised(N2, 0)
                        .promised(N2, 0)
                        .promised(N2, 0)
                        .poll()
                        .progress()
                        .role())
                .isEqualTo(Role.CANDIDATE);
        assertThat(harness.promised(N3, 0).poll().progress().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void p04_aVoteOfAnObserverIsNotCounted() {
        PeerId learner = PeerId.of("x");
        EngineHarness harness =
                new EngineHarness(new Membership(EngineHarness.FIVE.voters(), new TreeSet<>(List.of(learner)))).lead();
        harness.propose("a").pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), 1)).receive(learner, accepted(harness.ballot(), 1));
        assertThat(harness.chosen()).isZero();
        harness.receive(N3, accepted(harness.ballot(), 1));
        assertThat(harness.chosen()).isEqualTo(1);
    }

    @Test
    void p10_anUnansweredProposalIsRepeatedUnchanged() {
        EngineHarness harness = new EngineHarness().lead();
        Entry first = entry(1, harness.ballot(), "a");
        List<Entry> toN3 = new ArrayList<>(proposed(harness.propose("a").pollAndPersist(), N3));
        for (int i = 0; i < 30; i++) {
            harness.passTime(T / 10).receive(N2, new Message.HeartbeatReply(harness.ballot(), 0, 0, 0));
            toN3.addAll(proposed(harness.propose("b" + i).pollAndAnswerProbes(N3), N3));
        }
        assertThat(toN3)
                .filteredOn(entry -> entry.index() == 1)
                .hasSizeBetween(3, 10)
                .containsOnly(first);
        assertThat(toN3)
                .filteredOn(entry -> entry.payload().toUtf8().equals("a"))
                .containsOnly(first);
    }

    /** Votes for later proposals show that the peer is connected, but not that it has received all proposals. */
    @Test
    void aLostProposalIsRepeatedWhileVotesForLaterOnesArrive() {
        EngineHarness harness = new EngineHarness().lead();
        long own = harness.ballot();
        harness.propose("lost").pollAndPersist();
        List<Entry> repeated = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            List<Entry> proposals =
                    proposed(harness.passTime(T / 100).propose("b" + i).pollAndAnswerProbes(N2), N2);
            for (Entry entry : proposals) {
                if (entry.index() == 1) {
                    repeated.add(entry);
                } else {
                    harness.receive(N2, accepted(own, entry.index()));
                }
            }
        }
        assertThat(repeated).hasSizeBetween(5, 10).containsOnly(entry(1, own, "lost"));
    }

    /**
     * A peer has missed many proposals, which fit only in many messages. The leader sends the next message as soon as
     * the peer has voted for the last one, and does not wait for a timeout each time.
     */
    @Test
    void manyLostProposalsAreRepeatedOneRoundTripAfterTheOther() {
        EngineHarness harness = new EngineHarness();
        harness.options = PaxosClusters.OPTIONS.toBuilder().entriesBytesMax(100).build();
        harness.lead();
        for (int i = 1; i <= 30; i++) {
            harness.propose("x".repeat(60)).pollAndPersist();
        }
        harness.passTime(T / 10).pollAndAnswerProbes(N2);
        List<Entry> repeated = proposed(harness.passTime(T / 10).pollAndPersist(), N2);
        for (int i = 1; i < 30; i++) {
            assertThat(repeated).extracting(Entry::index).containsExactly((long) i);
            repeated =
                    proposed(harness.receive(N2, accepted(harness.ballot(), i)).pollAndPersist(), N2);
        }
        assertThat(repeated).extracting(Entry::index).containsExactly(30L);
    }

    /** A proposal that is still in flight on a slow link is not sent again with every heartbeat. */
    @Test
    void aProposalIsNotRepeatedBeforeItsVoteCanArrive() {
        EngineHarness harness = new EngineHarness().lead();
        long own = harness.ballot();
        int repetitions = 0;
        for (int i = 1; i <= 200; i++) {
            for (Entry entry :
                    proposed(harness.passTime(T / 50).propose("a" + i).pollAndPersist(), N2)) {
                repetitions += i > 50 && entry.index() < i ? 1 : 0;
            }
            // The round trip takes 0.3 s.
            if (i > 15) {
                harness.receive(N2, accepted(own, i - 15));
            }
        }
        assertThat(repetitions).isZero();
    }

    /**
     * The leader had a quorum, so the replica that refuses was disconnected and returns with a higher ballot. There is
     * no other leader.
     */
    @Test
    void p22_aLeaderThatIsRefusedTwiceStepsDown() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        harness.receive(N3, new Message.Nack(harness.ballot(), ballot(5, 3), 0)).pollAndPersist();
        assertThat(harness.promised(N2, 0).pollAndPersist().progress().role()).isEqualTo(Role.LEADER);
        assertThat(harness.ballot()).isEqualTo(ballot(6, 1));
        harness.receive(N3, new Message.Nack(harness.ballot(), ballot(7, 3), 0));
        Ready<Message> ready = harness.poll();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(sent(ready)).isEmpty();
        assertThat(harness.ballot()).isEqualTo(ballot(6, 1));
    }

    /** Each lost election doubles the time until the next attempt, up to eight times the first. */
    @Test
    void p22_aCandidateWaitsLongerAfterEachRefusal() {
        EngineHarness harness = new EngineHarness().start();
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            harness.prepare();
            harness.receive(N3, new Message.Nack(harness.ballot(), ballot(Ballot.round(harness.ballot()) + 1, 3), 0));
            Ready<Message> ready = harness.poll();
            assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
            waits.add(ready.wakeAtNanos() - harness.now);
        }
        for (int i = 0; i < waits.size(); i++) {
            assertThat(waits.get(i)).isBetween((T / 8) << Math.min(i, 3), (T / 4 + 1) << Math.min(i, 3));
        }
    }

    /**
     * The replica votes under two ballots before one poll. It answers each leader only about that leader's ballot.
     * Source: GigaPaxos, commit fb4b38f.
     */
    @Test
    void p25_aVoteIsSentToItsProposerAndNotToTheCurrentLeader() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, accept(ballot(1, 2), 0, entry(1, ballot(1, 2), "a")));
        harness.receive(N3, accept(ballot(2, 3), 0, entry(2, ballot(2, 3), "b")));
        assertThat(sent(harness.poll())).containsExactly(new Ready.Send<>(N3, accepted(ballot(2, 3), 2)));
    }

    @Test
    void p25_aRefusalIsSentToTheProposerAndNamesItsBallot() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N3, accept(ballot(2, 3), 0)).pollAndPersist();
        harness.receive(N2, accept(ballot(1, 2), 0, entry(1, ballot(1, 2), "a")));
        assertThat(sent(harness.poll()))
                .containsExactly(new Ready.Send<>(N2, new Message.Nack(ballot(1, 2), ballot(2, 3), 0)));
    }

    /** The refusal is late. It is about an earlier ballot of the leader, and the current one is still valid. */
    @Test
    void p25_aRefusalOfAnEarlierBallotDoesNotDeposeTheLeader() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        long earlier = harness.ballot();
        harness.receive(N3, new Message.Nack(earlier, ballot(3, 3), 0));
        harness.prepare();
        harness.promised(N2, 0).pollAndPersist();
        assertThat(harness.receive(N3, new Message.Nack(earlier, ballot(3, 3), 0))
                        .poll()
                        .progress()
                        .role())
                .isEqualTo(Role.LEADER);
    }

    @Test
    void p25_aMessageUnderTheBallotOfAnotherMemberIsIgnored() {
        EngineHarness harness = new EngineHarness().start();
        harness.receive(N2, accept(ballot(2, 3), 0, entry(1, ballot(2, 3), "a")))
                .receive(N2, new Message.Prepare(ballot(2, 3), 1))
                .receive(N2, new Message.Heartbeat(ballot(2, 3), 1, 1));
        Ready<Message> ready = harness.poll();
        assertThat(ready.persist().isEmpty()).isTrue();
        assertThat(sent(ready)).isEmpty();
        assertThat(ready.progress().epoch()).isZero();
    }

    /** Source: OmniPaxos issue 156. */
    @Test
    void p32_membersMayHaveAnyNames() {
        PeerId six = PeerId.of("6");
        PeerId seven = PeerId.of("7");
        PeerId hundred = PeerId.of("100");
        EngineHarness harness = new EngineHarness(Membership.of(List.of(six, seven, hundred)));
        assertThat(harness.self()).isEqualTo(hundred);
        harness.start().prepare();
        assertThat(harness.ballot()).isEqualTo(ballot(1, 1));
        harness.promised(six, 0).propose("a").pollAndPersist();
        harness.receive(six, accepted(harness.ballot(), 1));
        assertThat(harness.chosen()).isEqualTo(1);
        // The ballots of 100, 6 and 7 are those of the members 1, 2 and 3. So 6 does not own the ballot of 7.
        assertThat(harness.receive(six, new Message.Prepare(ballot(2, 3), 2))
                        .poll()
                        .progress()
                        .role())
                .isEqualTo(Role.LEADER);
        assertThat(harness.receive(seven, new Message.Prepare(ballot(2, 3), 2))
                        .pollAndPersist()
                        .progress()
                        .role())
                .isEqualTo(Role.FOLLOWER);
    }

    @Test
    void p32_roundsMayExceedTheRangeOfAnInt() {
        long round = 1L << 31;
        EngineHarness harness = new EngineHarness().having(ballot(round, 3)).start();
        harness.prepare();
        assertThat(harness.ballot()).isEqualTo(ballot(round + 1, 1)).isGreaterThan(ballot(round, 3));
        harness.promised(N2, 0).propose("a").pollAndPersist();
        assertThat(harness.receive(N2, accepted(harness.ballot(), 1)).chosen()).isEqualTo(1);
        harness.receive(N3, new Message.Prepare(ballot(round + 2, 3), 2));
        assertThat(harness.pollAndPersist().progress().epoch()).isEqualTo(ballot(round + 2, 3));
    }

    @Test
    void p32_slotsMayExceedTheRangeOfAnInt() {
        long slot = 1L << 33;
        EngineHarness harness = new EngineHarness();
        harness.snapshot = Optional.of(new SnapshotMeta(slot, ballot(1, 2), EngineHarness.THREE));
        harness.lead();
        assertThat(proposed(harness.propose("a").pollAndPersist(), N2))
                .containsExactly(entry(slot + 1, harness.ballot(), "a"));
        harness.receive(N2, accepted(harness.ballot(), slot + 1));
        assertThat(harness.chosen()).isEqualTo(slot + 1);
    }

    /**
     * An acceptor may always refuse to vote. A proposal so far ahead can only come from a leader that violates its own
     * limit.
     */
    @Test
    void slotsFarBeyondAlphaAreNotVotedFor() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.start();
        long of = ballot(1, 2);
        Ready<Message> ready = harness.receive(N2, accept(of, 0, entry(4, of, "d"), entry(5, of, "e")))
                .poll();
        assertThat(ready.persist().entries()).containsExactly(entry(4, of, "d"));
        assertThat(sent(ready, N2, Message.Accepted.class)).containsExactly(accepted(of, 4));
    }

    @Test
    void aLeaderProposesAtMostAlphaSlotsBeyondTheChosenOnes() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.lead();
        Ready<Message> ready = harness.propose("a", "b", "c").pollAndPersist();
        assertThat(proposed(ready, N2)).extracting(Entry::index).containsExactly(1L, 2L);
        assertThat(ready.progress().refused()).containsExactly(3L);
        // The second vote alone leaves a gap, so the commit index does not move.
        harness.receive(N2, accepted(harness.ballot(), 2)).pollAndPersist();
        assertThat(harness.propose("d").poll().progress().refused()).containsExactly(4L);
        harness.receive(N2, accepted(harness.ballot(), 1)).pollAndPersist();
        assertThat(proposed(harness.propose("e").poll(), N2)).containsExactly(entry(3, harness.ballot(), "e"));
    }

    /**
     * The leader's disk is slow. The others choose entries without its vote, and a replica that asks it gets the chosen
     * entries.
     */
    @Test
    void aLeaderNeedNotVoteItself() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("a").poll();
        Message.Accepted vote = accepted(harness.ballot(), 1);
        assertThat(harness.receive(N2, vote).poll().progress().commitIndex()).isZero();
        assertThat(harness.receive(N3, vote).poll().progress().commitIndex()).isEqualTo(1);
        assertThat(sent(harness.receive(N2, learnRequest(1, 1)).poll(), N2, Message.LearnReply.class))
                .containsExactly(EngineHarness.learnReply(1, entry(1, harness.ballot(), "a")));
    }

    /** The leader tells a witness what the voters durably know. A repeated proposal needs no write of its own. */
    @Test
    void aRepeatedVoteReportsOnlyChosenSlotsThatARestartKeeps() {
        EngineHarness acceptor = new EngineHarness().start();
        long ballot = EngineHarness.ballot(1, 2);
        acceptor.receive(N2, accept(ballot, 0, entry(1, ballot, "a"), entry(2, ballot, "b")))
                .pollAndPersist();
        Ready<Message> ready =
                acceptor.receive(N2, accept(ballot, 1, entry(2, ballot, "b"))).pollAndPersist();
        assertThat(sent(ready, N2, Message.Accepted.class).getFirst().chosen()).isEqualTo(1);
        assertThat(ready.sendNow()).isEmpty();
        assertThat(acceptor.start().poll().progress().commitIndex()).isEqualTo(1);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.accept;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.ReportedGroup.accepted;
import static io.consenso.paxos.ReportedGroup.promise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Breaks each invariant in one way and checks that the violation is reported. */
class PaxosInvariantsTest {
    /** The ballots of n1, n2 and n3. */
    private static final long B1 = Ballot.of(1, 1, 0);

    private static final long B2 = Ballot.of(2, 2, 0);
    private static final long B3 = Ballot.of(3, 3, 0);

    private final ReportedGroup group = new ReportedGroup();

    private void assertFound(String invariant, ThrowingCallable lie) {
        assertThatThrownBy(lie).isInstanceOf(AssertionError.class).hasMessageStartingWith(invariant + ": ");
        assertThat(group.invariants.violations().first()).isPresent();
    }

    private void assertFound(String invariant, ReportedGroup.Turn lie) {
        assertFound(invariant, lie::poll);
    }

    private void assertNothingFound() {
        assertThat(group.invariants.violations().first()).isEmpty();
    }

    /**
     * Sets up slot 1: n1 and n2 hold "a" under the ballot of n1, and n1 knows that it is chosen. n3 has not received
     * it.
     */
    private void chosen() {
        group.elects(N1, B1, N2);
        group.turn(N1)
                .writes(entry(1, B1, "a"))
                .sends(N2, accept(B1, 0, entry(1, B1, "a")))
                .done();
        group.turn(N2).writes(entry(1, B1, "a")).sends(N1, accepted(B1, 1, 1)).done();
        group.turn(N1).chosen(1).done();
    }

    @Test
    void aCorrectGroupHasNoViolations() {
        chosen();
        // n3 becomes the leader: n2 reports its vote, and n3 proposes it again. n3 also fills a gap below a vote that
        // only n1 has.
        group.turn(N1).writes(entry(3, B1, "c")).done();
        group.prepares(N3, B3, 1, N1, N2);
        group.turn(N2)
                .promises(B3)
                .sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B1, "a")))
                .done();
        group.turn(N3).leads().done();
        group.turn(N3)
                .writes(entry(1, B3, "a"), entry(2, B3, "x"))
                .sends(N2, accept(B3, 0, entry(1, B3, "a"), entry(2, B3, "x")))
                .done();
        group.turn(N2)
                .promises(B3)
                .writes(entry(1, B3, "a"), entry(2, B3, "x"))
                .sends(N3, accepted(B3, 1, 2))
                .done();
        group.turn(N3).chosen(2).sends(N1, new Message.Heartbeat(B3, 2, 1)).done();
        // n1 is no longer the leader. It requests the chosen entries and learns them.
        group.turn(N1).promises(B3).follows().done();
        group.turn(N3)
                .sends(N1, new Message.LearnReply(2, List.of(), List.of(entry(1, B3, "a"), entry(2, B3, "x")), false))
                .done();
        group.turn(N1)
                .writes(entry(1, B3, "a"), entry(2, B3, "x"))
                .chosen(2)
                .watermark(2)
                .done();
        // n1 takes a snapshot, compacts its log and restarts.
        group.snapshot(N1, 2, B3);
        group.turn(N1).compacts(2, B3).done();
        group.boots(N1);
        group.turn(N1).chosen(2).done();
        assertNothingFound();
    }

    @Test
    void aCandidateThatIsBehindAndLearnsBeforeItLeads() {
        chosen();
        group.prepares(N3, B3, 1, N1);
        group.turn(N1)
                .promises(B3)
                .follows()
                .sends(N3, promise(B3, 1, 1, Long.MAX_VALUE))
                .done();
        group.turn(N1)
                .sends(N3, new Message.LearnReply(1, List.of(), List.of(entry(1, B1, "a")), false))
                .done();
        group.turn(N3).writes(entry(1, B1, "a")).chosen(1).leads().done();
        group.turn(N3).writes(entry(2, B3, "b")).done();
        assertNothingFound();
    }

    // One choice, one value, what is chosen.

    @Test
    void twoValuesChosenInOneSlot() {
        // n2 votes for "a" and then for "b" before either is on disk. With these votes, n1 chooses "b" and n3 chooses
        // "a".
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).poll();
        group.turn(N3).promises(B1).writes(entry(1, B1, "a")).poll();
        group.turn(N2).promises(B2).writes(entry(1, B2, "b")).done();
        group.turn(N1).promises(B2).writes(entry(1, B2, "b")).done();
        assertFound("one choice", () -> group.finishes(N3));
    }

    @Test
    void twoValuesUnderOneBallot() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        assertFound("one value", group.turn(N3).promises(B1).writes(entry(1, B1, "b")));
    }

    @Test
    void anotherValueWhenAProposalIsRepeated() {
        group.elects(N1, B1, N2);
        group.turn(N1)
                .writes(entry(1, B1, "a"))
                .sends(N2, accept(B1, 0, entry(1, B1, "a")))
                .done();
        assertFound("one value", group.turn(N1).sends(N2, accept(B1, 0, entry(1, B1, "b"))));
    }

    @Test
    void aPromiseWithAnotherValueThanTheVote() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.prepares(N3, B3, 1, N2);
        assertFound(
                "one value",
                group.turn(N2).promises(B3).sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B1, "b"))));
    }

    @Test
    void aProposalOfAnEntryOfAnotherBallot() {
        group.elects(N1, B1, N2);
        assertFound("one value", group.turn(N1).sends(N2, accept(B1, 0, entry(1, B2, "a"))));
    }

    @Test
    void anotherValueAboveAChosenOne() {
        chosen();
        assertFound("chosen value", group.turn(N3).promises(B2).writes(entry(1, B2, "b")));
    }

    @Test
    void anotherValueChosenBelowAProposal() {
        group.turn(N3).promises(B2).writes(entry(1, B2, "b")).done();
        group.turn(N1).promises(B1).writes(entry(1, B1, "a")).done();
        assertFound(
                "chosen value",
                () -> group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done());
    }

    // Promises and votes.

    @Test
    void aPromiseThatDecreases() {
        group.turn(N2).promises(B2).done();
        assertFound("promise", group.turn(N2).promises(B1));
    }

    @Test
    void aPromiseForgottenByARestart() {
        group.turn(N2).promises(B2).done();
        group.disk(N2).apply(ReportedGroup.state(new HardState(B1, 0, 0)));
        assertFound("promise", () -> group.boots(N2));
    }

    @Test
    void aVoteWithoutAPromise() {
        assertFound("promise", group.turn(N2).writes(entry(1, B2, "a")));
    }

    @Test
    void aPromiseThatIsShownAndNotWritten() {
        assertFound("promise", group.turn(N2).shows(B2));
    }

    @Test
    void anAnswerBelowThePromise() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.turn(N2).promises(B2).done();
        assertFound("acceptance", group.turn(N2).sends(N1, accepted(B1, 1, 1)));
    }

    @Test
    void aVoteBelowThePromise() {
        group.turn(N2).promises(B2).done();
        assertFound("acceptance", group.turn(N2).writes(entry(1, B1, "a")));
    }

    @Test
    void aVoteWhoseBallotDecreases() {
        chosen();
        group.turn(N2).promises(B2).writes(entry(1, B2, "a")).done();
        assertFound("votes kept", group.turn(N2).writes(entry(1, B1, "a")));
    }

    @Test
    void aVoteThatIsTruncated() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        assertFound("votes kept", group.turn(N2).truncates(1));
    }

    @Test
    void aVoteGoneAfterARestart() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a"), entry(2, B1, "b")).done();
        group.disk(N2).apply(ReportedGroup.truncation(2));
        assertFound("votes kept", () -> group.boots(N2));
    }

    @Test
    void aVoteWhoseBallotDecreasedInARestart() {
        group.turn(N2).promises(B2).writes(entry(1, B2, "a")).done();
        group.disk(N2).apply(ReportedGroup.records(entry(1, B1, "a")));
        assertFound("votes kept", () -> group.boots(N2));
    }

    @Test
    void aRecordBelowTheFloor() {
        chosen();
        group.snapshot(N1, 1, B1);
        group.turn(N1).compacts(1, B1).done();
        assertFound("votes kept", group.turn(N1).writes(entry(1, B1, "a")));
    }

    // Durability.

    @Test
    void aRequestWhoseBallotIsNotDurable() {
        group.turn(N1).promises(B1).sends(N2, new Message.Prepare(B1, 1)).poll();
        assertFound("durability", () -> group.invariants.leaves(N1, N2, new Message.Prepare(B1, 1)));
    }

    @Test
    void aPromiseThatIsNotDurable() {
        group.prepares(N1, B1, 1, N2);
        group.turn(N2).promises(B1).sends(N1, promise(B1, 0, 1, Long.MAX_VALUE)).poll();
        assertFound("durability", () -> group.invariants.leaves(N2, N1, promise(B1, 0, 1, Long.MAX_VALUE)));
    }

    @Test
    void aVoteThatIsNotDurable() {
        group.turn(N2).promises(B1).done();
        group.turn(N2).writes(entry(1, B1, "a")).sends(N1, accepted(B1, 1, 1)).poll();
        assertFound("durability", () -> group.invariants.leaves(N2, N1, accepted(B1, 1, 1)));
    }

    @Test
    void aVoteWhoseRecordIsStillOfAnEarlierBallotOnDisk() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.turn(N2).promises(B2).done();
        assertFound(
                "durability", () -> group.turn(N2).sends(N1, accepted(B2, 1, 1)).done());
    }

    /** One write contains both votes. Then the answer to the first one is sent. */
    @Test
    void anAcknowledgedVoteMayBeReplacedOnDiskByALaterOne() {
        group.turn(N2)
                .promises(B1)
                .writes(entry(1, B1, "a"))
                .sends(N1, accepted(B1, 1, 1))
                .poll();
        group.turn(N2).promises(B2).writes(entry(1, B2, "a")).poll();
        group.finishes(N2);
        group.invariants.leaves(N2, N1, accepted(B1, 1, 1));
        assertNothingFound();
        group.turn(N3).promises(B2).writes(entry(1, B2, "a")).done();
        assertFound("durability", () -> group.invariants.leaves(N3, N1, accepted(B1, 1, 1)));
    }

    @Test
    void aSlotInAnAnswerToAReaderThatIsNotDurable() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).poll();
        assertFound("durability", () -> group.invariants.leaves(N2, N1, new Message.ReadProbeReply(1, 0, 1)));
    }

    @Test
    void aVoteThatIsMissingInTheReplyToAReader() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.turn(N2).done();
        assertFound("durability", group.turn(N2).sends(N1, new Message.ReadProbeReply(1, 0, 0)));
    }

    // Ballots.

    @Test
    void aBallotUsedAgainAfterARestart() {
        group.prepares(N1, B1, 1, N2);
        group.boots(N1);
        assertFound(
                "one owner",
                () -> group.turn(N1).sends(N2, new Message.Prepare(B1, 1)).done());
    }

    @Test
    void aBallotThatACrashKeptFromTheDiskMayBeUsed() {
        group.turn(N1).promises(B1).sends(N2, new Message.Prepare(B1, 1)).poll();
        group.boots(N1);
        group.prepares(N1, B1, 1, N2);
        assertNothingFound();
    }

    @Test
    void aLeadershipResumedAfterARestart() {
        group.elects(N1, B1, N2);
        group.boots(N1);
        assertFound(
                "one owner",
                () -> group.turn(N1).sends(N2, new Message.Heartbeat(B1, 0, 1)).done());
    }

    @Test
    void aBallotOfAnotherMember() {
        group.prepares(N1, B1, 1, N2);
        long stolen = Ballot.of(5, 1, 0);
        assertFound(
                "one owner",
                () -> group.turn(N2)
                        .promises(stolen)
                        .sends(N3, new Message.Prepare(stolen, 1))
                        .done());
    }

    @Test
    void aBallotFromBeforeARestart() {
        assertFound("one owner", () -> group.prepares(N1, Ballot.of(1, 1, 7), 1, N2));
    }

    // Proposals.

    @Test
    void aLeaderWithoutAQuorumOfPromises() {
        group.prepares(N1, B1, 1, N2, N3);
        assertFound("proposal", group.turn(N1).leads());
    }

    @Test
    void aLeaderWithPromisesOfAnEarlierBallot() {
        long later = Ballot.of(4, 1, 0);
        group.prepares(N1, B1, 1, N2);
        group.prepares(N1, later, 1, N3);
        group.turn(N2).promises(B1).sends(N1, promise(B1, 0, 1, Long.MAX_VALUE)).done();
        assertFound("proposal", group.turn(N1).leads());
    }

    /** The piece between the two is missing. */
    @Test
    void aLeaderWithAGapInAPromise() {
        group.prepares(N1, B1, 1, N2);
        group.invariants.received(N1, N2, promise(B1, 0, 1, 3));
        group.invariants.received(N1, N2, promise(B1, 0, 5, Long.MAX_VALUE));
        assertFound("proposal", group.turn(N1).leads());
    }

    @Test
    void aLeaderWithAPromiseInTwoPieces() {
        group.prepares(N1, B1, 1, N2);
        group.invariants.received(N1, N2, promise(B1, 0, 5, Long.MAX_VALUE));
        group.invariants.received(N1, N2, promise(B1, 0, 1, 4));
        group.turn(N1).leads().done();
        assertNothingFound();
    }

    @Test
    void aLeaderWithOneOfTwoNeededPromises() {
        group.invariants.quorums(_ -> 3, _ -> 1);
        group.prepares(N1, B1, 1, N2, N3);
        group.invariants.received(N1, N2, promise(B1, 0, 1, Long.MAX_VALUE));
        group.invariants.received(N1, N2, promise(B1, 0, 1, Long.MAX_VALUE));
        assertFound("proposal", group.turn(N1).leads());
    }

    @Test
    void aLeaderThatLacksChosenEntriesOfAVoter() {
        chosen();
        group.prepares(N3, B3, 1, N1);
        group.turn(N1)
                .promises(B3)
                .follows()
                .sends(N3, promise(B3, 1, 1, Long.MAX_VALUE))
                .done();
        assertFound("proposal", group.turn(N3).leads());
    }

    @Test
    void aLeaderWhoseOwnPromiseIsNotDurable() {
        group.invariants.quorums(_ -> 1, _ -> 3);
        assertFound("durability", group.turn(N1).promises(B1).leads());
    }

    @Test
    void aProposalUnderABallotWithoutPromises() {
        group.elects(N1, B1, N2);
        long raised = Ballot.of(2, 1, 0);
        assertFound(
                "proposal",
                group.turn(N1)
                        .promises(raised)
                        .writes(entry(1, raised, "a"))
                        .sends(N2, accept(raised, 0, entry(1, raised, "a"))));
    }

    @Test
    void aProposalThatIgnoresAVote() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.prepares(N3, B3, 1, N2);
        group.turn(N2)
                .promises(B3)
                .sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B1, "a")))
                .done();
        group.turn(N3).leads().done();
        assertFound("proposal", group.turn(N3).writes(entry(1, B3, "b")));
    }

    @Test
    void aProposalOfTheLowerOfTwoVotes() {
        group.turn(N1).promises(B1).writes(entry(1, B1, "a")).done();
        group.turn(N2).promises(B2).writes(entry(1, B2, "b")).done();
        group.prepares(N3, B3, 1, N1, N2);
        group.turn(N1)
                .promises(B3)
                .sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B1, "a")))
                .done();
        group.turn(N2)
                .promises(B3)
                .sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B2, "b")))
                .done();
        group.turn(N3).leads().done();
        assertFound("proposal", group.turn(N3).writes(entry(1, B3, "a")));
    }

    @Test
    void aProposalThatIgnoresTheLeadersOwnVote() {
        group.turn(N3).promises(B1).writes(entry(1, B1, "a")).done();
        group.elects(N3, B3, N2);
        assertFound("proposal", group.turn(N3).writes(entry(1, B3, "b")));
    }

    /** The promise arrives after the replica has become the leader. */
    @Test
    void aProposalInASlotThatALatePromiseKnowsToBeChosen() {
        group.prepares(N3, B3, 1, N1, N2);
        group.turn(N2).promises(B3).sends(N3, promise(B3, 0, 1, Long.MAX_VALUE)).done();
        group.turn(N3).leads().done();
        group.invariants.received(N3, N1, promise(B3, 1, 1, Long.MAX_VALUE));
        group.turn(N3).done();
        assertFound("proposal", group.turn(N3).writes(entry(1, B3, "b")));
    }

    // Evidence.

    @Test
    void aPromiseThatOmitsAVote() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a"), entry(3, B1, "c")).done();
        group.prepares(N3, B3, 1, N2);
        assertFound(
                "evidence",
                group.turn(N2).promises(B3).sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B1, "a"))));
    }

    @Test
    void aPromiseOfAVoteThatIsNotThere() {
        group.prepares(N3, B3, 1, N2);
        assertFound(
                "evidence",
                group.turn(N2).promises(B3).sends(N3, promise(B3, 0, 1, Long.MAX_VALUE, entry(1, B1, "a"))));
    }

    @Test
    void aPromiseThatTellsThatMoreIsChosenThanIsKnown() {
        group.prepares(N3, B3, 1, N2);
        assertFound("evidence", group.turn(N2).promises(B3).sends(N3, promise(B3, 1, 1, Long.MAX_VALUE)));
    }

    @Test
    void aPromiseWithAGapBetweenItsPieces() {
        group.prepares(N3, B3, 1, N2);
        assertFound(
                "evidence",
                group.turn(N2)
                        .promises(B3)
                        .sends(N3, promise(B3, 0, 1, 4))
                        .sends(N3, promise(B3, 0, 6, Long.MAX_VALUE)));
    }

    // Learning.

    @Test
    void aValueTakenForChosenOnAMinority() {
        group.elects(N1, B1, N2);
        group.turn(N1).writes(entry(1, B1, "a")).done();
        assertFound("learning", group.turn(N1).chosen(1));
    }

    /** A majority has voted for the value, but under two ballots. */
    @Test
    void aValueTakenForChosenByVotesOfTwoBallots() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.turn(N3).promises(B2).writes(entry(1, B2, "a")).done();
        assertFound("learning", group.turn(N3).chosen(1));
    }

    @Test
    void anotherValueTakenForChosen() {
        group.turn(N3)
                .promises(Ballot.of(1, 3, 0))
                .writes(entry(1, Ballot.of(1, 3, 0), "b"))
                .done();
        group.turn(N1).promises(B2).writes(entry(1, B2, "a")).done();
        group.turn(N2).promises(B2).writes(entry(1, B2, "a")).done();
        group.turn(N2).chosen(1).done();
        assertFound("learning", group.turn(N3).chosen(1));
    }

    @Test
    void aGapTakenForChosen() {
        chosen();
        assertFound("learning", group.turn(N3).chosen(1));
    }

    @Test
    void anotherValueReportedAsChosen() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        Message.LearnReply reply = new Message.LearnReply(1, List.of(), List.of(entry(1, B1, "a")), false);
        assertFound("learning", group.turn(N2).sends(N3, reply));
    }

    @Test
    void anotherValueReportedAsEqual() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        Message.LearnReply reply = new Message.LearnReply(1, List.of(new Message.Run(1, 1, B1)), List.of(), false);
        assertFound("learning", group.turn(N2).sends(N3, reply));
    }

    /**
     * The leader has a snapshot of values that others chose. A replica that holds the leader's own proposal would take
     * this for chosen.
     */
    @Test
    void aDeposedLeadersWatermark() {
        group.elects(N1, B1, N2);
        group.turn(N1)
                .writes(entry(1, B1, "a"))
                .sends(N3, accept(B1, 0, entry(1, B1, "a")))
                .done();
        group.turn(N2).promises(B2).writes(entry(1, B2, "b")).done();
        group.turn(N3).promises(B2).writes(entry(1, B2, "b")).done();
        group.turn(N3).chosen(1).done();
        group.snapshot(N1, 1, B2);
        assertFound("learning", group.turn(N1).compacts(1, B2).chosen(1).sends(N3, new Message.Heartbeat(B1, 1, 1)));
    }

    @Test
    void aWatermarkBeyondTheCommitIndexOfTheLeader() {
        group.elects(N1, B1, N2);
        assertFound("learning", group.turn(N1).sends(N2, new Message.Chosen(B1, 1)));
    }

    @Test
    void aSnapshotOfEntriesThatAreNotChosen() {
        chosen();
        assertFound(
                "learning", () -> group.invariants.snapshotTaken(N1, new SnapshotMeta(2, B1, EngineHarness.THREE), 2));
    }

    // Order.

    @Test
    void aCommitIndexThatDecreases() {
        chosen();
        assertFound("order", group.turn(N1).chosen(0));
    }

    @Test
    void compactionBeyondTheSnapshot() {
        chosen();
        assertFound("order", group.turn(N1).compacts(1, B1));
    }

    /** The snapshot covers a slot for which the log still has a lost vote. A restart would apply the lost vote. */
    @Test
    void aWatermarkThatCoversALostVote() {
        long early = Ballot.of(1, 3, 0);
        group.turn(N3)
                .promises(early)
                .writes(entry(1, early, "b"), entry(2, early, "c"))
                .done();
        group.turn(N1).promises(B2).writes(entry(1, B2, "a")).done();
        group.turn(N2).promises(B2).writes(entry(1, B2, "a")).done();
        group.turn(N2).chosen(1).done();
        assertFound("order", group.turn(N3).promises(B2).watermark(1));
    }

    @Test
    void aWatermarkBeyondTheChosenEntries() {
        assertFound("order", group.turn(N3).watermark(1));
    }

    @Test
    void aWatermarkThatDecreases() {
        chosen();
        group.turn(N1).watermark(1).done();
        assertFound("order", group.turn(N1).watermark(0));
    }

    // Quorums and lost disks.

    @Test
    void quorumSizesCanBeSet() {
        group.invariants.quorums(_ -> 3, _ -> 1);
        group.elects(N1, B1, N2, N3);
        group.turn(N1).writes(entry(1, B1, "a")).done();
        group.turn(N1).chosen(1).done();
        assertNothingFound();
    }

    @Test
    void twoOfFourChooseByDefault() {
        ReportedGroup four = ReportedGroup.ofFour();
        four.turn(N1).promises(B1).writes(entry(1, B1, "a")).done();
        four.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        four.turn(N1).chosen(1).done();
        assertThat(four.invariants.violations().first()).isEmpty();
        four.prepares(N3, B3, 1, N2);
        four.invariants.received(N3, PeerId.of("n4"), promise(B3, 0, 1, Long.MAX_VALUE));
        assertThatThrownBy(() -> four.turn(N3).leads().poll()).hasMessageStartingWith("proposal: ");
    }

    @Test
    void aReplicaThatLostItsDiskMayPromiseALowerBallot() {
        group.turn(N2).promises(B2).writes(entry(1, B2, "a")).done();
        group.losesDisk(N2);
        group.boots(N2);
        group.turn(N2).promises(B1).done();
        assertNothingFound();
    }

    /** A vote on a lost disk does not count together with a later vote. */
    @Test
    void votesOnALostDiskChooseNothing() {
        group.turn(N2).promises(B1).writes(entry(1, B1, "a")).done();
        group.losesDisk(N2);
        group.boots(N2);
        group.turn(N1).promises(B1).writes(entry(1, B1, "a")).done();
        group.turn(N3).promises(B2).writes(entry(1, B2, "b")).done();
        assertNothingFound();
    }

    @Test
    void aLearnedValueStaysChosenWhenADiskIsLost() {
        chosen();
        group.losesDisk(N2);
        group.boots(N2);
        assertFound("chosen value", group.turn(N3).promises(B2).writes(entry(1, B2, "b")));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;
import java.util.stream.Stream;

/** Bugs that break the safety rules of Multi-Paxos, at least one for each rule. */
final class PaxosMutants {
    private PaxosMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        ballots(),
                        promises(),
                        takeOvers(),
                        votes(),
                        choices(),
                        depositions(),
                        durability(),
                        restarts(),
                        snapshots(),
                        reads(),
                        transfers(),
                        slowAnswers(),
                        MembershipMutants.paxos(),
                        RepairMutants.paxos(),
                        LeaseMutants.ofPaxos(),
                        LeaseMutants.of(
                                "paxos/LeadershipTransfer", "p19_aLeaseLastsFromTheTimeWhenTheHeartbeatWasSent"))
                .flatMap(List::stream)
                .toList();
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, "consensus-paxos/" + type + ".java", original, replacement);
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return mutant(name, rule, type, original, replacement).foundBy(scenario);
    }

    private static List<Mutant> ballots() {
        return List.of(
                mutant(
                        "ballot-used-twice",
                        "A proposer never uses a ballot twice.",
                        "PaxosState",
                        "long round = 1 + Math.max(Ballot.round(promised()), roundSeen);",
                        "long round = Math.max(1, Math.max(Ballot.round(promised()), roundSeen));"),
                mutant(
                        "ballot-raised-without-phase-one",
                        "Every ballot needs its own phase 1.",
                        "Proposer",
                        "raiseAt = state.now() + state.delays().timeoutNanos() + retryDelayNanos(); become(new Preparing(state, learner));",
                        """
                        var raised = new io.consenso.paxos.internal.quorum.Promises(state.newBallot(), state.chosen() + 1);
                        state.promise(raised.ballot());
                        become(new Leading(state, learner, acceptor, raised));
                        """),
                mutant(
                        "ballot-of-another-obeyed",
                        "Only its owner uses a ballot.",
                        "PaxosEngine",
                        "!state.configurations().isOwner(from, message.ballot())",
                        "false",
                        "PhaseTwoScenarioTest#p25_aMessageUnderTheBallotOfAnotherMemberIsIgnored"),
                mutant(
                        "incarnation-not-drawn",
                        "A replica that lost its storage draws a life, so that its ballots are new.",
                        "Recovery",
                        "boot.random().nextInt(Ballot.INCARNATIONS)",
                        "0",
                        "PaxosRareScenarioTest#aReplicaThatLostItsStorageIssuesOtherBallots"),
                mutant(
                        "quorums-that-need-not-meet",
                        "Every quorum of phase 1 shares a voter with every quorum of phase 2.",
                        "Quorums",
                        "sizes.election() + sizes.write() > voters",
                        "sizes.election() + sizes.write() >= voters",
                        "FlexibleQuorumTest#quorumsWithoutACommonVoterAreRefusedAtTheStart"),
                mutant(
                        "other-quorums-accepted",
                        "All members use the same sizes of quorums.",
                        "Paxos",
                        "Quorums.of(membership, options).sizes()",
                        "\"\"",
                        "QuorumFormationTest#aReplicaDoesNotStartWithOtherQuorumsThanItsGroupHas"));
    }

    private static List<Mutant> promises() {
        return List.of(
                mutant(
                        "message-of-a-lower-ballot-accepted",
                        "Messages with a ballot below the promised one are refused.",
                        "Acceptor",
                        "if (message.ballot() < state.promised()) {",
                        "if (message.ballot() < 0) {"),
                mutant(
                        "promise-without-what-is-chosen",
                        "A promise contains the slot up to which the log is chosen.",
                        "Acceptor",
                        "prepare.ballot(), state.chosen(), first, last,",
                        "prepare.ballot(), 0, first, last,"),
                mutant(
                        "promise-omits-a-vote",
                        "A promise contains every vote above the chosen slots.",
                        "Acceptor",
                        "long cursor = Math.max(first, state.chosen() + 1);",
                        "long cursor = Math.max(first, state.chosen() + 2);"),
                mutant(
                        "promise-omits-lost-votes",
                        "A promise reports votes that can no longer be read.",
                        "Acceptor",
                        "state.records().faulty(Math.max(first, state.chosen() + 1), last)",
                        "List.of()",
                        "RotScenarioTest#p29_aDamagedVoteIsReportedAsDamaged"),
                mutant(
                        "promise-counted-by-its-last-piece",
                        "A promise counts only when all of its parts have arrived, not when the last part has.",
                        "Promises",
                        "if (!joinsUp(so.ranges)) {",
                        "if (promise.last() != Long.MAX_VALUE) {"),
                mutant(
                        "promise-with-a-gap-counted",
                        "The parts of a promise cover all slots without a gap.",
                        "Promises",
                        "if (range.getKey() > next) { break; }",
                        ""),
                mutant(
                        "promise-for-another-ballot-counted",
                        "A promise counts only for its own ballot.",
                        "Promises",
                        "promise.ballot() != ballot || complete.contains(from)",
                        "complete.contains(from)"),
                mutant(
                        "unreadable-vote-not-counted-as-last",
                        "No new command is proposed in a slot with a vote, even if the vote is unreadable.",
                        "Promises",
                        "last = Math.max(last, slot);",
                        "",
                        "RotScenarioTest#aDamagedVoteInTheHighestSlotReservesTheSlot"),
                mutant(
                        "promise-with-lost-votes-counted",
                        "A promise does not count for a slot whose vote is lost.",
                        "Promises",
                        "faulty.getOrDefault(peer, Set.of()).contains(slot) ||",
                        "",
                        "RotScenarioTest#p29_aLeaderWaitsForAQuorumWithReadableVotes"),
                mutant(
                        "quorum-outlives-its-promises",
                        "The promises are counted again when one of them no longer holds.",
                        "Promises",
                        "satisfied = null;",
                        "",
                        "PromisesTest#promisesThatWereEnoughAreCountedAgainForOtherVotersAndAfterALoss"),
                mutant(
                        "election-without-a-quorum",
                        "A leader has the promises of a quorum.",
                        "Quorums",
                        "return count(peers) >= election;",
                        "return count(peers) >= election - 1;"),
                mutant(
                        "promise-of-a-lost-storage-kept",
                        "The promises and votes of a peer do not count after it has lost its storage.",
                        "Proposer",
                        "} else if (phase.ballot() != Ballot.ZERO) { prepareAgain(); } proceed();",
                        "} proceed();",
                        "PaxosRareScenarioTest#aLeaderAsksForPromisesAgainWhenAPeerHasLostItsStorage"));
    }

    private static List<Mutant> takeOvers() {
        return List.of(
                mutant(
                        "evidence-ignored",
                        "A new leader proposes the value with the highest ballot among the votes.",
                        "Leading",
                        "if (evidence == null) {",
                        "if (evidence == null || slot > 0) {"),
                mutant(
                        "lowest-ballot-adopted",
                        "If a slot has several values, the one with the highest ballot is proposed.",
                        "Promises",
                        "one.epoch() >= other.epoch() ? one : other",
                        "one.epoch() <= other.epoch() ? one : other"),
                mutant(
                        "own-votes-are-no-evidence",
                        "A new leader's own votes are evidence like those of others.",
                        "Preparing",
                        "state().records().entries(promises.first(), Long.MAX_VALUE, Long.MAX_VALUE),",
                        "java.util.List.of(),"),
                mutant(
                        "leads-before-it-knows-what-is-chosen",
                        "A candidate learns all chosen values that its voters know before it leads.",
                        "Preparing",
                        "&& state().chosen() >= promises.chosen()",
                        ""),
                mutant(
                        "commands-before-the-take-over",
                        "A new leader settles the slots of earlier leaders before it proposes commands.",
                        "Leading",
                        "return nextSlot > takeOverTo && successor().isEmpty()",
                        "return successor().isEmpty()",
                        "PaxosRareScenarioTest#commandsAreRefusedUntilEarlierProposalsAreRecovered"),
                mutant(
                        "next-slot-by-evidence-alone",
                        "The next slot is above all chosen slots, even if the promises contain no votes.",
                        "Leading",
                        "nextSlot = state.chosen() + 1; takeOverTo = Math.max(state.records().last(), promises.last());",
                        "nextSlot = promises.last() + 1; takeOverTo = promises.last();"),
                mutant(
                        "late-promise-raises-no-floor",
                        "A leader does not propose in slots that a late promise reports as chosen.",
                        "Leading",
                        "nextSlot = Math.max(nextSlot, promises.chosen() + 1);",
                        "",
                        "PhaseOneScenarioTest#p16_aLatePromiseRaisesTheFirstSlotOfALeader"),
                mutant(
                        "beyond-alpha",
                        "A leader proposes at most alpha slots beyond the chosen ones.",
                        "Leading",
                        "return slot <= state().chosen() + state().options().slotsMax();",
                        "return slot <= state().chosen() + state().options().slotsMax() + 1;",
                        "PhaseTwoScenarioTest#aLeaderProposesAtMostAlphaSlotsBeyondTheChosenOnes"));
    }

    private static List<Mutant> votes() {
        return List.of(
                mutant("vote-is-no-promise", "A vote is also a promise.", "PaxosEngine", """
                        if (message.ballot() > state.promised()) {
                            stepDownOnHigherPromise(() -> state.promise(message.ballot()));
                        }
                        proposer.onLeaderContact(from);
                        switch (message) {
                        case Message.Accept accept -> {
                            acceptor.onAccept(from, accept);
                        """, """
                        proposer.onLeaderContact(from);
                        switch (message) {
                        case Message.Accept accept -> {
                            for (io.consenso.spi.Entry entry : accept.entries()) {
                                long slot = entry.index();
                                if (!learner.knows(slot) && state.records().ballotAt(slot) <= entry.epoch()) {
                                    if (state.records().ballotAt(slot) < entry.epoch()) {
                                        state.records().put(entry);
                                    }
                                    state.sendAfterPersist(from, new Message.Accepted(
                                            accept.ballot(), state.chosen(), List.of(new Message.Slots(slot, slot))));
                                }
                            }
                        """),
                mutant(
                        "vote-not-kept",
                        "A replica that has reported a vote has stored the value.",
                        "Acceptor",
                        "if (state.records().ballotAt(slot) != entry.epoch()) {",
                        "if (state.records().ballotAt(slot) == io.consenso.paxos.internal.wire.Ballot.ZERO) {"),
                mutant(
                        "votes-of-two-ballots-merged",
                        "A reply contains only votes for its own ballot.",
                        "Acceptor",
                        "voted.clear(); votedBallot",
                        "votedBallot",
                        "PhaseTwoScenarioTest#p25_aVoteIsSentToItsProposerAndNotToTheCurrentLeader"),
                mutant(
                        "vote-below-the-floor",
                        "Slots in a snapshot are not written again.",
                        "Acceptor",
                        "learner.knows(slot) || slot >",
                        "slot >",
                        "LearnerScenarioTest#p13_recordsThatASnapshotCoversAreNotWrittenAgain"),
                mutant(
                        "votes-counted-twice",
                        "A vote counts once, however often it arrives.",
                        "OpenProposals",
                        "if (!votes.contains(voter)) { votes.add(voter); }",
                        "votes.add(voter);"),
                mutant(
                        "votes-of-another-ballot-counted",
                        "A vote counts only for its own ballot.",
                        "Leading",
                        "if (accepted.ballot() != ballot()) { return; }",
                        "",
                        "PhaseTwoScenarioTest#p03_votesOfDifferentBallotsAreCountedSeparately"),
                mutant(
                        "votes-of-observers-counted",
                        "Only the votes of voters count.",
                        "Quorums",
                        "if (voters.contains(peer)) { count++; }",
                        "count++;",
                        "PhaseTwoScenarioTest#p04_aVoteOfAnObserverIsNotCounted"),
                mutant(
                        "choice-without-a-quorum",
                        "A value is chosen when a quorum has voted for it.",
                        "Quorums",
                        "return count(peers) >= write;",
                        "return count(peers) >= write - 1;"),
                mutant(
                        "proposal-changes-when-repeated",
                        "Each slot has only one value per ballot.",
                        "Retransmission",
                        "entries.add(state.isWitness(voter) ? entry.forWitness() : entry); } if (!entries.isEmpty()) {",
                        """
                        entries.add(new Entry(entry.index(), entry.epoch(), Entry.Kind.NOOP, io.consenso.Bytes.EMPTY));
                        }
                        if (!entries.isEmpty()) {
                        """));
    }

    private static List<Mutant> choices() {
        return List.of(
                mutant(
                        "watermark-for-any-ballot",
                        "The watermark of a leader confirms only records with the leader's ballot.",
                        "Learner",
                        "state.records().ballotAt(slot) == watermarkBallot) || isAhead",
                        "state.records().ballotAt(slot) != Ballot.ZERO) || isAhead",
                        "LearnerScenarioTest#p05_aWatermarkDoesNotCoverARecordOfAnotherBallot"),
                mutant(
                        "watermark-covers-proposals",
                        "A watermark covers only chosen slots, not proposed ones.",
                        "Replication",
                        "new Message.Accept(ballot, watermark, message)",
                        "new Message.Accept(ballot, message.get(message.size() - 1).index(), message)"),
                mutant(
                        "same-without-comparing-ballots",
                        "The record of the requesting replica is confirmed only if the ballots are equal.",
                        "Learner",
                        "if (state.records().ballotAt(slot) == run.ballot()) { add(same",
                        "if (run.ballot() != Ballot.ZERO) { add(same",
                        "LearnerScenarioTest#p05_aValueIsNotSentWhenTheBallotsAreEqual"),
                mutant(
                        "same-whatever-it-holds-now",
                        "A confirmation applies only if the record still has the ballot that it had at the request.",
                        "Learner",
                        "if (state.records().ballotAt(slot) == run.ballot()) { ahead.add(slot); }",
                        "if (state.records().ballotAt(slot) != Ballot.ZERO) { ahead.add(slot); }",
                        "LearnerScenarioTest#p05_anAnswerThatARecordIsChosenIsValidForItsBallotOnly"),
                mutant(
                        "votes-sent-as-chosen",
                        "A replica sends only chosen values to a replica that is catching up, not its votes.",
                        "Learner",
                        "long last = Math.min(request.last(), state.chosen());",
                        "long last = Math.min(request.last(), state.records().last());",
                        "PaxosRareScenarioTest#aVoteIsNotReportedAsChosen"),
                mutant(
                        "learning-lowers-a-vote",
                        "A learned value never lowers the ballot of a record.",
                        "Learner",
                        """
                        if (voted < entry.epoch() || state.records().isFaulty(slot)) {
                            state.records().put(new Entry(slot, Math.max(voted, entry.epoch()), entry.kind(), entry.payload()));
                        """,
                        """
                        if (voted != entry.epoch()) {
                            state.records().put(entry);
                        """),
                mutant(
                        "learned-record-is-no-promise",
                        "A replica that stores a record has promised its ballot.",
                        "Learner",
                        "state.promise(Math.max(state.promised(), entry.epoch())); } else if",
                        "} else if",
                        "LearnerScenarioTest#p12_aLearnedRecordIsAPromiseToo"),
                mutant(
                        "hole-passed-over",
                        "The chosen index advances only over consecutive slots.",
                        "Learner",
                        "while (isChosen(slot + 1)) {",
                        "while (isChosen(slot + 1) || (isChosen(slot + 2) && state.records().ballotAt(slot + 1) != Ballot.ZERO)) {"));
    }

    private static List<Mutant> depositions() {
        return List.of(
                mutant(
                        "leads-on-after-promising-another",
                        "A leader that promises a higher ballot stops leading.",
                        "PaxosEngine",
                        "stepDownOnHigherPromise(() -> acceptor.onPrepare(from, prepare)); proposer.postponeElection();",
                        """
                        acceptor.onPrepare(from, prepare);
                        if (!(proposer.phase() instanceof Leading)) {
                            proposer.postponeElection();
                        }
                        """),
                mutant(
                        "leads-on-after-learning-that-it-lost",
                        "A leader that learns a value with a higher ballot sends nothing more under its own ballot.",
                        "PaxosEngine",
                        "stepDownOnHigherPromise(() -> learner.onLearnReply(from, m));",
                        "learner.onLearnReply(from, m);",
                        "LearnerScenarioTest#p15_aLeaderWhoseProposalLostStepsDownBeforeItSendsAnything"),
                mutant(
                        "leads-on-after-a-snapshot",
                        "A leader that installs a snapshot sends nothing more under its ballot.",
                        "PaxosEngine",
                        "proposer.beforeSnapshotInstall();",
                        "",
                        "PaxosRareScenarioTest#aLeaderStepsDownAfterASnapshotOfALowerBallot"),
                mutant(
                        "leader-check-left-out",
                        "A leader that does not hear from a quorum steps down.",
                        "Leading",
                        "return sinceLastTickNanos > timeout || !isQuorumAlive(timeout);",
                        "return false;",
                        "PartitionScenarioTest#p23_aLeaderThatReceivesNothingStepsDown"));
    }

    private static List<Mutant> durability() {
        return List.of(
                mutant(
                        "prepare-sent-before-durable",
                        "The proposer's own promise is on disk before `Prepare` is sent.",
                        "Preparing",
                        "state().sendPromised(voter, new Message.Prepare(promises.ballot(), from, predecessor));",
                        "state().send(voter, new Message.Prepare(promises.ballot(), from, predecessor));"),
                mutant(
                        "promise-sent-before-durable",
                        "A promise is on disk before it is sent.",
                        "Acceptor",
                        "state.sendAfterPersist( from, new Promise(",
                        "state.send( from, new Promise("),
                mutant(
                        "vote-sent-before-durable",
                        "A vote is on disk before it is sent.",
                        "Acceptor",
                        "state.sendAfterPersist(leader.orElseThrow(), new Accepted(",
                        "state.send(leader.orElseThrow(), new Accepted("),
                mutant(
                        "heartbeat-answered-before-durable",
                        "The promise is on disk before a heartbeat is answered.",
                        "Acceptor",
                        "state.sendPromised( from, new HeartbeatReply(",
                        "state.send( from, new HeartbeatReply(",
                        "PhaseOneScenarioTest#p30_aPromiseThatIsNeverReportedDurableIsNeverSent"),
                mutant(
                        "promise-durable-when-handed-over",
                        "A promise is durable when its write has ended, not when it starts.",
                        "PaxosState",
                        "return promiseBatch <= durableBatch;",
                        "return promiseBatch <= lastBatch;"),
                mutant(
                        "own-vote-counted-at-once",
                        "A leader's own vote counts only when it is on disk.",
                        "OpenProposals",
                        "new ArrayList<>(state.quorumsAt(entry.index()).write())",
                        "new ArrayList<>(List.of(state.self()))"),
                mutant(
                        "own-vote-counted-by-an-earlier-write",
                        "A leader's own vote counts only when the write that contains it has ended.",
                        "Leading",
                        "ownVotes.left(0) <= state().durableBatch()",
                        "ownVotes.left(0) <= state().lastBatch()"),
                mutant(
                        "promise-overtakes-an-earlier-write",
                        "A message that depends on an earlier write waits for it, even if no write belongs to the message.",
                        "PaxosState",
                        "} else if (durableBatch == lastBatch) {",
                        "} else {"),
                mutant(
                        "promise-stored-only-with-votes",
                        "A promise is stored even without a vote.",
                        "PaxosState",
                        "if (promiseChanged || isWatermarkDue || (records.isChanged() &&",
                        "if (records.isChanged() && (promiseChanged || isWatermarkDue ||"),
                mutant(
                        "promise-not-stored-with-votes",
                        "A promise is stored together with the votes.",
                        "PaxosState",
                        "if (promiseChanged ||",
                        "if ((promiseChanged && !records.isChanged()) ||"));
    }

    private static List<Mutant> restarts() {
        return List.of(
                mutant(
                        "promise-forgotten-at-restart",
                        "A replica remembers its promise after a restart.",
                        "Recovery",
                        ".map(HardState::decode)",
                        """
                        .map(HardState::decode)
                        .map(kept -> new HardState(Ballot.ZERO, kept.watermark(), kept.incarnation()))
                        """),
                mutant(
                        "record-is-no-promise-at-restart",
                        "After a restart, a replica has promised the ballots of all its records.",
                        "Recovery",
                        "state.promise(Math.max(state.promised(), highestBallot(log)));",
                        "",
                        "PaxosRareScenarioTest#aRecordCountsAsAPromiseAfterARestart"),
                mutant(
                        "watermark-ahead-of-what-is-chosen",
                        "The stored watermark covers only chosen slots.",
                        "PaxosState",
                        "Math.max(chosen, storedChosen)",
                        "Math.max(records.last(), storedChosen)"),
                mutant(
                        "watermark-lowered-by-damage",
                        "The stored watermark never decreases.",
                        "PaxosState",
                        "Math.max(chosen, storedChosen)",
                        "chosen",
                        "RecordsTest#aDamagedRecordDoesNotLowerTheStoredWatermark"),
                mutant(
                        "watermark-trusted-over-a-hole",
                        "The stored watermark counts only up to the first missing record.",
                        "Recovery",
                        "while (slot < watermark && records.ballotAt(slot + 1) != Ballot.ZERO) {",
                        "while (slot < watermark) {",
                        "LearnerScenarioTest#p28_aStoredWatermarkCoversRecordsUpToTheFirstGap"),
                mutant(
                        "votes-taken-for-chosen-at-restart",
                        "Records in the log are not known to be chosen after a restart.",
                        "Recovery",
                        "while (slot < watermark && records",
                        "while (records"),
                mutant(
                        "votes-kept-below-a-snapshot-at-restart",
                        "If a snapshot is ahead of the log at a restart, the records below its end are deleted, because they may not be the chosen ones.",
                        "Recovery",
                        "records.compactTo(boot.snapshot().get().position()); chosen",
                        """
                        if (records.last() < snapshotIndex) {
                            records.compactTo(boot.snapshot().get().position());
                        }
                        chosen
                        """,
                        "LearnerScenarioTest#p28_aSnapshotAheadOfTheLogAtStartReplacesWhatIsBelowItOnly"));
    }

    private static List<Mutant> snapshots() {
        return List.of(
                mutant(
                        "snapshot-wipes-votes-above-it",
                        "Records above a snapshot remain, because they are votes.",
                        "Records",
                        "new Log.Batch(hardState, OptionalLong.empty(),",
                        """
                        new Log.Batch(
                                hardState,
                                compactTo.map(position -> OptionalLong.of(position.index() + 1)).orElse(OptionalLong.empty()),
                        """),
                mutant(
                        "snapshot-lowers-the-promise",
                        "A snapshot with an earlier ballot does not lower the promise.",
                        "Learner",
                        "state.promise(Math.max(state.promised(), meta.epoch()));",
                        "state.promise(meta.epoch());"),
                mutant(
                        "snapshot-is-no-promise",
                        "A replica that installs a snapshot promises its ballot.",
                        "Learner",
                        "state.promise(Math.max(state.promised(), meta.epoch()));",
                        "",
                        "LearnerScenarioTest#p13_aSnapshotOfAHigherBallotIsAPromise"),
                mutant(
                        "earlier-snapshot-installed",
                        "A snapshot that ends below the chosen index is ignored.",
                        "Learner",
                        "if (meta.index() > state.chosen()) { state.records()",
                        "if (meta.index() != state.chosen()) { state.records()",
                        "LearnerScenarioTest#p13_anOutdatedSnapshotChangesNothing"),
                mutant(
                        "compaction-beyond-the-snapshot",
                        "The log is compacted only up to the end of the snapshot.",
                        "Learner",
                        "long index = Math.min(compactTo, meta.index());",
                        "long index = compactTo == 0 ? 0 : state.chosen();",
                        "LearnerScenarioTest#p27_theLogIsCompactedAsFarAsAllowedAndNeverBeyondTheSnapshot"));
    }

    private static List<Mutant> reads() {
        return List.of(
                mutant(
                        "read-without-a-round",
                        "A leader answers a read after a quorum has confirmed that it still leads.",
                        "LeaderReads",
                        "rounds.confirm(reached(this::answeredRound));",
                        "rounds.confirm(rounds.newest());"),
                mutant(
                        "read-confirmed-by-an-earlier-proposal",
                        "A vote confirms a read only if the proposal was made after the read.",
                        "Leading",
                        "reads.open(nextSlot);",
                        "reads.open(nextSlot - 1);",
                        "ReadScenarioTest#onlyAProposalFromAfterAReadConfirmsIt"),
                mutant(
                        "lease-extended-by-a-vote",
                        "Only the answer to a heartbeat extends the lease.",
                        "LeaderReads",
                        "return Math.max(peer.round, rounds.answeredBy(peer.votedTo));",
                        "return peer.round = Math.max(peer.round, rounds.answeredBy(peer.votedTo));",
                        "LeaseScenarioTest#aVoteConfirmsAReadButGivesNoLease"),
                mutant(
                        "read-confirmed-by-too-few",
                        "A read needs so many confirmations that no other replica can be elected without one of these voters.",
                        "Quorums",
                        "return ascending(value)[election - 1];",
                        "return ascending(value)[Math.min(election, voters.size() - 1)];"),
                mutant(
                        "read-confirmed-under-another-ballot",
                        "A heartbeat reply counts only for its own ballot.",
                        "Leading",
                        "if (reply.ballot() != ballot()) { return; }",
                        "",
                        "ReadScenarioTest#p21_answersUnderAnEarlierBallotConfirmNoRead"),
                mutant(
                        "read-before-the-take-over",
                        "A new leader serves no read before the slots of earlier leaders are chosen.",
                        "Leading",
                        "reads.beforePoll(); if (hasAuthority()) {",
                        "reads.beforePoll(); {"),
                mutant(
                        "follower-reads-by-itself",
                        "A follower asks the leader for the index of a read.",
                        "Following",
                        "reads.add(readId);",
                        "state().outbox().grant(readId, state().chosen());"),
                mutant(
                        "read-answered-from-before-a-restart",
                        "A reply to a request from before a restart does not answer a newer request.",
                        "Following",
                        "new ForwardedReads(state.outbox(), state.nextRandom())",
                        "new ForwardedReads(state.outbox(), 0)",
                        "PaxosRareScenarioTest#anAnswerFromBeforeARestartOfAFollowerGrantsNoRead"),
                mutant(
                        "quorum-read-without-waiting",
                        "A quorum read waits until the highest reported slot is chosen.",
                        "QuorumReads",
                        """
                        if (isAnswered(round) && state.chosen() >= round.index) {
                            round.readIds.forEach(readId -> state.outbox().grant(readId, round.index));
                        """,
                        """
                        if (isAnswered(round)) {
                            round.readIds.forEach(readId -> state.outbox().grant(readId, state.chosen()));
                        """),
                mutant(
                        "quorum-read-of-too-few",
                        "A quorum read needs so many replies that no value can be chosen without one of these voters.",
                        "Quorums",
                        "return count(peers) > voters.size() - write;",
                        "return count(peers) >= voters.size() - write;"),
                mutant(
                        "quorum-read-overlooks-votes",
                        "A quorum read includes slots with votes, not only chosen ones.",
                        "QuorumReads",
                        "Math.max(reply.chosen(), reply.last())",
                        "reply.chosen()"),
                mutant(
                        "quorum-read-overlooks-its-own-votes",
                        "A quorum read includes the votes of its own replica.",
                        "QuorumReads",
                        "answered(round, state.self(), state.records().last());",
                        "answered(round, state.self(), state.chosen());",
                        "ReadScenarioTest#p20_aQuorumReadCountsItsOwnVoteAsSeen"),
                mutant(
                        "probe-answered-before-durable",
                        "A vote is on disk before it is reported to a quorum read.",
                        "QuorumReads",
                        "state.sendAfterPersist( from, new ReadProbeReply(",
                        "state.send( from, new ReadProbeReply("),
                mutant(
                        "quorum-read-answered-from-before-a-restart",
                        "A reply to a quorum read from before a restart does not answer a newer read.",
                        "QuorumReads",
                        "nextProbe = state.nextRandom() >>> 2;",
                        "nextProbe = 0;",
                        "PaxosRareScenarioTest#anAnswerFromBeforeARestartGrantsNoQuorumRead"));
    }

    private static List<Mutant> transfers() {
        return List.of(mutant(
                "successor-without-the-whole-log",
                "A successor has all proposals of the leader.",
                "Proposer",
                "if (state.mayLead() && state.chosen() >= request.watermark() && state.records().last() == request.last()) {",
                "if (state.mayLead()) {",
                "PaxosEngineContractTest#aLateRequestToTheSuccessorIsIgnored"));
    }

    private static List<Mutant> slowAnswers() {
        return List.of(
                mutant(
                        "slow-proposal-is-repeated",
                        "A timer alone never resends entries.",
                        "Retransmission",
                        "&& state.probes().isAnswered(voter, peer.probe)",
                        "",
                        "SlowAnswersTest#aProposalIsRepeatedOnlyAfterALaterProbeIsAnswered"),
                mutant(
                        "slow-promise-is-repeated",
                        "A timer alone never resends entries.",
                        "SentAnswers",
                        "probes.isAnswered(from, answer.probe())",
                        "true",
                        "SlowAnswersTest#aLongPromiseIsRepeatedOnlyIfItIsLost"),
                mutant(
                        "slow-poll-reply-is-ignored",
                        "An election counts late answers.",
                        "PreVoting",
                        "if (reply.granted())",
                        "if (reply.granted() && reply.attempt() == attempt)",
                        "SlowAnswersTest#anAnswerToAnEarlierPollCounts"),
                mutant(
                        "slow-promise-revives-an-overtaken-ballot",
                        "A replica leads only under the ballot that it has promised.",
                        "PreVoting",
                        "&& expired.ballot() == state().promised()",
                        "",
                        "SlowAnswersTest#aLatePromiseDoesNotCountAfterAHigherBallot"));
    }
}

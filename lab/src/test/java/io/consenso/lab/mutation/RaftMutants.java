// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;
import java.util.stream.Stream;

/**
 * Bugs that break the safety rules of Raft, at least one for each rule.
 *
 * <p>These changes do no harm, so they are not planted:
 *
 * <ul>
 *   <li>Answers to pre-votes count as votes, or the other way round: their terms differ.
 *   <li>A learner grants a vote: it may be a voter without knowing it, and a candidate counts only voters.
 *   <li>A replica votes in a term that has a leader: a majority has already voted for that leader.
 *   <li>Election timeouts are not random: a refused candidate waits for a random time, which ends split votes.
 *   <li>{@code match} decreases, or {@code next} is below it: this only causes more messages.
 * </ul>
 */
final class RaftMutants {
    private RaftMutants() {}

    static List<Mutant> all() {
        return Stream.of(
                        votes(),
                        terms(),
                        commits(),
                        appends(),
                        durability(),
                        reads(),
                        snapshots(),
                        transfers(),
                        slowAnswers(),
                        MembershipMutants.raft(),
                        RepairMutants.raft(),
                        LeaseMutants.ofRaft(),
                        LeaseMutants.of("raft/Leader", "r35_s46_aLeaseLastsFromTheTimeWhenTheEntryWasSent"))
                .flatMap(List::stream)
                .toList();
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, module(type) + type + ".java", original, replacement);
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return mutant(name, rule, type, original, replacement).foundBy(scenario);
    }

    private static String module(String type) {
        return type.equals("ReadRounds") ? "consensus-api/" : "consensus-raft/";
    }

    private static List<Mutant> votes() {
        return List.of(
                mutant(
                        "two-votes-in-a-term",
                        "A replica votes once in a term (3.4).",
                        "Voter",
                        "if (!(isFree || isRepeated) || !isUpToDate(request.last())) {",
                        "if (!isUpToDate(request.last())) {"),
                mutant(
                        "vote-not-recorded",
                        "A replica remembers its vote until the term ends (3.4).",
                        "Voter",
                        "if (isFree) { state.setHardState(state.term(), Optional.of(from)); }",
                        ""),
                mutant(
                        "own-vote-forgotten-after-a-lost-election",
                        "The vote of a candidate for itself remains valid after it gives up.",
                        "Voter",
                        "boolean isRepeated = state.vote().equals(Optional.of(from));",
                        """
                        boolean isRepeated = state.vote().equals(Optional.of(from))
                                || (role instanceof Candidate candidate
                                        && candidate.isPreVote()
                                        && state.vote().equals(Optional.of(state.self())));
                        """),
                mutant(
                        "vote-for-a-shorter-log",
                        "The log of an elected leader is at least as up to date as the logs of a majority (3.6.1).",
                        "Voter",
                        "theirs.epoch() == ours.epoch() && theirs.index() >= ours.index()",
                        "theirs.epoch() == ours.epoch() && theirs.index() + 1 >= ours.index()"),
                mutant(
                        "vote-by-length-alone",
                        "The log whose last entry has the later term is more up to date (3.6.1).",
                        "Voter",
                        "theirs.epoch() > ours.epoch() || (theirs.epoch() == ours.epoch() && theirs.index() >= ours.index())",
                        "theirs.index() >= ours.index()"),
                mutant(
                        "vote-by-term-alone",
                        "If the last terms are equal, the longer log is more up to date (3.6.1).",
                        "Voter",
                        "theirs.epoch() > ours.epoch() || (theirs.epoch() == ours.epoch() && theirs.index() >= ours.index())",
                        "theirs.epoch() >= ours.epoch()"),
                mutant(
                        "refusals-counted-as-votes",
                        "Only a granted vote counts (3.4).",
                        "Candidate",
                        "count(!isPreVote && reply.granted(), from);",
                        "count(!isPreVote, from);"),
                mutant(
                        "election-without-majority",
                        "A leader has the votes of a majority (3.4).",
                        "Candidate",
                        "state().quorum().isMajority(granted::contains);",
                        "granted.size() >= state().membership().voters().size() / 2;"),
                mutant(
                        "half-is-a-majority",
                        "Any two majorities share a member, in groups of an even size, too.",
                        "Quorum",
                        "return 2 * voters.stream().filter(peers).count() > voters.size();",
                        "return 2 * voters.stream().filter(peers).count() >= voters.size();"),
                mutant(
                        "votes-of-an-earlier-term-counted",
                        "A vote counts only in its own term (3.4).",
                        "RaftEngine",
                        "if (message.term() < state.term()) {",
                        "if (message.term() < state.term() && !(message instanceof Message.VoteReply)) {"),
                mutant(
                        "check-quorum-left-out",
                        "A leader that does not hear from a majority steps down (6.2).",
                        "Leader",
                        "return sinceLastTickNanos > timeout || state().now() - heardAt >= timeout;",
                        "return false;",
                        "ScenarioTest#r08_aLeaderThatReceivesNothingStepsDown"));
    }

    private static List<Mutant> terms() {
        return List.of(
                mutant(
                        "leader-keeps-leading-in-a-later-term",
                        "A replica that sees a later term becomes a follower in it (3.3).",
                        "RaftEngine",
                        "state.setHardState(message.term(), Optional.empty()); become(new Follower(state));",
                        """
                        state.setHardState(message.term(), Optional.empty());
                        if (!(role instanceof Leader)) {
                            become(new Follower(state));
                        }
                        """),
                mutant(
                        "message-of-a-deposed-leader-accepted",
                        "Messages from a leader of an earlier term are ignored (3.3).",
                        "RaftEngine",
                        "if (message.term() < state.term()) {",
                        "if (message.term() < state.term() && !(message instanceof Message.FromLeader)) {"),
                mutant(
                        "acknowledgement-of-an-earlier-term-counted",
                        "An acknowledgement from an earlier term does not count, because the entry may have been truncated (3.3).",
                        "RaftEngine",
                        "if (message.term() < state.term()) {",
                        "if (message.term() < state.term() && !(message instanceof Message.AppendAccepted)) {",
                        "ScenarioTest#r16_answersOfAnEarlierTermAreIgnored"),
                mutant(
                        "heartbeat-answer-of-an-earlier-term-counted",
                        "Only replies of the same term confirm a read round (6.4).",
                        "RaftEngine",
                        "if (message.term() < state.term()) {",
                        "if (message.term() < state.term() && !(message instanceof Message.HeartbeatReply)) {",
                        "RareScenarioTest#anAnswerOfAnEarlierTermConfirmsNoRead"),
                mutant(
                        "vote-forgotten-at-restart",
                        "A replica remembers its vote after a restart (3.4).",
                        "Recovery",
                        "boot.hardState().map(HardState::decode)",
                        "boot.hardState().map(bytes -> new HardState(HardState.decode(bytes).term(), Optional.empty()))"),
                mutant(
                        "term-forgotten-at-restart",
                        "The term never decreases, not even after a restart (3.3).",
                        "Recovery",
                        "boot.hardState().map(HardState::decode).orElse(HardState.INITIAL); RaftLog log = new RaftLog(boot.log());",
                        """
                        HardState.INITIAL;
                        RaftLog log = new RaftLog(boot.log());
                        long snapshotTerm = boot.snapshot().map(SnapshotMeta::epoch).orElse(0L);
                        hardState = new HardState(Math.max(snapshotTerm, log.last().epoch()), Optional.empty());
                        """),
                mutant(
                        "term-shown-before-durable",
                        "The term in a message is on disk before the message is sent.",
                        "RaftState",
                        "if (isHardStateDurable()) { outbox.sendNow(to, message);",
                        "if (to != null) { outbox.sendNow(to, message);"));
    }

    private static List<Mutant> commits() {
        return List.of(
                mutant(
                        "earlier-term-committed-by-counting",
                        "Only entries of the leader's own term are committed by counting (3.6.2, figure 3.7).",
                        "Leader",
                        "reached > state().commitIndex() && state().log().termAt(reached) == state().term()",
                        "reached > state().commitIndex()"),
                mutant(
                        "commit-without-majority",
                        "An entry is committed when a majority has stored it (3.5).",
                        "Replication",
                        "values[(values.length - 1) / 2]",
                        "values[Math.min(values.length - 1, (values.length + 1) / 2)]"),
                mutant(
                        "commit-alone",
                        "The leader's own copy counts as one copy (3.5).",
                        "Leader",
                        "replication.majorityReached(PeerProgress::match, state().log().durableIndex())",
                        "state().log().durableIndex()"),
                mutant(
                        "leader-counts-its-copy-before-durable",
                        "A leader's own copy counts when it is on disk (10.2.1).",
                        "Leader",
                        "replication.majorityReached(PeerProgress::match, state().log().durableIndex())",
                        "replication.majorityReached(PeerProgress::match, state().log().lastIndex())"),
                mutant(
                        "commit-index-above-the-match-sent",
                        "A leader sends a peer only a commit index up to which the logs are known to match.",
                        "Replication",
                        "return Math.min(state.commitIndex(), peer.match());",
                        "return state.commitIndex();"),
                mutant(
                        "commit-beyond-the-append",
                        "A follower commits no further than the last entry of the append message (3.5).",
                        "Follower",
                        "Math.min(append.commit(), append.lastIndex())",
                        "Math.min(append.commit(), state().log().lastIndex())",
                        "ReplicationTest#theCommitIndexStopsAtTheEndOfTheMessage"),
                mutant(
                        "commit-index-goes-back",
                        "The commit index never decreases.",
                        "RaftState",
                        "if (index > commitIndex) {",
                        "if (index != commitIndex) {"),
                mutant(
                        "commit-index-guessed-at-restart",
                        "Entries in the log are not known to be committed after a restart.",
                        "RaftState",
                        "commitIndex = snapshot.map(SnapshotMeta::index).orElse(0L);",
                        "commitIndex = log.lastIndex();"),
                mutant(
                        "refused-proposal-ordered",
                        "A proposal that was refused is never committed.",
                        "Leader",
                        "state().outbox().refuse(proposal); } else {",
                        "state().outbox().refuse(proposal); } {"));
    }

    private static List<Mutant> appends() {
        return List.of(
                mutant(
                        "append-after-any-term",
                        "A follower accepts an append only if its previous entry has the same index and term as the leader's (3.5).",
                        "Follower",
                        "previous.index() > state().commitIndex() && !state().log().contains(previous)",
                        "previous.index() > state().log().lastIndex()"),
                mutant(
                        "append-check-off-by-one",
                        "A follower also checks the previous entry if it is the first uncommitted one (3.5).",
                        "Follower",
                        "previous.index() > state().commitIndex() && !state().log().contains(previous)",
                        "previous.index() > state().commitIndex() + 1 && !state().log().contains(previous)"),
                mutant(
                        "append-truncates-what-it-finds",
                        "An append with entries that are already present does not truncate the entries after them (3.5).",
                        "Follower",
                        "if (log.contains(entry.index(), entry.epoch())) { return; }",
                        ""),
                mutant(
                        "conflict-not-truncated",
                        "A follower deletes an entry that conflicts with the leader's, and all entries after it (3.5).",
                        "Follower",
                        "if (entry.index() <= log.lastIndex()) { state().truncateFrom(entry.index()); }",
                        "if (entry.index() <= log.lastIndex()) { return; }"),
                mutant(
                        "acknowledges-its-whole-log",
                        "A follower acknowledges only entries that the leader has sent.",
                        "Follower",
                        "Math.max(acceptedTo, Math.max(append.lastIndex(), state().commitIndex()))",
                        "state().log().lastIndex()",
                        "ScenarioTest#r18_anAppendWhosePrefixIsPresentDoesNotTruncateWhatFollows"),
                mutant(
                        "heartbeat-moves-match",
                        "A heartbeat reply does not change the match index.",
                        "Replication",
                        "peer.answered(round);",
                        "peer.answered(round); peer.accepted(peer.next() - 1, state.log().floor().index() + 1, state.now());"),
                mutant(
                        "previous-term-lost-on-the-wire",
                        "A decoded message equals the encoded one.",
                        "FrequentFrames",
                        "LogPosition previous = append.previous();",
                        "LogPosition previous = new LogPosition(append.previous().index(), 0);"));
    }

    private static List<Mutant> durability() {
        return List.of(
                mutant(
                        "vote-sent-before-durable",
                        "A vote is on disk before the reply is sent (3.8).",
                        "Voter",
                        "state.sendAfterPersist(from, new Message.VoteReply(state.term(), true));",
                        "state.outbox().sendNow(from, new Message.VoteReply(state.term(), true));"),
                mutant(
                        "own-vote-counted-before-durable",
                        "A candidate's vote for itself counts when it is on disk (10.2.1).",
                        "Candidate",
                        "Candidate candidate = new Candidate(state, false, electionsLost, state.delays().timeoutNanos());",
                        """
                        Candidate candidate = new Candidate(state, false, electionsLost, state.delays().timeoutNanos());
                        candidate.granted.add(state.self());
                        """,
                        "RareScenarioTest#aCandidatesOwnVoteCountsOnlyWhenItIsDurable"),
                mutant(
                        "votes-asked-for-before-durable",
                        "A new term is on disk before votes are requested (3.8).",
                        "Candidate",
                        "state.sendAfterPersist(voter, request.apply(state.term(), state.log().last()));",
                        "state.outbox().sendNow(voter, request.apply(state.term(), state.log().last()));"),
                mutant(
                        "append-acknowledged-before-durable",
                        "An acknowledged entry is on disk (3.8).",
                        "Follower",
                        "state().sendAfterPersist(leader.get(), new Message.AppendAccepted(state().term(), acceptedTo));",
                        "state().send(leader.get(), new Message.AppendAccepted(state().term(), acceptedTo));"),
                mutant(
                        "promise-overtakes-an-earlier-write",
                        "A reply without a write of its own waits for all earlier writes.",
                        "RaftState",
                        "} else if (durableBatch == lastBatch) {",
                        "} else {"),
                mutant(
                        "late-report-acknowledges-new-entries",
                        "The end of an old write does not make entries durable that have replaced the written ones.",
                        "RaftLog",
                        "capWritesAt(lastIndex);",
                        "",
                        "ReplicationTest#aLateWriteOfAnOverwrittenSuffixAcknowledgesNothing"),
                mutant(
                        "truncated-entries-still-durable",
                        "Truncated entries do not count as durable.",
                        "RaftLog",
                        "durableIndex = Math.min(durableIndex, lastIndex); capWritesAt",
                        "capWritesAt"));
    }

    private static List<Mutant> reads() {
        return List.of(
                mutant(
                        "reads-before-the-no-op",
                        "A leader serves no read before an entry of its own term is committed (6.4).",
                        "Leader",
                        "state().commitIndex() >= noopIndex && reads.open(",
                        "reads.open("),
                mutant(
                        "no-op-left-out",
                        "A leader starts its term with a no-op (6.4, 3.6.2).",
                        "Leader",
                        """
                        noopIndex = state.log().lastIndex() + 1;
                        state.append(new Entry(noopIndex, state.term(), Entry.Kind.NOOP, Bytes.EMPTY));
                        """,
                        "noopIndex = 0;"),
                mutant(
                        "read-without-a-round",
                        "A leader answers a read after a majority has confirmed that it still leads (6.4).",
                        "Leader",
                        "reads.confirm(replication.majorityReached(this::answeredRound, reads.newest()));",
                        "reads.confirm(reads.newest());"),
                mutant(
                        "read-confirmed-by-an-earlier-entry",
                        "An acknowledgement confirms a read only if the entry was appended after the read.",
                        "Leader",
                        "reads.open(state().log().lastIndex() + 1)",
                        "reads.open(state().log().lastIndex())",
                        "ReadTest#onlyAnEntryFromAfterAReadConfirmsIt"),
                mutant(
                        "read-confirmed-by-an-earlier-round",
                        "A read is confirmed only by a round that started after it (6.4).",
                        "ReadRounds",
                        "open.element().number() <= round",
                        "open.element().number() <= round + 1"),
                mutant(
                        "follower-reads-by-itself",
                        "A follower asks the leader for the index of a read (6.4).",
                        "Follower",
                        "reads.add(readId);",
                        "state().outbox().grant(readId, state().commitIndex());"),
                mutant(
                        "read-answered-from-before-a-restart",
                        "A reply to a request from before a restart does not answer a newer request.",
                        "Follower",
                        "new ForwardedReads(state.outbox(), state.nextRandom())",
                        "new ForwardedReads(state.outbox(), 0)",
                        "ReadScenarioTest#r30_anAnswerFromBeforeARestartGrantsNoRead"),
                mutant(
                        "stop-notice-ends-the-lease",
                        "A leader that was elected early, after a notice, waits for the lease of the last one.",
                        "LeaseGuard",
                        "state.now() >= endsAt ? Long.MAX_VALUE",
                        "state.now() >= endsAt - durationNanos / 4 ? Long.MAX_VALUE",
                        "ReplicaStopNoticeTest#aWrongNoticeShortensNoLease"));
    }

    private static List<Mutant> snapshots() {
        return List.of(
                mutant(
                        "snapshot-term-forgotten",
                        "If the log is empty, the last term of the snapshot counts in an election (5).",
                        "RaftLog",
                        "lastTerm = position.epoch();",
                        "lastTerm = 0;"),
                mutant(
                        "snapshot-keeps-a-conflicting-suffix",
                        "If the log conflicts with the last entry of a snapshot, the whole log is deleted (5, figure 5.3).",
                        "Snapshots",
                        "if (log.contains(meta.position())) { log.compactTo(meta.position());",
                        """
                        if (meta.index() <= log.lastIndex()) {
                            log.compactTo(new LogPosition(meta.index(), log.termAt(meta.index())));
                        """,
                        "SnapshotScenarioTest#r19_aNewerSnapshotReplacesAConflictingSuffix"),
                mutant(
                        "snapshot-drops-a-matching-suffix",
                        "If the log contains the last entry of a snapshot, the entries after it remain, because they may have been acknowledged (5, figure 5.3).",
                        "Snapshots",
                        "if (log.contains(meta.position())) { log.compactTo(meta.position()); }",
                        """
                        if (log.contains(meta.position())) {
                            log.resetTo(meta.position());
                        }
                        """,
                        "SnapshotScenarioTest#r19_aSnapshotWhoseLastEntryIsInTheLogKeepsTheSuffix"),
                mutant(
                        "earlier-snapshot-installed",
                        "A snapshot that ends before the start of the log is ignored.",
                        "Snapshots",
                        "if (meta.index() > log.floor().index()) {",
                        "if (meta.index() != log.floor().index()) {",
                        "RareScenarioTest#anInstalledSnapshotBelowTheFloorOfTheLogChangesNothing"),
                mutant(
                        "snapshot-acknowledged-when-offered",
                        "A snapshot is acknowledged only after it is installed.",
                        "Snapshots",
                        "} else if (!isLateOffer(leader, meta)) {",
                        """
                        } else if (!isLateOffer(leader, meta)) {
                            state.sendAfterPersist(leader, new Message.SnapshotInstalled(state.term(), meta.index()));
                        """),
                mutant(
                        "snapshot-report-before-durable",
                        "A replica acknowledges a snapshot only when its log is on disk.",
                        "Snapshots",
                        "state.sendAfterPersist(leader, new Message.SnapshotInstalled(state.term(), state.commitIndex()));",
                        "state.send(leader, new Message.SnapshotInstalled(state.term(), state.commitIndex()));",
                        "SnapshotScenarioTest#r19_aNewerSnapshotReplacesAConflictingSuffix"),
                mutant(
                        "compaction-beyond-the-snapshot",
                        "The log is compacted only up to the end of the snapshot (5).",
                        "Snapshots",
                        "long index = Math.min(compactTo, meta.index());",
                        "long index = compactTo == 0 ? 0 : state.commitIndex();"),
                mutant(
                        "log-not-reset-to-a-newer-snapshot-at-boot",
                        "If a crash happens after a snapshot is stored and before the log is changed, the restart changes the log (5).",
                        "Recovery",
                        "if (!log.contains(snapshot.position())) {",
                        "if (snapshot.index() > log.lastIndex()) {",
                        "SnapshotScenarioTest#r19_atBootASnapshotThatConflictsWithTheLogReplacesIt"));
    }

    private static List<Mutant> transfers() {
        return List.of(mutant(
                "successor-without-the-whole-log",
                "A successor has the whole log of the leader (3.10).",
                "RaftEngine",
                "&& state.log().last().equals(request.last())) {",
                ") {",
                "RaftEngineContractTest#aLateRequestToTheSuccessorIsIgnored"));
    }

    private static List<Mutant> slowAnswers() {
        return List.of(
                mutant(
                        "slow-probe-is-repeated",
                        "A timer alone never resends entries.",
                        "PeerProgress",
                        "isProbeChecked = isProbeSent;",
                        "isProbeSent = false;",
                        "SlowAnswersTest#aProbeIsRepeatedOnlyAfterALaterAppendIsAnswered"),
                mutant(
                        "slow-vote-is-ignored",
                        "An election counts late answers.",
                        "Candidate",
                        "expired.onVoteReply(from, reply);",
                        "",
                        "SlowAnswersTest#aVoteCountsAfterTheTimeoutOfItsElection"),
                mutant(
                        "slow-pre-votes-never-back-off",
                        "Elections back off while answers are late.",
                        "Candidate",
                        "<< state.delays().beginAttempt()",
                        "",
                        "SlowAnswersTest#preVotesBackOffWhileAnswersAreLateButNotInSilence"));
    }
}

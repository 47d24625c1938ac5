// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs of both engines that lose or change entries during the repair of damaged data. */
final class RepairMutants {
    private RepairMutants() {}

    /** Returns the bugs in Raft, and in the rules that all engines share. */
    static List<Mutant> raft() {
        return List.of(
                mutant(
                        "repair-drops-acknowledged-entries",
                        "A repair keeps the entries that follow its snapshot.",
                        "raft/Recovery",
                        "index < log.lastIndex() && !log.epochAt(index).equals(OptionalLong.of(snapshot.epoch()))",
                        "index < log.lastIndex()",
                        "ReplicaRepairTest#intactEntriesAfterTheSnapshotStay"),
                mutant(
                        "repair-keeps-conflicting-entries",
                        "A repair removes the entries that do not follow its snapshot.",
                        "raft/Recovery",
                        "conflicts ? OptionalLong.of(index + 1) : OptionalLong.empty()",
                        "OptionalLong.empty()",
                        "ReplicaRepairTest#entriesThatDoNotFollowTheSnapshotAreNeverApplied"),
                mutant(
                        "other-entry-committed-for-a-peer",
                        "A peer's commit counts only for the same entry.",
                        "raft/RaftEngine",
                        "!state.log().contains(position)",
                        "position.index() > state.log().lastIndex()",
                        "ReplicaRepairTest#aMemberDoesNotCommitItsOwnEntryAtAnIndexThatADamagedPeerKnowsToBeCommitted"),
                mutant(
                        "lost-entry-replaced-by-any",
                        "A peer's entry replaces an inner one only if the next entries agree.",
                        "raft/EntryReplacement",
                        "lost.agreesAt(report, index + 1)",
                        "index < lost.log().lastIndex()",
                        "LostEntryTest#raftCopiesAnInnerEntryOnlyIfTheNextOnesAgree"),
                mutant(
                        "lost-entry-replaced-by-older-term",
                        "Only a log of the newest term replaces the last entry.",
                        "raft/EntryReplacement",
                        " && lastTerm(report) >= term",
                        "",
                        "RepairWithoutLeaderTest#noEarlierEntryReplacesTheLastOne"),
                mutant(
                        "copy-follows-another-log",
                        "A copied entry follows the same log as in the peer.",
                        "raft/EntryReplacement",
                        " && sharedIndex(report) >= 0",
                        "",
                        "LostEntryTest#raftFollowsNoLogThatDiffersBeforeTheDamage"),
                mutant(
                        "entry-given-up-for-other-members",
                        "The voters that give up an entry are those from before the damage.",
                        "raft/EntryReplacement",
                        "members.index() <= sharedIndex(report) && ",
                        "",
                        "LostEntryTest#raftGivesUpNoEntryForMembersThatTheDamagedLogMayLack"),
                mutant(
                        "entry-given-up-by-its-quorum",
                        "An entry is given up only if no majority commits without the reporting voters.",
                        "raft/EntryReplacement",
                        "return isInEveryCommit",
                        "return true",
                        "LostEntryTest#anEntryStaysIfItsReplicaCanCommitAlone"),
                mutant(
                        "entry-given-up-before-an-election",
                        "An entry is not given up if the others can elect a leader.",
                        "raft/EntryReplacement",
                        "&& isNeeded",
                        "",
                        "LostEntryTest#anEntryStaysIfTheOthersCanElectALeader"),
                mutant(
                        "older-log-replaces-an-entry",
                        "A damaged replica follows the most up-to-date log of the others.",
                        "raft/EntryReplacement",
                        " && byLog.compare(other, candidate) <= 0",
                        "",
                        "LostEntryTest#theNewestEntryOfTheOtherVotersIsCopied"),
                mutant(
                        "entry-given-up-without-all-voters",
                        "An entry is given up only when all voters with data have reported.",
                        "api/LostEntry",
                        "found.size() == voters.size()",
                        "true",
                        "LostEntryTest#anEntryStaysUntilEveryVoterHasReported"),
                mutant(
                        "other-storage-gives-up-an-entry",
                        "Only the report of a voter's own storage counts.",
                        "api/LostEntry",
                        " && isOfMember(report, members)",
                        "",
                        "LostEntryTest#theReportOfAnotherStorageGivesUpNoEntry"));
    }

    static List<Mutant> paxos() {
        return List.of(
                mutant(
                        "repair-drops-votes",
                        "A repair keeps the votes above its snapshot.",
                        "paxos/Recovery",
                        "OptionalLong.empty(), List.of(), Optional.of(snapshot)",
                        "OptionalLong.of(snapshot.index() + 1), List.of(), Optional.of(snapshot)",
                        "ReplicaRepairTest#laterVotesStayInMultiPaxos"),
                mutant(
                        "other-vote-chosen-for-a-peer",
                        "A peer's chosen slot counts only for a record of the same ballot.",
                        "paxos/PaxosEngine",
                        "state.records().ballotAt(position.index()) == position.epoch()",
                        "position.index() <= state.records().last()",
                        "ReplicaRepairTest#noOtherVoteIsChosenInMultiPaxos"),
                mutant(
                        "lost-vote-replaced-by-lower-one",
                        "One peer's vote replaces a lost one only if its ballot is not lower.",
                        "paxos/VoteReplacement",
                        "lost.epochAt(lost.index()).orElse(stored.promised())",
                        "0",
                        "RepairWithoutLeaderTest#noEarlierVoteReplacesALostOne"),
                mutant(
                        "lowest-vote-replaces-a-lost-one",
                        "The highest vote of the others replaces a lost one.",
                        "paxos/VoteReplacement",
                        ".max(Comparator.comparingLong(Entry::epoch))",
                        ".min(Comparator.comparingLong(Entry::epoch))",
                        "LostEntryTest#theNewestEntryOfTheOtherVotersIsCopied"),
                mutant(
                        "vote-given-up-by-its-quorum",
                        "A vote is given up only if the reporting voters meet every write quorum.",
                        "paxos/VoteReplacement",
                        "quorums.meetsEveryQ2(reporting)",
                        "true",
                        "LostEntryTest#anEntryStaysIfItsReplicaCanCommitAlone"),
                mutant(
                        "vote-given-up-before-an-election",
                        "A vote is not given up if the others can elect a leader.",
                        "paxos/VoteReplacement",
                        "!quorums.isQ1(others)",
                        "true",
                        "LostEntryTest#anEntryStaysIfTheOthersCanElectALeader"),
                mutant(
                        "vote-given-up-without-a-leaving-leader",
                        "A voter that leaves must report unless the new voters elect a leader only all together.",
                        "paxos/VoteReplacement",
                        " && isNeeded(configurations.at(lost.index()))",
                        "",
                        "LostEntryTest#paxosWaitsForAVoterThatLeavesIfTheNewOnesAreThree"));
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return new Mutant(name, rule, "consensus-" + type + ".java", original, replacement).foundBy(scenario);
    }
}

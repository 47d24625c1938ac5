// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs that break the safety rules of witnesses and of changes of the members, for each engine. */
final class MembershipMutants {
    private MembershipMutants() {}

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return new Mutant(name, rule, "consensus-" + type + ".java", original, replacement).foundBy(scenario);
    }

    /** Returns bugs in joint consensus, and in the steps that all engines share. */
    static List<Mutant> raft() {
        return List.of(
                mutant(
                        "witness-campaigns",
                        "A witness never leads.",
                        "raft/Memberships",
                        "return quorumOf(membership).isVoter() && !membership.isWitness(self);",
                        "return quorumOf(membership).isVoter();",
                        "WitnessScenarioTest#aWitnessNeverLeads"),
                mutant(
                        "witness-has-what-no-disk-has",
                        "A witness receives only what a voter with data has on disk.",
                        "raft/WitnessFeed",
                        "if (last > bySlowest) {",
                        "last = Math.min(everywhere, state.log().lastIndex()); if (false) {",
                        "WitnessScenarioTest#theWitnessHasNothingThatTheLeaderCanLose"),
                mutant(
                        "witness-becomes-a-voter-with-data",
                        "A witness that becomes another kind of member is removed first.",
                        "api/MembershipChange",
                        "if (known != null && known.isWitness() != requested.isWitness(peer)) {",
                        "if (known == null && requested.isWitness(peer) != requested.isWitness(peer)) {",
                        "WitnessScenarioTest#aWitnessDoesNotBecomeAnotherKindOfMember"),
                mutant(
                        "joint-election-by-one-majority",
                        "During a joint change, a leader has the votes of a majority of the old and of the new voters (4.3).",
                        "raft/Quorum",
                        "return voterSets.stream().allMatch(",
                        "return voterSets.stream().anyMatch(",
                        "MembershipScenarioTest#s16_aCandidateNeedsBothMajoritiesDuringAJointChange"),
                mutant(
                        "joint-commit-by-old-voters",
                        "During a joint change, a majority of the new voters stores each entry, too (4.3).",
                        "raft/Replication",
                        "for (List<PeerId> voters : state.quorum().voterSets()) {",
                        "for (List<PeerId> voters : state.quorum().voterSets().subList(0, 1)) {",
                        "MembershipScenarioTest#r10_aJointChangeNeedsBothMajorities"),
                mutant(
                        "members-used-when-committed",
                        "A replica uses the newest members in its log, committed or not (4.1).",
                        "raft/Memberships",
                        "Membership inLog = byIndex.lastEntry().getValue();",
                        "Membership inLog = byIndex.firstEntry().getValue();",
                        "MembershipScenarioTest#r10_aJointChangeNeedsBothMajorities"),
                mutant(
                        "truncated-change-kept",
                        "If the entry of a change is truncated, the change is undone (4.1).",
                        "raft/RaftState",
                        "memberships.truncatedFrom(index);",
                        "",
                        "MembershipScenarioTest#r11_s39_theChangeOfADeposedLeaderIsUndoneWithItsEntry"),
                mutant(
                        "members-of-a-snapshot-ignored",
                        "A snapshot that replaces the log also replaces the members.",
                        "raft/Snapshots",
                        "state.memberships().resetTo(meta.membership());",
                        "",
                        "MembershipScenarioTest#s33_aSnapshotReplacesAnUncommittedMembership"),
                mutant(
                        "uncommitted-removal-reported",
                        "Only a committed change tells a replica that it is removed.",
                        "raft/Memberships",
                        "return everyone().contains(peer)",
                        "return newest.contains(peer)",
                        "MembershipScenarioTest#r14_onlyACommittedRemovalIsReported"),
                mutant(
                        "members-forgotten-at-restart",
                        "A restarted replica uses the members in its log.",
                        "raft/Recovery",
                        "findMemberships(state, boot.log().lastIndexToInspect());",
                        "",
                        "MembershipScenarioTest#r36_aRestartedReplicaUsesTheMembersInItsLog"),
                mutant(
                        "new-voters-alone-before-the-joint-change-is-committed",
                        "The new voters decide alone only after the joint change is committed (4.3).",
                        "raft/Reconfiguration",
                        "if (current.change().isEmpty() || current.index() > state.commitIndex()) {",
                        "if (current.change().isEmpty()) {",
                        "MembershipScenarioTest#r10_aJointChangeNeedsBothMajorities"),
                mutant(
                        "change-before-the-no-op",
                        "A leader begins a change only after it has committed an entry of its own term (errata to 4.1).",
                        "raft/Leader",
                        "if (state().commitIndex() >= noopIndex && successor == null",
                        "if (successor == null",
                        "MembershipScenarioTest#r10_s12_aNewLeaderChangesNothingBeforeItsNoOpIsCommitted"),
                mutant(
                        "two-changes-at-once",
                        "No other change begins during a joint change.",
                        "api/MembershipChange",
                        "if (current.change().map(Change::isDecided).orElse(false)) { return Optional.of(",
                        "if (false) { return Optional.of(",
                        "MembershipScenarioTest#aChangeDuringAJointOneIsIgnored"),
                mutant(
                        "outdated-change-accepted",
                        "A change is refused if the members have changed since the request was derived from them.",
                        "api/MembershipChange",
                        "if (requested.index() != current.index()) {",
                        "if (requested.index() > current.index()) {",
                        "ReplicaMembershipTest#ofTwoChangesOfTheSameMembersOneIsRefused"),
                mutant(
                        "learner-counted-as-a-voter",
                        "A learner does not vote, and its copy of an entry does not count (4.2.1).",
                        "raft/Quorum",
                        ".orElse(List.of(membership.voters()));",
                        ".orElse(List.of(new TreeSet<>(membership.members().keySet())));",
                        "MembershipScenarioTest#entriesAreNotCommittedByALearner"),
                mutant(
                        "acknowledgement-of-a-removed-storage-counted",
                        "Acknowledgements of a removed member do not count for a new member with the same name.",
                        "raft/PeerProgress",
                        "return match >= addedAt;",
                        "return true;",
                        "MembershipScenarioTest#r13_aLateAcknowledgementDoesNotCountForAPeerThatReturnsEmpty"),
                mutant(
                        "late-founder-of-raft-commits-unnamed",
                        "A voter counts only once it has stored the entry that names it.",
                        "raft/Leader",
                        "reached < state().membership().index()",
                        "false",
                        "CountedStorageTest#aLateFounderOfRaftCommitsNoCommandBeforeItHasStoredThatItCounts"));
    }

    /** Returns bugs in the alpha window of Multi-Paxos. */
    static List<Mutant> paxos() {
        return List.of(
                mutant(
                        "witness-campaigns",
                        "A witness never leads.",
                        "paxos/Configurations",
                        "transition.isVoter() && !changed.isWitness(self);",
                        "transition.isVoter();",
                        "WitnessScenarioTest#aWitnessNeverLeads"),
                mutant(
                        "vote-of-a-witness-without-its-value",
                        "A new leader knows the commands for which a witness has voted, or has a quorum without it.",
                        "paxos/Promises",
                        "|| lacksValue(peer, slot)",
                        "",
                        "WitnessScenarioTest#aReplicaWithoutTheLastCommandIsNotElected"),
                mutant(
                        "witness-has-what-no-disk-has",
                        "A witness receives only what a voter with data has on disk.",
                        "paxos/WitnessFeed",
                        "return isStored && (missed == 0 || canGoOn(proposed, missed));",
                        "return true;",
                        "WitnessScenarioTest#theWitnessHasNothingThatTheLeaderCanLose"),
                mutant(
                        "new-voters-decide-too-early",
                        "The voters of a slot are those that were chosen at least alpha slots before it.",
                        "paxos/Configurations",
                        "firstOfLatest = changed.index() + options.slotsMax() + 1;",
                        "firstOfLatest = changed.index() + 1;",
                        "ConfigurationsTest#p17_newVotersDecideAlphaSlotsAfterTheyWereChosen"),
                mutant(
                        "slots-decided-by-the-latest-voters",
                        "Each slot has its own voters.",
                        "paxos/Configurations",
                        "return slot < firstOfLatest ? old : latest;",
                        "return latest;",
                        "ConfigurationsTest#p17_newVotersDecideAlphaSlotsAfterTheyWereChosen"),
                mutant(
                        "election-by-the-old-voters-alone",
                        "A leader has promises of a quorum for each slot in which it may propose.",
                        "paxos/Configurations",
                        "transition = new WindowQuorums(self, isIn, List.of(old, latest));",
                        "transition = new WindowQuorums(self, isIn, List.of(old));",
                        "ConfigurationsTest#p17_anElectionNeedsAllVotersWhoseSlotsMayFollow"),
                mutant(
                        "proposal-without-promises-of-the-new-voters",
                        "A leader proposes in the slots of new voters only after their promises.",
                        "paxos/Leading",
                        "&& promises.satisfy(state().quorumsAt(nextSlot));",
                        ";",
                        "MembershipProposerTest#p18_aLeaderProposesInTheSlotsOfNewVotersOnlyAfterTheirPromises"),
                mutant(
                        "old-voters-leave-too-early",
                        "The old voters leave only when enough new ones durably know what the old ones have decided.",
                        "paxos/MembershipProposer",
                        "if (isKnownToNewVoters(last)) {",
                        "if (state.chosen() >= last) {",
                        "MembershipProposerTest#oldVotersMayLeaveOnlyWhenNewOnesKnowWhatTheyDecided"),
                mutant(
                        "step-of-a-replaced-change-counted",
                        "A chosen step counts only if it follows the last one.",
                        "api/MembershipCodec",
                        "return logged.getReplaces() == current.index() ? decode(logged) : current;",
                        "return decode(logged);",
                        "MembershipProposerTest#aStepOfAReplacedChangeIsIgnored"),
                mutant(
                        "member-number-used-again",
                        "The number of a member is never used again, so that no ballot is.",
                        "api/MembershipChange",
                        "int number = known == null ? ++numbered : known.number();",
                        "int number = known == null ? members.size() + 1 : known.number();",
                        "MembershipScenarioTest#theNumberOfARemovedMemberIsNotUsedAgain"),
                mutant(
                        "late-members-share-ballots",
                        "Members above 1,023 whose lowest bits are equal use different rounds.",
                        "paxos/Ballot",
                        "late / INCARNATIONS - round",
                        "-round",
                        "BallotTest#lateMembersHaveBallotsOfTheirOwn"),
                mutant(
                        "promises-of-a-removed-storage-kept",
                        "What a removed member has promised does not count for a new storage with its name.",
                        "paxos/PaxosEngine",
                        "peers.forEach(this::forgetMember);",
                        "",
                        "MembershipScenarioTest#thePromiseOfARemovedMemberDoesNotCountWhenItIsAddedAgain"),
                mutant(
                        "owners-of-old-ballots-forgotten",
                        "The ballots of a removed member remain its own.",
                        "paxos/Configurations",
                        "changed.members().forEach((peer, member) -> owners.put(member.number(), peer));",
                        "owners.clear(); changed.members().forEach((peer, member) -> owners.put(member.number(), peer));",
                        "ConfigurationsTest#ballotsOfRemovedMembersRemainTheirs"),
                mutant(
                        "voters-that-the-quorums-do-not-fit",
                        "After a change, any two quorums still share a voter.",
                        "paxos/MembershipProposer",
                        "&& fits(wanted)) {",
                        ") {",
                        "MembershipScenarioTest#votersThatTheQuorumSizesDoNotFitAreRefused"),
                mutant(
                        "another-alpha-accepted",
                        "All members use the same alpha.",
                        "paxos/Paxos",
                        "\", at most \" + options.slotsMax() + \" slots ahead\"",
                        "\"\"",
                        "MembershipScenarioTest#alphaMustBeTheSameOnAllMembers"),
                mutant(
                        "read-confirmed-by-old-voters",
                        "If other voters decide than at the start of a read, the read starts again.",
                        "paxos/LeaderReads",
                        "rounds.restart();",
                        "",
                        "LeaderAuthorityTest#anAnswerOfANewVoterCountsOnlyIfItDecidesWhenTheReadStarts"),
                mutant(
                        "authority-without-promises-of-the-new-voters",
                        "A leader reads only with promises of the voters that decide next.",
                        "paxos/Leading",
                        "return hasPromises() && state().chosen()",
                        "return state().chosen()",
                        "LeaderAuthorityTest#aReadWaitsForThePromisesOfTheNewVotersAndForTheirVotes"),
                mutant(
                        "authority-before-the-slots-of-a-late-promise",
                        "A leader reads only when it knows the slots that a late promise reports as chosen.",
                        "paxos/Leading",
                        ">= Math.max(promises.last(), promises.chosen());",
                        ">= promises.last();",
                        "LeaderAuthorityTest#aReadWaitsForTheSlotsThatTheNewVotersKnowToBeChosen"),
                mutant(
                        "hand-over-without-authority",
                        "A leader hands over only when no earlier leader can have a lease.",
                        "paxos/Leading",
                        "if (hasAuthority()) { transfer",
                        "if (hasPromises()) { transfer",
                        "LeaderAuthorityTest#aLeaderHandsOverOnlyWhenItKnowsWhatTheNewVotersHaveChosen"),
                mutant(
                        "quorum-read-counts-a-name",
                        "A replica with a new storage does not answer its own quorum read for the lost one.",
                        "paxos/QuorumReads",
                        "if (state.isVoter()) {",
                        "{",
                        "LeaderAuthorityTest#aQuorumReadDoesNotCountAReplicaThatOnlyHasTheNameOfAVoter"),
                mutant(
                        "change-completes-on-witnesses",
                        "The old voters leave only when a new voter with data knows what they have decided.",
                        "paxos/MembershipProposer",
                        "&& withData.stream().anyMatch(voter -> durablyKnownAt(voter) >= last)",
                        "",
                        "ChangeWithWitnessTest#theLastStepIsNotProposedWhileNoNewVoterWithDataKnowsTheOldSlots"),
                mutant(
                        "witness-knows-more-than-the-new-voters",
                        "A leader without a vote tells a witness only what a voter with data knows.",
                        "paxos/WitnessFeed",
                        "state.isVoter() ? state.durableChosen() : 0;",
                        "state.durableChosen();",
                        "ChangeWithWitnessTest#aLeaderThatLeavesTellsTheWitnessOnlyWhatANewVoterWithDataKnows"),
                mutant(
                        "repeated-vote-reports-more-than-is-stored",
                        "A vote reports only chosen slots that the voter still knows after a restart.",
                        "paxos/Acceptor",
                        "state.storeChosen();",
                        "",
                        "PhaseTwoScenarioTest#aRepeatedVoteReportsOnlyChosenSlotsThatARestartKeeps"),
                mutant(
                        "end-of-the-old-voters-not-stored",
                        "A new voter reports only what it would still know after a restart.",
                        "paxos/PaxosState",
                        "isWatermarkDue = true;",
                        "",
                        "MembershipProposerTest#theEndOfTheOldVotersIsStoredAtOnce"),
                mutant(
                        "late-founder-of-paxos-votes-unnamed",
                        "An acceptor votes only once it knows that the members name it.",
                        "paxos/Acceptor",
                        "!state.configurations().isIn()",
                        "false",
                        "CountedStorageTest#aLateFounderOfPaxosAcceptsNoCommandBeforeItKnowsThatItCounts"));
    }
}

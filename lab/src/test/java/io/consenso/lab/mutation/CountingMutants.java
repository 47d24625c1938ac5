// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static io.consenso.lab.mutation.RuntimeMutants.mutant;

import java.util.List;

/** Bugs in the decision which storage counts under a name. */
final class CountingMutants {
    private CountingMutants() {}

    static List<Mutant> all() {
        return List.of(
                new Mutant(
                                "late-founder-of-raft-commits-unnamed",
                                "A voter counts only once it has stored the entry that names it.",
                                "io/consenso/raft/Leader.java",
                                "reached < node().membership().index()",
                                "false")
                        .foundBy("CountedStorageTest#aLateFounderOfRaftCommitsNoCommandBeforeItHasStoredThatItCounts"),
                new Mutant(
                                "late-founder-of-paxos-votes-unnamed",
                                "An acceptor votes only once it knows that the members name it.",
                                "io/consenso/paxos/Acceptor.java",
                                "!node.configurations().isIn()",
                                "false")
                        .foundBy("CountedStorageTest#aLateFounderOfPaxosAcceptsNoCommandBeforeItKnowsThatItCounts"),
                mutant(
                        "any-storage-votes",
                        "A vote counts only for the storage that the members name.",
                        "FrameRouter",
                        "} else if (!protocol.countsInQuorum(message, current.progress().role())) {",
                        "} else {",
                        "CountedStorageTest#aStorageThatWaitsToBeAddedElectsNoLeader"),
                mutant(
                        "missing-id-matches-any-storage",
                        "A name without an id has no vote.",
                        "PeerStorages",
                        "return storageId != NONE && counted(name) == storageId;",
                        "return isMember(name) && (counted(name) == NONE || counted(name) == storageId);",
                        "CountedStorageTest#aLateFounderThatHasOnlyEnteredTheGroupElectsNoLeader"),
                mutant(
                        "new-storage-taken-for-the-old-member",
                        "A replica with a new storage is not the member that had its name.",
                        "PeerStorages",
                        "return countedAs(self, member) == stored.storageId();",
                        "return true;",
                        "ReplicaMembershipFaultTest#aReplicaWithANewStorageIsNoFounderAfterARestart"),
                mutant(
                        "storage-id-left-out-of-the-log",
                        "The log entry that adds a member names its storage.",
                        "MembershipRequests",
                        ".storageId() : storageOf(peer));",
                        ".storageId() : 0);",
                        "ReplicaMembershipFaultTest#aReplicaWithANewStorageIsNotTheOldSoleVoter"),
                mutant(
                        "founder-by-its-name",
                        "A replica that joined later is not one of the founding members, even after a restart.",
                        "StoredState",
                        ".setJoined(!namesSelf)",
                        "",
                        "ReplicaMembershipFaultTest#aReplicaWithANewStorageIsNoFounderAfterARestart"),
                mutant(
                        "record-agreed-by-one-answer",
                        "A record is agreed only when a storage of each founder is bound to it.",
                        "Founding",
                        "needed(own.names()).allMatch(",
                        "needed(own.names()).anyMatch(",
                        "ReplicaFormationTest#aRecordIsNotAgreedByAMajority"),
                mutant(
                        "majority-proposes",
                        "Only founders in formWithout are left out of the record.",
                        "Founding",
                        "&& haveAnswered(nowNanos < graceEndsAt ? voters.voters() : needed);",
                        "&& !answers.isEmpty();",
                        "ReplicaFormationTest#aWipedReplicaAndALateOneDoNotForgetAnAcknowledgedWrite"),
                mutant(
                        "late-founder-never-named",
                        "A leader logs the storage of a late founder.",
                        "StorageNaming",
                        "return peers.isMember(name) && peers.counted(name) == NONE;",
                        "return false;",
                        "CountedStorageTest#aSecondDiskOfALateFounderIsNotNamedInPlaceOfTheFirst"),
                mutant(
                        "change-begins-before-the-naming",
                        "A change that needs a late founder begins only when the log names its storage.",
                        "MembershipRequests",
                        ".filter(peer -> storageOf(peer) == FoundingRecord.NONE)",
                        ".filter(peer -> false)",
                        "CountedStorageTest#aChangeThatNeedsALateFounderBeginsAfterTheLogNamesIt"),
                mutant(
                        "message-for-a-removed-storage-delivered",
                        "Messages to a removed member are not delivered to its new storage.",
                        "PeerStorages",
                        "return storageId == NONE ? Envelope.NO_STORAGE : storageId;",
                        "return isMember(name) ? storageId : Envelope.ANY_STORAGE;",
                        "ReplicaMembershipTest#aReplicaReturnsWithANewDiskImmediatelyAfterItsRemoval"),
                mutant(
                        "late-answer-of-a-lost-storage-taken",
                        "A new member is added with the storage that answers the invitation.",
                        "Invitations",
                        " && greeting.number() == open.number",
                        "",
                        "ReplicaMembershipFaultTest#aLateAnswerOfALostStorageIsNotAdded"),
                mutant(
                        "unknown-members-not-answered",
                        "A replica that has missed changes of the members accepts the current ones.",
                        "StorageFence",
                        "invitations.heardUnknown(from, sender);",
                        "",
                        "ReplicaMembershipFaultTest#aReplicaReturnsAfterAllOthersWereReplaced"),
                mutant(
                        "new-storage-does-not-teach",
                        "A replica follows a leader whose storage its own log does not name yet.",
                        "GroupFormation",
                        "if (greeting.isOfMember() && isOfThisGroup) {",
                        "if (greeting.isOfMember() && !isOther) {",
                        "ReplicaMembershipFaultTest#aReplicaReturnsAfterAnotherOneGotANewStorage"),
                mutant(
                        "disputed-storage-keeps-its-vote",
                        "A name for which old builds have noted two storages has no vote.",
                        "FoundingRecord",
                        "if (left.size() == 1) { return new Ids(left.iterator().next(), allLost); }",
                        "if (left.contains(current)) { return new Ids(current, allLost); }",
                        "AdoptionTest#healthNamesTheMemberWhoseStorageIsDisputed"),
                mutant(
                        "notes-logged-before-all-have-reported",
                        "The leader logs the notes of old builds only when all members have the same.",
                        "Adoption",
                        ": report != null && report.storageId() == storageId;",
                        ": true;",
                        "AdoptionTest#theGroupServesAndLogsNothingWhileAMemberIsDown"),
                mutant(
                        "place-valid-after-an-addition",
                        "A voter that was removed while it caught up does not add itself again.",
                        "ReplacementWishes",
                        "|| Places.isGivenUp(place, members)",
                        "",
                        "ReplacementWishTest#aVoterThatIsRemovedWhileItCatchesUpStaysOutsideAndSaysSo"),
                mutant(
                        "outdated-survivor-continues-alone",
                        "Only a voter that is in every quorum continues alone.",
                        "SurvivingVoter",
                        "!isInEveryQuorum(lost, members) || !keepsEveryQuorum(lost, progress)",
                        "false",
                        "SurvivingVoterTest#aSurvivorThatHasMissedTheEndOfAChangeDoesNotContinueAlone"),
                mutant(
                        "replaced-storage-continues-alone",
                        "A storage that a member has reported as replaced does not continue alone.",
                        "SurvivingVoter",
                        "|| mismatches.advice().isPresent()",
                        "",
                        "SurvivingVoterTest#aReplacedDiskThatReturnsToAGrownGroupDoesNotContinueAlone"));
    }
}

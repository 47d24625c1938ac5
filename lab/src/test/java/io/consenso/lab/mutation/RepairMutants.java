// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;

/** Bugs in the repair of damaged data, in the runtime and in both engines. */
final class RepairMutants {
    private RepairMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "damaged-replica-starts-its-engine",
                        "No engine runs while the replica lacks its state.",
                        "CurrentEngine",
                        "Optional<StoredDamage.Peers> peers = damage.atStart(restored);",
                        "Optional<StoredDamage.Peers> peers = Optional.empty();",
                        "ReplicaRepairTest#aReplicaUnderRepairNeitherVotesNorAnswersAndSaysWhy"),
                mutant(
                        "damaged-replica-answers-queries",
                        "A replica without its state answers no query.",
                        "runtime/ApplyLane",
                        "if (!isPaused && !installation.isWaiting()) {",
                        "if (!installation.isWaiting()) {",
                        "ReplicaRepairTest#aReplicaUnderRepairNeitherVotesNorAnswersAndSaysWhy"),
                mutant(
                        "snapshot-ends-at-the-damage",
                        "The snapshot of a repair contains the first intact entry.",
                        "runtime/StoredDamage",
                        "Math.min(last + 1, log.lastIndex())",
                        "last",
                        "ReplicaRepairTest#aSnapshotThatEndsAtTheDamagedEntryIsNotEnough"),
                mutant(
                        "witness-supplies-a-snapshot",
                        "A witness offers no snapshot to a damaged peer.",
                        "runtime/SnapshotSupplier",
                        "!setup.kind().hasState() ||",
                        "",
                        "ReplicaRepairTest#aWitnessGivesNoSnapshotToAFullMember"),
                mutant(
                        "idle-group-never-covers-the-damage",
                        "A leader extends its log to the entry that a damaged peer needs.",
                        "runtime/SnapshotSupplier",
                        "return missing;",
                        "return 0;",
                        "ReplicaRepairTest#aDamagedEntryThatIsNotCommittedWaitsUntilTheOthersHaveReplacedIt"),
                mutant(
                        "damaged-entry-halts-the-sender",
                        "A replica that cannot read an applied entry replaces it.",
                        "runtime/ReplicaLoop",
                        "isProcessing || !current.tryRepair()",
                        "lane != null",
                        "ReplicaRepairTest#aPeerThatNeedsADamagedEntryGetsASnapshot"),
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
                        "!node.log().contains(position)",
                        "position.index() > node.log().lastIndex()",
                        "ReplicaRepairTest#aMemberDoesNotCommitItsOwnEntryAtAnIndexThatADamagedPeerKnowsToBeCommitted"),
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
                        "node.records().ballotAt(position.index()) == position.epoch()",
                        "position.index() <= node.records().last()",
                        "ReplicaRepairTest#noOtherVoteIsChosenInMultiPaxos"));
    }

    private static Mutant mutant(
            String name, String rule, String type, String original, String replacement, String scenario) {
        return new Mutant(name, rule, "io/consenso/" + type + ".java", original, replacement).foundBy(scenario);
    }
}

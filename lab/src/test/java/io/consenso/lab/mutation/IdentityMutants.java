// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static io.consenso.lab.mutation.RuntimeMutants.mutant;

import java.util.List;

/** Bugs that take a name for the identity of a storage, a group or a history. */
final class IdentityMutants {
    private IdentityMutants() {}

    static List<Mutant> all() {
        return List.of(
                mutant(
                        "removed-group-keeps-its-storage-id",
                        "A replica whose data was removed has a new storage id.",
                        "StoredState",
                        "RuntimeState.newBuilder().setStorageId(storageId)",
                        "RuntimeState.newBuilder()",
                        "ReplicaStorageIdTest#aMemberThatHasRemovedTheDataOfItsGroupHasNoVote"),
                mutant(
                        "restore-keeps-the-history",
                        "A restored backup begins a new history.",
                        "ReplicaAssembly",
                        "state.beginHistoryIfRestored(context, index);",
                        "",
                        "GroupIdentityTest#aClientFailsAfterARestoreAndANewOneWorks"),
                mutant(
                        "command-before-the-history",
                        "The entry that begins a history precedes its commands.",
                        "GroupEntries",
                        "return !delaysCommands;",
                        "return true;",
                        "GroupIdentityTest#noCommandOvertakesTheBeginningOfAHistory"),
                mutant(
                        "identity-logged-for-an-older-build",
                        "The log gets an identity only when all members understand it.",
                        "IdentityProposal",
                        "|| !Format.IDENTITY.isWritten(context.options(), group)",
                        "",
                        "GroupIdentityTest#aClientThatHasUsedAGroupWithoutAnIdContinuesAfterTheUpgrade"),
                mutant(
                        "data-of-another-group-added",
                        "A replica with the id of another group does not become a member.",
                        "Introductions",
                        "isSame &= own == 0 || said.getGroupId() == 0 || said.getGroupId() == own; isSame &= !hasOtherFounders(greeting);",
                        "",
                        "GroupIdentityTest#aReplicaWithTheDataOfAnEarlierGroupOfTheSameNameIsNotAdded"),
                mutant(
                        "data-of-other-founders-added",
                        "A replica with another founding record does not become a member.",
                        "Introductions",
                        "isSame &= !hasOtherFounders(greeting);",
                        "",
                        "GroupIdentityTest#aGroupWithoutAnIdIsRecognisedByTheStoragesOfItsFounders"),
                mutant(
                        "founder-does-not-ask",
                        "An empty founder asks the processes that it knows before it founds the group.",
                        "FoundingInquiry",
                        "(outside.containsAll(asked) || nowNanos >= endsAtNanos)",
                        "true",
                        "SecondGroupTest#theOnlyFounderWaitsUntilItsDiskIsReplaced"),
                mutant(
                        "second-group-not-stored",
                        "A replica of a second group does not start again after it has met the real one.",
                        "SecondGroupGuard",
                        "stored.setRival(report.from());",
                        "",
                        "SecondGroupTest#aSecondGroupStopsWhenItMeetsTheRealOneAndDoesNotStartAgain"));
    }
}

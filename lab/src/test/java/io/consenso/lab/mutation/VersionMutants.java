// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import static io.consenso.lab.mutation.RuntimeMutants.mutant;

import java.util.List;

/** Bugs that break the rules of the version of a group. */
final class VersionMutants {
    private VersionMutants() {}

    static List<Mutant> all() {
        return List.of(
                new Mutant(
                                "client-trusts-a-leader-without-a-version",
                                "A client sends a command only if the leader has reported the version that it needs.",
                                "io/consenso/client/VersionCheck.java",
                                "version <= routes.leaderVersion();",
                                "version <= routes.leaderVersion() || routes.leaderVersion() == 0;")
                        .foundBy("VersionedCommandTest#aLeaderThatReportsNoVersionGetsNoSuchCommand"),
                mutant(
                        "version-raised-without-a-report",
                        "The version rises only when all members have reported that they support it.",
                        "VersionAgreement",
                        "supported.getOrDefault(peer, Version.FIRST)",
                        "supported.getOrDefault(peer, own)",
                        "ReplicaVersionTest#withoutSealsTheVersionDoesNotRiseWhileAMemberIsDown"),
                mutant(
                        "version-of-a-lost-connection-counted",
                        "What a member has reported does not count after its connection has ended.",
                        "Operations",
                        "groupEntries.versions().disconnected(peer);",
                        "",
                        "ReplicaVersionTest#theVersionDoesNotRiseWhileAMemberIsDown"),
                mutant(
                        "unsupported-version-applied",
                        "A replica halts before it applies an entry of a version that it does not support.",
                        "Applier",
                        "SupportedVersion.require(to, supported);",
                        "",
                        "ReplicaVersionTest#anOlderBuildHaltsBeforeItAppliesAnythingOfANewerVersion"),
                mutant(
                        "version-not-checked-at-a-start",
                        "A replica that does not support the version of its group does not start.",
                        "StartChecks",
                        "SupportedVersion.require(state.version(), context.version());",
                        "",
                        "ReplicaVersionTest#anOlderBuildDoesNotStartAfterTheVersionHasRisen"),
                mutant(
                        "long-id-sent-to-an-older-build",
                        "A member with a long id is added only when the group has version 3.",
                        "MembershipRequests",
                        "if (early.isPresent()) {",
                        "if (false) {",
                        "IdAndAddressTest#aLongIdIsNotStoredBeforeAllMembersAreUpgraded"),
                mutant(
                        "older-build-joins-long-ids",
                        "A group with a long id adds no member below version 3.",
                        "MembershipRequests",
                        "earlyLongId(knownIds(progress))",
                        "earlyLongId(Set.of())",
                        "IdAndAddressTest#anOldBuildCannotJoinFoundersWithALongId"),
                mutant(
                        "older-build-becomes-a-member",
                        "A new member supports the version of the group.",
                        "MembershipRequests",
                        "versions.refusal(version.get(), added(request, progress))",
                        "Optional.empty()",
                        "ReplicaVersionTest#aProcessWithAnOlderBuildCannotBecomeAMember"),
                mutant(
                        "version-left-out-of-the-snapshot",
                        "A snapshot contains the version of the group.",
                        "Applier",
                        "if (!version.equals(Version.FIRST)) {",
                        "if (sessions == null) {",
                        "ReplicaVersionTest#theStateMachineLearnsTheVersionBeforeItRestoresASnapshot"),
                mutant(
                        "migration-left-out-of-the-snapshot",
                        "A snapshot says that its version is not in effect yet.",
                        "Applier",
                        "migrations.capture(header);",
                        "",
                        "HeapMigrationTest#theMigrationSurvivesCrashesFailOversAndSnapshots"),
                mutant(
                        "migration-logged-below-its-format",
                        "A version with a migration is logged only with version 4 of the library.",
                        "VersionAgreement",
                        "common = loggable.apply(common);",
                        "",
                        "HeapMigrationTest#aMigrationWaitsForTheVersionOfTheLibrary"),
                mutant(
                        "outdated-part-applied",
                        "A part is applied only to the state on which it was planned.",
                        "Migrations",
                        "part != null && part.getBase() == entry.index() - 1",
                        "part != null",
                        "HeapMigrationTest#aPartThatAnotherEntryHasOvertakenIsSkipped"),
                mutant(
                        "commands-outrun-the-migration",
                        "Parts cover more rows than the commands between them add.",
                        "MigrationPace",
                        "if (owedRows == 0 || left == 0) {",
                        "if (owedRows >= 0) {",
                        "HeapMigrationTest#theMigrationEndsUnderOverload"),
                mutant(
                        "unreadable-log-replaced",
                        "A build that cannot decode its log takes no snapshot when it stops.",
                        "StateCapture",
                        "&& !applier.hasUnreadableLog()",
                        "",
                        "AdmissionTest#aBuildThatCannotDecodeItsLogLeavesNoSnapshotWhenItIsStopped"),
                mutant(
                        "error-of-a-step-halts",
                        "A step of a migration halts no replica.",
                        "LeaderWork",
                        "planned.completeExceptionally(t)",
                        "fail.accept(t)",
                        "HeapMigrationTest#anErrorOfAStepHaltsNoReplica"),
                mutant(
                        "failed-conversion-swallowed",
                        "A version does not take effect if versionRaised throws.",
                        "Migrations",
                        "throw halting(\"versionRaised\", version, index, \"correct it, or declare its work as a migration\", e);",
                        "",
                        "HeapMigrationTest#aFailureOfVersionRaisedHaltsUntilABuildDeclaresSteps"),
                mutant(
                        "format-written-before-the-version-rises",
                        "A new format is written only when the version of the group includes it.",
                        "Format",
                        "isWanted.test(options) && isPartOf(group)",
                        "isWanted.test(options)",
                        "ReplicaFormatTest#theOldFormatIsWrittenWhileOneMemberIsOld"));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;
import java.util.stream.Stream;

/** Bugs of the autopilot, and of the part of the runtime that takes its founders. */
final class AutopilotMutants {
    private static final String FOUNDING = "AutopilotFoundingTest#";
    private static final String STEERING = "AutopilotSteeringTest#";
    private static final String LEAVING = "AutopilotLeavingTest#";
    private static final String RESTING = "AutopilotRestingTest#";
    private static final String REPAIR = "AutopilotRepairTest#";

    private AutopilotMutants() {}

    static List<Mutant> all() {
        return Stream.of(ofFounding(), ofBackups(), ofBinding(), ofRemovals(), ofWaiting(), ofResting(), ofLeaving())
                .flatMap(List::stream)
                .toList();
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, "io/consenso/autopilot/" + type + ".java", original, replacement);
    }

    private static List<Mutant> ofFounding() {
        return List.of(
                mutant(
                                "silence-founds",
                                "Founding needs an answer from every wanted process.",
                                "Entering",
                                ".or(() -> silent.isEmpty()",
                                ".or(() -> true")
                        .foundBy(FOUNDING + "silenceFoundsNoGroup"),
                mutant(
                                "founds-with-different-lists",
                                "All founders want the same.",
                                "Entering",
                                "return now.disagreement(needed)",
                                "return now.disagreement(List.of())")
                        .foundBy(FOUNDING + "differentListsFoundNoGroup"),
                new Mutant(
                                "comment-shortens-the-list",
                                "A list of members that breaks off at a comment is refused.",
                                "io/consenso/MemberList.java",
                                "withItems.size() == 1 &&",
                                "false &&")
                        .foundBy("WantedListTest#aFoldedCommentLeavesNoFounderAlone"),
                mutant(
                                "founds-without-permission",
                                "Without mayFound, no group is founded.",
                                "Autopilot",
                                "options.mayFound()",
                                "true")
                        .foundBy(FOUNDING + "withoutPermissionNoGroupIsFounded"),
                mutant(
                        "founds-at-once",
                        "An empty process waits until a group can have reached it.",
                        "Entering",
                        "return now.ifSettled(asEmpty());",
                        "return asEmpty();"),
                mutant(
                                "forgets-the-group",
                                "A process that has heard of a group founds none.",
                                "Survey",
                                "meetGroup(from);",
                                "")
                        .foundBy(FOUNDING + "disksThatAreLostOneAfterAnotherLeadToNoEmptyGroup"));
    }

    private static List<Mutant> ofBackups() {
        return List.of(
                mutant(
                                "two-backups-found",
                                "A backup begins a group only if all others are empty.",
                                "Entering",
                                "report.equals(now.own())",
                                "report.phase() == Phase.RESTORED")
                        .foundBy(FOUNDING + "twoBackupsFormNoGroup"),
                mutant(
                                "backup-ignores-a-group",
                                "A backup that has heard of a group begins none.",
                                "Entering",
                                "if (now.metGroupAt().isPresent()) { return new Step.Wait(\"has a restored",
                                "if (false) { return new Step.Wait(\"has a restored")
                        .foundBy(FOUNDING + "aBackupBecomesAGroupOnlyIfAllOthersAreEmpty"),
                RuntimeMutants.mutant(
                        "backup-joins-a-group",
                        "A storage with a backup accepts no invitation.",
                        "GroupFormation",
                        "stored.isRestored() ||",
                        "",
                        FOUNDING + "aBackupNeitherJoinsNorFoundsWithOthers"),
                RuntimeMutants.mutant(
                        "backup-founds-with-others",
                        "A storage with a backup is the only founder.",
                        "RunningReplica",
                        "founders.voters().size() > 1",
                        "false",
                        FOUNDING + "aBackupNeitherJoinsNorFoundsWithOthers"));
    }

    private static List<Mutant> ofBinding() {
        return List.of(
                RuntimeMutants.mutant(
                        "founders-not-stored",
                        "A storage confirms only one set of founders, also after a restart.",
                        "StoredState",
                        "founding.ifPresent(state::setFounding);",
                        "",
                        FOUNDING + "aFounderKeepsItsFoundersAcrossARestart"),
                RuntimeMutants.mutant(
                        "founders-replaced",
                        "A second call of found has no effect.",
                        "GroupFormation",
                        "isMember() || founders.config().isPresent()",
                        "isMember()",
                        FOUNDING + "theFirstFoundersCount"),
                RuntimeMutants.mutant(
                        "unrecorded-founders-accepted",
                        "A storage that has confirmed fixed voters takes no other founders.",
                        "StartChecks",
                        "requireUnbound();",
                        "",
                        "AdoptionTest#aFounderWithNotesCannotSwitchToTheAutopilotBeforeTheGroupIsFormed"));
    }

    private static List<Mutant> ofRemovals() {
        return List.of(
                mutant(
                        "silence-removes",
                        "A wanted member that is silent stays.",
                        "Steering",
                        "!wanted.contains(peer) && !conditions.isHealthy(peer)",
                        "!conditions.isHealthy(peer)"),
                mutant(
                                "restart-removes-without-a-successor",
                                "An unwanted member that is silent stays while its removal gains nothing.",
                                "Steering",
                                "!isWorthWaitingFor(peer)",
                                "true")
                        .foundBy(STEERING + "anUnwantedMemberThatRestartsStaysUntilItHasASuccessor"),
                mutant(
                        "adds-all-at-once",
                        "One voter changes at a time.",
                        "Steering",
                        "String address = wanted.address(peer);",
                        """
                        String address = wanted.address(peer);
                        for (PeerId other : among(wanted.members().keySet(), conditions::isUsable)) {
                            before = before.withVoter(other, wanted.address(other));
                        }"""),
                mutant(
                                "old-answer-removes",
                                "Only an answer from after the last change shows a lost storage.",
                                "Conditions",
                                "case EMPTY, RESTORED -> sinceChange >= 0;",
                                "case EMPTY, RESTORED -> true;")
                        .foundBy(STEERING + "lateAnswersOfALostStorageRemoveNoMember"),
                mutant(
                                "answer-from-before-the-founding-removes",
                                "Only an answer from after the founding shows a lost storage.",
                                "Autopilot",
                                "|| isMember != wasMember",
                                "")
                        .foundBy(FOUNDING + "answersFromBeforeTheFoundingRemoveNoFounder"),
                mutant(
                                "removed-witness-added-with-data",
                                "A witness is added as one.",
                                "Report",
                                "replica.isWitness(),",
                                "status.role() == Role.WITNESS,")
                        .foundBy(REPAIR + "aRemovedWitnessReturnsAsOne"),
                mutant(
                                "outdated-member-advises-a-recovery",
                                "A member with old members does not judge the others.",
                                "Steering",
                                "first(peers, conditions::isAhead)",
                                "first(peers, peer -> false)")
                        .foundBy(REPAIR + "aMemberThatHasMissedItsRemovalDoesNotSayThatTheMajorityIsLost"),
                mutant(
                                "healthy-member-leaves-first",
                                "A healthy member stays until all wanted ones vote.",
                                "Steering",
                                "if (lacking.isEmpty()) {",
                                "if (true) {")
                        .foundBy(STEERING + "keepsAHealthyMemberUntilItsSuccessorVotes"));
    }

    private static List<Mutant> ofWaiting() {
        return List.of(
                mutant(
                                "changes-without-a-healthy-majority",
                                "Members change only while a majority is healthy.",
                                "Steering",
                                ".or(this::lackOfMajority)",
                                "")
                        .foundBy(STEERING + "waitsWhileTheMajorityDoesNotAnswer"),
                mutant(
                                "old-answers-count",
                                "Only recent answers count.",
                                "Survey",
                                "recent.values().removeIf(answer -> answer.askedAtNanos() - nanos < 0);",
                                "")
                        .foundBy(STEERING + "waitsWhileTheMajorityDoesNotAnswer"),
                mutant(
                                "changes-with-different-lists",
                                "Members change only while all that answer want the same.",
                                "Steering",
                                "now.disagreement(concerned)",
                                "now.disagreement(List.of())")
                        .foundBy(STEERING + "waitsWhileTheListsDiffer"),
                mutant(
                                "follows-a-passing-list",
                                "A list counts when it has stayed the same for some time.",
                                "Steering",
                                ".map(now::ifSettled)",
                                "")
                        .foundBy(STEERING + "ignoresAListThatLastsOnlyAMoment"),
                mutant(
                                "follows-a-source-that-hangs",
                                "The list of a source that hangs does not count.",
                                "WantedReader",
                                "hangs ? Optional.of",
                                "false ? Optional.of")
                        .foundBy("AutopilotLifecycleTest#changesNothingWhileItsSourceHangs"),
                mutant(
                                "adds-a-process-of-another-group",
                                "A process with foreign data is not added.",
                                "Conditions",
                                "report.health().isLive()) && !isForeign(peer)",
                                "report.health().isLive())")
                        .foundBy(FOUNDING + "aProcessOfAnotherGroupJoinsAfterItsDataIsDeleted"),
                mutant(
                                "adds-a-process-of-an-earlier-group",
                                "A group without an id adds no process that has one.",
                                "Conditions",
                                "|| isOfEarlierGroup(peer, report)",
                                "")
                        .foundBy(REPAIR + "aGroupWithoutAnIdDoesNotAddAProcessOfAnEarlierGroup"));
    }

    private static List<Mutant> ofResting() {
        return List.of(
                // It has no scenario, so it shows that the autopilots of the trial rest.
                mutant(
                        "rests-for-ever",
                        "News ends a rest.",
                        "Rounds",
                        "if (isResting && !hasNews.get()) {",
                        "if (isResting) {"),
                mutant(
                                "change-stays-unknown-to-polls",
                                "A peer that rests learns each change of a report from its polls.",
                                "Autopilot",
                                "watch.channel().changes().add(replica.group());",
                                "")
                        .foundBy(RESTING + "noticesAHaltedPeerWhoseQuestionsAreLost"),
                mutant(
                                "rest-counts-as-silence",
                                "After a rest, a peer that has not answered yet is not silent.",
                                "Autopilot",
                                "resting.end();",
                                "")
                        .foundBy(RESTING + "decidesNothingAfterARestUntilThePeersHaveAnswered"));
    }

    private static List<Mutant> ofLeaving() {
        return List.of(
                mutant(
                                "stops-before-its-removal",
                                "An unwanted member closes after its removal.",
                                "Departure",
                                "!isRemoved(reports)",
                                "false")
                        .foundBy(STEERING + "unwantedMembersLeaveBeforeTheyStop"),
                mutant(
                        "keeps-members-that-stop",
                        "Members that are about to stop are removed if the majority depends on it.",
                        "Steering",
                        "steps.addAll(removeHealthy(urgent()));",
                        ""),
                mutant(
                                "shrinks-to-a-minority",
                                "Healthy members leave early only if a majority of the wanted ones stays.",
                                "Steering",
                                "Math.max(wanted.members().size(),",
                                "Math.max(0,")
                        .foundBy(LEAVING + "doesNotShrinkToAMinorityOfTheWantedMembers"));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Plants a bug against each safety rule of partitions. The module is the same for all engines. */
final class PartitionMutantTest extends MutantTest {
    private static final String STEERING = "io/consenso/autopilot/Steering.java";

    PartitionMutantTest() {
        super(TestedRaft.class, mutants(), PartitionProbe.class);
    }

    private static Mutant mutant(String name, String rule, String type, String original, String replacement) {
        return new Mutant(name, rule, "io/consenso/partitions/" + type + ".java", original, replacement);
    }

    private static List<Mutant> mutants() {
        return List.of(
                mutant(
                        "copy-leaves-first",
                        "A copy leaves only when its successor comes.",
                        "Steps",
                        "} else if (row.getWantedCount() > target.size()) {",
                        "} else if (!surplus.isEmpty() && row.getWantedCount() > 1 && row.getWantedCount() >= target.size()) {"),
                new Mutant(
                                "silent-copy-leaves-first",
                                "A silent copy stays until its successor has caught up.",
                                STEERING,
                                "!awaitsSuccessor(peer)",
                                "true")
                        .foundBy("ZoneLossTest#aSilentCopyStaysUntilItsSuccessorHasCaughtUp"),
                new Mutant(
                        "copy-is-added-first", "One change replaces a copy.", STEERING, "added.without(old)", "added"),
                mutant(
                                "any-copy-is-replaced",
                                "Each set of voters on the way survives the loss of a zone.",
                                "Steps",
                                "zone(other).equals(zone(node))",
                                "true")
                        .foundBy("ZoneLossTest#allVotersOnTheWayToOtherZonesAreInThreeZones"),
                mutant(
                                "report-lacks-a-replica",
                                "A node reports a replica before that can get data.",
                                "Agent",
                                "inventory.publish(problem().orElse(\"\"));\n        return Optional.of(held);",
                                "return Optional.of(held);")
                        .foundBy("PartitionLossTest#noCopyReturnsToANodeWhoseAgentHangs"),
                mutant(
                        "serves-during-the-founding",
                        "A partition serves only after the directory has stored the ids.",
                        "Agent",
                        "confirmed != null && confirmed.getGroupId() == groupId",
                        "groupId != 0"),
                mutant(
                        "deletes-on-the-word-of-the-directory",
                        "A node deletes data only after the partition has committed the removal.",
                        "Removals",
                        "answer != null && isProof(answer, held.replica(), duty);",
                        "duty.hasIdentity();"),
                mutant(
                        "old-copy-returns",
                        "Nothing returns to a node before it has reported the deletion.",
                        "Steps",
                        "&& !survey.of(row.getPartition()).containsKey(node)",
                        ""),
                mutant(
                                "list-outlasts-a-change",
                                "A change begins only after the directory has seen the last one.",
                                "DutyMembers",
                                "membersIndex <= now.membersIndex() &&",
                                "")
                        .foundBy("LateChangeTest#theCopyIsDeletedAndReturnsBeforeItsSilentSuccessorLeaves"),
                mutant(
                                "removed-copy-stays-wanted",
                                "A row does not want a copy that the partition has removed.",
                                "Corrections",
                                ".noneMatch(row.getWantedList()::contains)",
                                ".noneMatch(node -> false)")
                        .foundBy("PartitionLossTest#noCopyReturnsToANodeWhoseAgentHangs"),
                mutant(
                        "new-clients-need-the-directory",
                        "Without the directory, partitions serve, restart and are found.",
                        "Lookups",
                        "if (store.record().getFounded()) {",
                        "if (store.record().getFounded() && link.leader().isPresent()) {"),
                mutant(
                                "serves-before-it-compares",
                                "A copy serves only after its node has asked for later histories.",
                                "OtherHistories",
                                "waiting.addAll(store.confirmed().keySet());",
                                "")
                        .foundBy("OldMajorityTest#itWaitsForTheRestoredNodes"),
                mutant(
                        "silence-moves-copies",
                        "Silence moves nothing, unless the operator sets a time.",
                        "Plan",
                        "rest.keySet().removeAll(round.overdue());",
                        "rest.keySet().retainAll(round.survey().nodes().keySet());"));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchiveDamageException;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.LiveHistories;
import io.consenso.runtime.internal.history.store.LogPoint;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Plans a take-over. It is a recovery of each group, unless its history has ended or the archive has newer data. */
public final class TakeOverPlan {
    private TakeOverPlan() {}

    /** Throws {@link IllegalStateException} if there is no copy at all. */
    public static List<RecoveryPlan> ofAll(List<SurvivingCopy> copies, Optional<Archive> archive) throws IOException {
        if (copies.isEmpty()) {
            throw new IllegalStateException("the nodes have no copy. Nothing has changed. Check --data and --group");
        }
        Map<String, List<SurvivingCopy>> byGroup =
                copies.stream().collect(Collectors.groupingBy(SurvivingCopy::group, TreeMap::new, Collectors.toList()));
        List<RecoveryPlan> plans = new ArrayList<>();
        for (Map.Entry<String, List<SurvivingCopy>> group : byGroup.entrySet()) {
            RecoveryPlan plan = of(group.getKey(), group.getValue());
            Optional<SurvivingCopy> chosen = chosenBy(plan, copies);
            plans.add(chosen.isPresent() && archive.isPresent() ? checked(plan, chosen.get(), archive.get()) : plan);
        }
        return plans;
    }

    /** A recovery advises to start the nodes for a repair, but stand-bys cannot repair a copy without a leader. */
    private static RecoveryPlan of(String group, List<SurvivingCopy> copies) {
        Optional<SurvivingCopy> ended = copies.stream()
                .filter(copy -> copy.endedBy() != null && copies.stream().allMatch(other -> other.leadsTo(copy)))
                .min(Comparator.comparing(SurvivingCopy::node));
        if (ended.isPresent()) {
            return RecoveryPlan.refused(
                    group,
                    "an earlier take-over has ended the history on "
                            + ended.get().node() + ": the group was "
                            + ended.get().endedBy() + ". Take over on the stand-bys of that site. If all its data is"
                            + " lost, use 'consenso restore --take-over' or 'consenso recover'");
        }
        RecoveryPlan plan = RecoveryPlan.of(group, copies);
        return copies.stream()
                .filter(copy -> plan.refusal() != null && copy.problem() != null)
                .min(Comparator.comparing(SurvivingCopy::node))
                .map(copy -> RecoveryPlan.refused(
                        group,
                        "the copy on " + copy.node() + " may be the most recent, but cannot be used: " + copy.problem()
                                + ". Give it up with 'consenso remove-group', and repeat the command"))
                .orElse(plan);
    }

    /** Returns a line for the operator. */
    public static String describe(RecoveryPlan plan) {
        if (plan.refusal() != null) {
            return plan.group() + " cannot be taken over: " + plan.refusal();
        } else if (plan.recoveredOn() == null && !plan.movedAsideOn().isEmpty()) {
            return plan.group() + " already has a new history; its copies on " + plan.movedAsideOn()
                    + " are moved aside";
        }
        return plan.line().orElse(plan.group() + " needs no take-over, and stays as it is");
    }

    /** Returns lines about the members that take no part, so that the operator notices a forgotten stand-by. */
    public static List<String> describeLost(List<SurvivingCopy> copies, Set<PeerId> survivors) {
        Set<String> lost = new TreeSet<>();
        copies.forEach(copy -> lost.addAll(copy.members().keySet()));
        survivors.forEach(peer -> lost.remove(peer.value()));
        Set<String> learners = new TreeSet<>(lost);
        copies.forEach(copy -> copy.quorums().forEach(voters -> voters.forEach(learners::remove)));
        List<String> lines = new ArrayList<>();
        if (!lost.isEmpty()) {
            lines.add(lost + " count as lost.");
        }
        if (!learners.isEmpty()) {
            lines.add(learners + " have no vote and are not among --peers. They may have more recent copies."
                    + " After a take-over, they can only join without their data.");
        }
        return lines;
    }

    /** Returns a line for each chosen copy, which says how to find the commands that it may lack. */
    public static List<String> describeUncertain(List<RecoveryPlan> plans, List<SurvivingCopy> copies) {
        return plans.stream()
                .flatMap(plan -> chosenBy(plan, copies).stream())
                .map(copy -> "If the lost site returns, 'consenso log --data DIR --group " + copy.group() + " --since "
                        + (copy.log().committedIndex() + 1) + "' lists the commands there that may be lost.")
                .toList();
    }

    private static Optional<SurvivingCopy> chosenBy(RecoveryPlan plan, List<SurvivingCopy> copies) {
        return copies.stream()
                .filter(copy -> copy.group().equals(plan.group()) && copy.node().equals(plan.recoveredOn()))
                .findFirst();
    }

    private static RecoveryPlan checked(RecoveryPlan plan, SurvivingCopy chosen, Archive archive) throws IOException {
        long historyId = chosen.histories().stream().reduce(0L, (_, later) -> later);
        var identity = new GroupIdentity(chosen.groupId(), historyId);
        ArchivedHistory own = archive.history(plan.group(), identity);
        LogPoint end = own.end();
        List<GroupIdentity> newer = new LiveHistories(archive).outlasting(plan.group(), identity);
        String remedy = ". Use 'consenso restore --take-over', which loses less. To give that up, leave out --archive";
        if (!newer.isEmpty() && end.index() > 0) {
            return RecoveryPlan.refused(
                    plan.group(),
                    "the archive has the newer histories " + newer + ", but the most recent copy is of " + identity
                            + remedy + "; their members then do not stop by themselves");
        } else if (end.index() == 0) {
            return RecoveryPlan.refused(
                    plan.group(),
                    "the archive has nothing of it" + (newer.isEmpty() ? "" : ", but has the histories " + newer)
                            + ". Correct or leave out --archive");
        } else if (end.index() > chosen.log().index()) {
            return RecoveryPlan.refused(
                    plan.group(),
                    "the archive reaches " + end + ", but the most recent copy only entry "
                            + chosen.log().index() + remedy);
        } else if (mayDiffer(chosen.log(), own, end.index())) {
            return RecoveryPlan.refused(
                    plan.group(),
                    "the archive reaches " + end + ", but the most recent copy is certain only up to entry "
                            + chosen.log().committedIndex() + remedy);
        }
        return plan;
    }

    /** A long log can still lack archived entries: it may have gaps, or end with those of a leader that was replaced. */
    private static boolean mayDiffer(SurvivingCopy.LogEnd log, ArchivedHistory archived, long end) throws IOException {
        if (end <= log.committedIndex()) {
            return false;
        }
        try {
            return log.missing() > 0
                    || archived.entriesAfter(end - 1).stream().anyMatch(entry -> entry.epoch() > log.epoch());
        } catch (ArchiveDamageException _) {
            return true;
        }
    }
}

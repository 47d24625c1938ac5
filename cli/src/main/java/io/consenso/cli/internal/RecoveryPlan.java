// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery does with one group. A group without a majority continues with its most recent copy, and the others
 * are moved aside.
 *
 * <p>The plan depends only on the copies of all surviving nodes, so each node computes the same. If only some nodes have
 * carried it out, the next plan completes it: the chosen copy is still the most recent, or has begun a later history.
 *
 * @param recoveredOn the node that continues the group alone, or null if none does
 * @param lastIndex the last entry that the recovered group has
 * @param gaps how many earlier entries it lacks; only with Multi-Paxos
 * @param movedAsideOn the nodes whose copies must not start again
 * @param refusal why the group has no majority afterwards, or needs a decision of the operator
 */
public record RecoveryPlan(
        String group,
        @Nullable String recoveredOn,
        @Nullable Long lastIndex,
        long gaps,
        List<String> movedAsideOn,
        @Nullable String refusal) {
    private static final Comparator<SurvivingCopy> RECENCY = Comparator.comparing(
                    SurvivingCopy::log,
                    Comparator.comparingLong(SurvivingCopy.LogEnd::epoch)
                            .thenComparingLong(SurvivingCopy.LogEnd::index)
                            .thenComparingLong(log -> -log.missing()))
            .thenComparing(SurvivingCopy::node);

    /**
     * Plans for the directory and for each partition.
     *
     * @param nodes the nodes that have shown their copies, and those that are lost
     * @throws IllegalStateException if a copy names another voter, which may have a majority that nobody has seen
     */
    public static List<RecoveryPlan> ofAll(String set, List<SurvivingCopy> copies, Set<String> nodes) {
        Set<String> unknown = new TreeSet<>();
        copies.forEach(copy -> copy.quorums().forEach(unknown::addAll));
        unknown.removeAll(nodes);
        Map<String, List<SurvivingCopy>> byGroup = copies.stream().collect(Collectors.groupingBy(SurvivingCopy::group));
        List<Integer> counts = byGroup.keySet().stream()
                .flatMap(group -> PartitionName.parse(group).stream())
                .filter(name -> !name.isDirectory())
                .map(PartitionName::count)
                .distinct()
                .toList();
        if (!unknown.isEmpty()) {
            throw new IllegalStateException(unknown + " hold copies, too. Nothing has changed. Add them to --peers,"
                    + " and run the command on them or add them to --lost");
        } else if (counts.size() != 1) {
            throw new IllegalStateException(
                    "the nodes have " + (counts.isEmpty() ? "no partition" : "different numbers of partitions")
                            + " of '" + set + "'. Nothing has changed. Check --group and --data, or restore a backup");
        }
        return IntStream.range(PartitionName.DIRECTORY, counts.get(0))
                .mapToObj(number -> new PartitionName(set, number, counts.get(0)).group())
                .map(group -> of(group, byGroup.getOrDefault(group, List.of())))
                .toList();
    }

    private static RecoveryPlan of(String group, List<SurvivingCopy> copies) {
        List<SurvivingCopy> intact =
                copies.stream().filter(copy -> copy.problem() == null).toList();
        List<SurvivingCopy> current = intact.stream()
                .filter(copy -> intact.stream().allMatch(other -> other.leadsTo(copy)))
                .toList();
        List<SurvivingCopy> replaced =
                intact.stream().filter(copy -> !current.contains(copy)).toList();
        long groupIds = intact.stream()
                .map(SurvivingCopy::groupId)
                .filter(id -> id != 0)
                .distinct()
                .count();
        // A later history beside a working one may be a mistake, such as a restore for a test.
        if (groupIds > 1 || (current.isEmpty() && !intact.isEmpty()) || hasMajority(replaced)) {
            return refused(
                    group,
                    nodesOf(intact.stream()) + " have different groups or histories."
                            + " Run 'consenso remove-group' on the wrong ones, and repeat the command");
        } else if (hasMajority(current)) {
            return new RecoveryPlan(group, null, null, 0, nodesOf(replaced.stream()), null);
        }
        return copies.stream()
                .filter(copy -> copy.problem() != null)
                .min(RECENCY)
                .map(copy -> refused(
                        group,
                        "the copy on " + copy.node() + " may be the most recent, but cannot be used: " + copy.problem()
                                + ". To give it up, run 'consenso remove-group' there, and repeat the command"))
                .orElseGet(() -> withMostRecent(group, current, copies));
    }

    /** The most recent log knows the voters. Another one may be left over from a move. */
    private static boolean hasMajority(List<SurvivingCopy> copies) {
        List<String> members = nodesOf(copies.stream().filter(SurvivingCopy::isMember));
        return copies.stream()
                .max(RECENCY)
                .filter(newest -> newest.quorums().stream()
                        .allMatch(voters ->
                                2 * voters.stream().filter(members::contains).count() > voters.size()))
                .isPresent();
    }

    private static RecoveryPlan withMostRecent(String group, List<SurvivingCopy> current, List<SurvivingCopy> all) {
        List<SurvivingCopy> members =
                current.stream().filter(SurvivingCopy::isMember).toList();
        long committed = members.stream()
                .mapToLong(copy -> copy.log().committedIndex())
                .max()
                .orElse(0);
        return members.stream()
                // With Multi-Paxos, the log that ends last may have gaps where another one has committed entries.
                .filter(copy -> copy.log().index() - copy.log().missing() >= committed)
                .max(RECENCY)
                .map(chosen -> new RecoveryPlan(
                        group,
                        chosen.node(),
                        chosen.log().index(),
                        chosen.log().missing(),
                        nodesOf(all.stream().filter(copy -> !copy.equals(chosen))),
                        null))
                .orElseGet(() -> refused(group, "no member has survived. Use 'consenso restore'"));
    }

    private static RecoveryPlan refused(String group, String reason) {
        return new RecoveryPlan(group, null, null, 0, List.of(), reason);
    }

    private static List<String> nodesOf(Stream<SurvivingCopy> copies) {
        return copies.map(SurvivingCopy::node).sorted().toList();
    }

    /** Returns a line for the operator, unless the group needs nothing. */
    public Optional<String> line() {
        String aside = movedAsideOn.isEmpty() ? "" : "; its copies on " + movedAsideOn + " are moved aside";
        if (refusal != null) {
            return Optional.of(group + " is not recovered: " + refusal);
        } else if (recoveredOn != null) {
            return Optional.of(group + " continues on " + recoveredOn + ", and loses any commands after entry "
                    + lastIndex + (gaps > 0 ? " and " + gaps + " earlier entries" : "") + aside);
        }
        return aside.isEmpty() ? Optional.empty() : Optional.of(group + " was recovered or restored before" + aside);
    }
}

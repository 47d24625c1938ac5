// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
                            .thenComparingLong(log -> log.index() - log.missing()))
            .thenComparing(SurvivingCopy::isMember)
            .thenComparing(SurvivingCopy::node);

    /**
     * Plans for the directory and for each partition.
     *
     * @param nodes the nodes that have shown their copies, and those that are lost
     * @throws IllegalStateException if a copy names another member, which may have newer data
     */
    public static List<RecoveryPlan> ofAll(String set, List<SurvivingCopy> copies, Set<String> nodes) {
        Set<String> unknown = new TreeSet<>();
        copies.forEach(copy -> unknown.addAll(copy.members().keySet()));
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
        return IntStream.range(PartitionName.DIRECTORY, counts.getFirst())
                .mapToObj(number -> new PartitionName(set, number, counts.getFirst()).group())
                .map(group -> of(group, byGroup.getOrDefault(group, List.of())))
                .toList();
    }

    static RecoveryPlan of(String group, List<SurvivingCopy> copies) {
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
        } else if (hasMajority(current)
                || (copies.size() == 1 && copies.getFirst().isBackup())) {
            return new RecoveryPlan(group, null, null, 0, nodesOf(replaced.stream()), null);
        }
        return copies.stream()
                .filter(copy -> copy.problem() != null)
                .min(RECENCY)
                .or(() -> mostRecent(current).filter(_ -> current.stream().anyMatch(SurvivingCopy::isMember)))
                .map(chosen -> continuedOn(chosen, copies))
                .orElseGet(() -> refused(group, "no member has survived. Use 'consenso restore'"));
    }

    /** With Multi-Paxos, the log that ends last may have gaps where another one has committed entries. */
    private static Optional<SurvivingCopy> mostRecent(List<SurvivingCopy> copies) {
        return copies.stream()
                .filter(copy -> copies.stream().allMatch(other -> copy.log().covers(other.log())))
                .max(RECENCY);
    }

    /** The most recent log knows the voters. Another one may be left over from a move. */
    private static boolean hasMajority(List<SurvivingCopy> copies) {
        List<String> members = nodesOf(copies.stream().filter(SurvivingCopy::isMember));
        return mostRecent(copies)
                .filter(newest -> newest.quorums().stream()
                        .allMatch(voters ->
                                voters.stream().filter(members::contains).count()
                                        >= Math.max(voters.size() / 2 + 1, newest.fixedQuorum())))
                .isPresent();
    }

    private static RecoveryPlan continuedOn(SurvivingCopy chosen, List<SurvivingCopy> all) {
        if (!chosen.isMember()) {
            return refused(
                    chosen.group(),
                    "the copy on " + chosen.node() + " may be the most recent, but cannot be used: "
                            + Objects.requireNonNullElse(chosen.problem(), "it is joining or leaving")
                            + ". First start the nodes, which may repair it. If the group gets no leader, give this copy up"
                            + " with 'consenso remove-group', and repeat the command");
        }
        List<String> others = nodesOf(all.stream().filter(copy -> !copy.equals(chosen)));
        SurvivingCopy.LogEnd log = chosen.log();
        return new RecoveryPlan(chosen.group(), chosen.node(), log.index(), log.missing(), others, null);
    }

    static RecoveryPlan refused(String group, String reason) {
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Row;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides when a node that has started may become ready: when each copy that it has lost is replaced. So a rollout that waits
 * for each node never takes the data of a majority.
 *
 * <p>A new disk does not know what the old one had. So it also waits for each group whose row cannot tell who lacks a copy.
 */
final class MissingCopies {
    /** A directory of this size survives the loss of a disk. */
    private static final int DIRECTORY_COPIES = 3;

    private final Round round;
    private final Survey survey;
    private final Optional<Plan> plan;
    private final EarlierMoves earlierMoves;
    private final List<String> newDisks;
    private final List<String> arrived;
    private final int agreedCopies;

    /** Returns why nodes must wait, by node. Examines no row if all of them have had their answer. */
    static Map<String, String> reasons(Round round, Optional<Plan> plan, EarlierMoves earlierMoves) {
        Set<String> waiting = Set.copyOf(round.survey().nodesWhere(state -> !state.getHasAllCopies()));
        return waiting.isEmpty() ? Map.of() : new MissingCopies(round, plan, earlierMoves).reasons(waiting);
    }

    private MissingCopies(Round round, Optional<Plan> plan, EarlierMoves earlierMoves) {
        this.round = round;
        this.plan = plan;
        this.earlierMoves = earlierMoves;
        survey = round.survey();
        newDisks = survey.nodesWhere(state -> !state.getFilled());
        arrived = round.nodes().values().stream()
                .filter(NodeEntry::getJoined)
                .map(NodeEntry::getId)
                .toList();
        agreedCopies = survey.nodes().values().stream()
                .mapToInt(node -> node.state().getCopies())
                .reduce(round.settings().copies(), Math::min);
    }

    private Map<String, String> reasons(Set<String> waiting) {
        Map<String, String> reasons = new HashMap<>();
        boolean hasHeardAll = round.hasHeardAll();
        for (int partition = Names.DIRECTORY; partition < round.settings().count(); partition++) {
            Row row = round.table().row(partition);
            // A partition without any data has nothing to lose, and only its holders wait for a backup.
            if (!hasHeardAll || hasData(partition)) {
                awaited(row).stream()
                        .filter(waiting::contains)
                        .forEach(node -> reasons.computeIfAbsent(node, first -> reason(row, first)));
            }
        }
        return reasons;
    }

    private boolean hasData(int partition) {
        return survey.of(partition).values().stream().anyMatch(copy -> copy.getStage() != Holding.Stage.EMPTY);
    }

    private Set<String> awaited(Row row) {
        if (!round.isConfirmed(row)) {
            return Set.copyOf(newDisks);
        }
        Set<String> nodes = new HashSet<>(row.getLostList());
        nodes.addAll(Table.without(row.getHoldersList(), survey.at(row.getPartition(), Holding.Stage.MEMBER)));
        newVoters(row).filter(newDisks::contains).forEach(nodes::add);
        newDisks.stream()
                .filter(node -> earlierMoves.contains(survey.run(node), row))
                .forEach(nodes::add);
        if (row.getHoldersCount() + row.getLostCount() < copies(row) && hasNodesForAllCopies(row)) {
            newDisks.stream().filter(node -> !hasBrought(row, node)).forEach(nodes::add);
            plan.filter(any -> row.getWantedList().stream().allMatch(survey::answers))
                    .map(known -> Table.without(known.target(row.getPartition()), row.getHoldersList()))
                    .ifPresent(nodes::addAll);
        }
        return nodes;
    }

    /** Returns the nodes that may vote although the row lacks them. A step may have been taken back too late. */
    private Stream<String> newVoters(Row row) {
        return survey.of(row.getPartition()).values().stream()
                .flatMap(copy -> copy.getNewVotersList().stream())
                .filter(node -> !row.getHoldersList().contains(node));
    }

    /** Otherwise the number of copies is new, and the group cannot grow. */
    private boolean hasNodesForAllCopies(Row row) {
        return Table.holdersAnd(row, arrived).size() >= agreedCopies;
    }

    /** Returns how many copies the group can get. It does not grow for a node that has never come, or while nodes disagree. */
    private int copies(Row row) {
        if (row.getPartition() != Names.DIRECTORY) {
            return agreedCopies;
        }
        return Math.min(
                DIRECTORY_COPIES,
                plan.map(known -> known.directory().size())
                        .orElse(round.list().members().size()));
    }

    /** The node with the backup of a partition is ready while that spreads, so that clients can reach it. */
    private boolean hasBrought(Row row, String node) {
        Holding copy = survey.of(row.getPartition()).get(node);
        return row.getPartition() != Names.DIRECTORY
                && row.getHoldersList().contains(node)
                && copy != null
                && copy.getFoundAtStart();
    }

    private String reason(Row row, String node) {
        List<String> others = Table.without(Table.joining(row), List.of(node));
        return "waits until " + round.settings().group(row.getPartition()) + " has all its copies"
                + (others.isEmpty()
                        ? ""
                        : "; if that lasts, repair " + others + ", or take them from the wanted members");
    }
}

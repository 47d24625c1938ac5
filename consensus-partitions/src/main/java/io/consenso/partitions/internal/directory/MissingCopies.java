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
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides when a node that has started may become ready, so that a rollout never takes the data of a majority.
 *
 * <p>The rule: a node waits for each group that may count on a copy which the node lacks. A new disk does not know what the
 * old one had. So it waits for each move to it, and for each row that cannot tell who lacks a copy. Another node does so
 * only for the copies that it has lost. Only the committed row can rule a node out; a report that is missing or outdated cannot.
 */
final class MissingCopies {
    /** A directory of this size survives the loss of a disk. */
    private static final int DIRECTORY_COPIES = 3;

    private final ClusterView view;
    private final ReportIndex reportIndex;
    private final Optional<Plan> plan;
    private final Set<String> newDisks;

    /** The nodes that report a lost copy, by partition. */
    private final Map<Integer, Set<String>> losses = new HashMap<>();

    private final List<String> arrived;
    private final int agreedCopies;

    /**
     * Whether enough wanted nodes have joined to hold all copies. With fewer, nothing moves. A new node must not wait
     * for a move then, because a rollout may start the next node only when the new node is ready.
     */
    private final boolean hasEnoughNodes;

    /** Returns why nodes must wait, by node. Examines no row if all of them have had their answer. */
    static Map<String, String> reasons(ClusterView view, Optional<Plan> plan) {
        Set<String> waiting = Set.copyOf(view.reportIndex().nodesWhere(state -> !state.getHasAllCopies()));
        return waiting.isEmpty() ? Map.of() : new MissingCopies(view, plan).reasons(waiting);
    }

    /** Returns the new disks, except those that wait for a group without a leader, which can take any time. */
    static Set<String> soonReady(ClusterView view, Optional<Plan> plan) {
        MissingCopies missing = new MissingCopies(view, plan);
        Set<String> nodes = new HashSet<>(missing.newDisks);
        if (!nodes.isEmpty()) {
            missing.rows()
                    .filter(row -> view.reportIndex().leader(row).isEmpty())
                    .forEach(row -> nodes.removeAll(missing.awaited(row)));
        }
        return nodes;
    }

    private MissingCopies(ClusterView view, Optional<Plan> plan) {
        this.view = view;
        this.plan = plan;
        reportIndex = view.reportIndex();
        newDisks = new HashSet<>(reportIndex.nodesWhere(state -> !state.getFilled()));
        reportIndex.nodes().forEach((node, reported) -> {
            for (int partition : reported.state().getLostList()) {
                losses.computeIfAbsent(partition, _ -> new HashSet<>()).add(node);
            }
        });
        arrived = view.nodes().values().stream()
                .filter(NodeEntry::getJoined)
                .map(NodeEntry::getId)
                .toList();
        agreedCopies = reportIndex.nodes().values().stream()
                .mapToInt(node -> node.state().getCopies())
                .reduce(view.settings().copies(), Math::min);
        hasEnoughNodes = arrived.stream()
                        .filter(view.list().members().keySet()::contains)
                        .count()
                >= agreedCopies;
    }

    private Map<String, String> reasons(Set<String> waiting) {
        Map<String, String> reasons = new HashMap<>();
        for (Row row : rows().toList()) {
            for (String node : awaited(row)) {
                // One reason is enough, so later rows pass over fewer nodes.
                boolean isNewDisk = newDisks.remove(node);
                if (waiting.contains(node)) {
                    reasons.computeIfAbsent(node, first -> reason(row, first, isNewDisk));
                }
            }
        }
        return reasons;
    }

    /** A partition without any data has nothing to lose, and only its holders wait for a backup. */
    private Stream<Row> rows() {
        boolean hasHeardAll = view.hasHeardAll();
        return IntStream.range(Names.DIRECTORY, view.settings().count())
                .filter(partition -> !hasHeardAll || hasData(partition))
                .mapToObj(view.table()::row);
    }

    private boolean hasData(int partition) {
        return reportIndex.of(partition).values().stream().anyMatch(copy -> copy.getStage() != Holding.Stage.EMPTY);
    }

    private Set<String> awaited(Row row) {
        Set<String> emptied = new HashSet<>(newDisks);
        emptied.addAll(losses.getOrDefault(row.getPartition(), Set.of()));
        if (!view.isConfirmed(row)) {
            return emptied;
        }
        Set<String> nodes = new HashSet<>(row.getLostList());
        nodes.addAll(Table.without(row.getHoldersList(), reportIndex.at(row.getPartition(), Holding.Stage.MEMBER)));
        if (reportIndex.hasFailed(row)) {
            // Rule 10: these nodes have their data, and waiting would take their other partitions out of service.
            reportIndex.at(row.getPartition(), Holding.Stage.NOT_STARTED).stream()
                    .filter(node -> !emptied.contains(node))
                    .forEach(nodes::remove);
        }
        Table.joining(row).stream().filter(emptied::contains).forEach(nodes::add);
        if (row.getDoubt() != 0) {
            nodes.addAll(emptied);
        }
        row.getHoldersList().stream()
                .filter(holder ->
                        !reportIndex.answers(holder) || !view.survivors().contains(holder))
                .forEach(gone ->
                        newDisks.stream().filter(node -> mayReplace(node, gone)).forEach(nodes::add));
        if (row.getHoldersCount() + row.getLostCount() < copies(row) && hasNodesForAllCopies(row)) {
            newDisks.stream().filter(node -> !hasBrought(row, node)).forEach(nodes::add);
            plan.filter(_ -> row.getWantedList().stream().allMatch(reportIndex::answers))
                    .map(known -> Table.without(known.target(row.getPartition()), row.getHoldersList()))
                    .ifPresent(nodes::addAll);
        }
        return nodes;
    }

    /** A new id may have the place of a holder that is gone. The list of this leader may not show that yet. */
    private boolean mayReplace(String node, String holder) {
        Reports.NodeReport reported = reportIndex.nodes().get(node);
        boolean hasOtherList =
                reported != null && reported.state().getList() != view.list().digest();
        return hasEnoughNodes && (hasOtherList || !view.list().members().containsKey(holder));
    }

    /**
     * Returns whether there are enough nodes for all copies. If not, the configured number of copies is new, and the
     * group cannot grow to it yet.
     */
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
                        .orElse(view.list().members().size()));
    }

    /** The node with the backup of a partition is ready while that spreads, so that clients can reach it. */
    private boolean hasBrought(Row row, String node) {
        Holding copy = reportIndex.of(row.getPartition()).get(node);
        return row.getPartition() != Names.DIRECTORY
                && row.getHoldersList().contains(node)
                && copy != null
                && copy.getFoundAtStart();
    }

    private String reason(Row row, String node, boolean isNewDisk) {
        String group = view.settings().group(row.getPartition());
        if (isNewDisk && row.getDoubt() != 0) {
            return "has a new disk, and waits until " + group
                    + " has confirmed its members; if that lasts, see the status of that group";
        }
        List<String> others = Table.without(Table.joining(row), List.of(node));
        return "waits until " + group + " has all its copies"
                + (others.isEmpty()
                        ? ""
                        : "; if that lasts, repair " + others + ", or take them from the wanted members");
    }
}

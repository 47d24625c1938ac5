// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.plan.Planner;
import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Row;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where all copies should be in the end, and which nodes should lead. It is not stored: the next leader plans from the rows,
 * and so continues.
 *
 * @param zones the nodes that may hold copies, with their zones
 * @param basis what was known about them when the copies were placed
 * @param answering those of them that may lead
 */
record Plan(
        Map<String, String> zones,
        Basis basis,
        Set<String> answering,
        List<String> directory,
        List<List<String>> targets,
        List<List<String>> leaders) {

    /**
     * The condition of the nodes.
     *
     * @param usable those that answered and had space
     * @param isLimited whether more capacity might have led to another plan
     */
    record Basis(Set<String> usable, Set<String> unavailable, boolean isLimited) {}

    /** Returns the nodes that should hold copies. Rule 6: a silent one is among them, unless the operator has set a time. */
    static Map<String, String> eligible(ClusterView view, Collection<NodeEntry> nodes) {
        Map<String, String> zones = new TreeMap<>();
        nodes.stream()
                .filter(node -> node.getWanted() && node.getJoined())
                .forEach(node -> zones.put(node.getId(), node.getZone()));
        Map<String, String> rest = new TreeMap<>(zones);
        rest.keySet().removeAll(view.overdue());
        return new Planner(rest).blocker(view.settings().copies()).isEmpty() ? rest : zones;
    }

    /** @param rows those of the directory and of all partitions, in this order */
    static Plan of(ClusterView view, Map<String, String> zones, List<Row> rows, Capacities capacities) {
        // The founding waits for all nodes anyway.
        Planner planner =
                view.isFounded() ? new Planner(zones, capacities::of, capacities::sizeBytes) : new Planner(zones);
        int copies = view.settings().copies();
        List<List<String>> current =
                rows.stream().map(row -> origin(view, row, capacities)).toList();
        List<String> directory =
                new Planner(zones, capacities::forDirectory, _ -> 0).directory(current.getFirst(), copies);
        List<List<String>> targets = planner.copies(current.subList(1, current.size()), copies);
        Basis basis = new Basis(usable(view, zones).keySet(), view.unavailable(), planner.isLimited());
        return new Plan(zones, basis, Set.of(), directory, targets, List.of());
    }

    /** Returns where the copies are after the present step. A step to a node that cannot take it does not count. */
    private static List<String> origin(ClusterView view, Row row, Capacities capacities) {
        List<String> next = Table.refilled(row);
        List<String> awaited = Table.without(next, row.getHoldersList()).stream()
                .filter(node -> view.unavailable().contains(node) || capacities.lacksSpace(row, node))
                .toList();
        return awaited.isEmpty() || !view.isFounded() ? next : Table.without(Table.holdersAnd(row, next), awaited);
    }

    private static Map<String, String> usable(ClusterView view, Map<String, String> zones) {
        Map<String, String> usable = new TreeMap<>(zones);
        usable.keySet()
                .removeIf(node ->
                        !view.reportIndex().answers(node) || view.reportIndex().isFull(node));
        return usable;
    }

    /** Returns whether the plan suits these nodes. One that returns counts at once, and one that fails after some time. */
    boolean suits(ClusterView view, Map<String, String> eligible) {
        return zones.equals(eligible)
                && basis.unavailable().equals(view.unavailable())
                && basis.usable().containsAll(usable(view, zones).keySet());
    }

    /** Returns the nodes that are full, or have no space for a copy that they should get. */
    Set<String> shortOfSpace(ClusterView view, Capacities capacities) {
        Set<String> nodes = new TreeSet<>();
        zones.keySet().stream().filter(view.reportIndex()::isFull).forEach(nodes::add);
        for (Row row : view.table().rows().values()) {
            Table.without(target(row.getPartition()), row.getHoldersList()).stream()
                    .filter(node -> capacities.lacksSpace(row, node))
                    .forEach(nodes::add);
        }
        return nodes;
    }

    /** Returns this plan with leaders among the nodes that answer. A full node would hand leadership back. */
    Plan withLeaders(ClusterView view, List<Row> rows) {
        Map<String, String> candidates = usable(view, zones);
        if (!leaders.isEmpty() && candidates.keySet().equals(answering)) {
            return this;
        }
        List<List<String>> current = rows.stream()
                .skip(1)
                .map(row -> view.reportIndex().leader(row).stream().toList())
                .toList();
        return new Plan(
                zones,
                basis,
                candidates.keySet(),
                directory,
                targets,
                new Planner(candidates).leaders(current, targets));
    }

    List<String> target(int partition) {
        return partition == Names.DIRECTORY ? directory : targets.get(partition);
    }

    Optional<String> leader(int partition) {
        return partition == Names.DIRECTORY || leaders.isEmpty()
                ? Optional.empty()
                : leaders.get(partition).stream().findFirst();
    }
}

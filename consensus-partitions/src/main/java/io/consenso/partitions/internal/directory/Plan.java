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

/**
 * Where all copies should be in the end, and which nodes should lead. It is not stored: the next leader plans from the rows,
 * and so continues.
 *
 * @param zones the nodes that may hold copies, with their zones
 * @param answering those of them that may lead
 */
record Plan(
        Map<String, String> zones,
        Set<String> answering,
        List<String> directory,
        List<List<String>> targets,
        List<List<String>> leaders) {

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
    static Plan of(ClusterView view, Map<String, String> zones, List<Row> rows) {
        Planner planner = new Planner(zones);
        int copies = view.settings().copies();
        List<List<String>> current = rows.stream().map(Table::refilled).toList();
        return new Plan(
                zones,
                Set.of(),
                planner.directory(current.get(0), copies),
                planner.copies(current.subList(1, current.size()), copies),
                List.of());
    }

    /** Returns this plan with leaders among the nodes that answer. */
    Plan withLeaders(ClusterView view, List<Row> rows) {
        Map<String, String> candidates = new TreeMap<>(zones);
        candidates.keySet().removeIf(node -> !view.reportIndex().answers(node));
        if (!leaders.isEmpty() && candidates.keySet().equals(answering)) {
            return this;
        }
        List<List<String>> current = rows.stream()
                .skip(1)
                .map(row -> view.reportIndex().leader(row).stream().toList())
                .toList();
        return new Plan(
                zones, candidates.keySet(), directory, targets, new Planner(candidates).leaders(current, targets));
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

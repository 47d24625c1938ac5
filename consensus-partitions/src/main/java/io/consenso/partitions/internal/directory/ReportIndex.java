// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.NodeState;
import io.consenso.partitions.proto.Row;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What the nodes that are not silent say now, by partition. */
final class ReportIndex {
    private final SortedMap<String, Reports.NodeReport> nodes;
    private final Map<Integer, SortedMap<String, Holding>> partitions = new HashMap<>();

    ReportIndex(SortedMap<String, Reports.NodeReport> nodes) {
        this.nodes = nodes;
        nodes.forEach((node, reported) -> reported.holdings()
                .getPartitionsList()
                .forEach(holding -> partitions
                        .computeIfAbsent(holding.getPartition(), first -> new TreeMap<>())
                        .put(node, holding)));
    }

    SortedMap<String, Reports.NodeReport> nodes() {
        return nodes;
    }

    boolean answers(String node) {
        return nodes.containsKey(node);
    }

    boolean isFull(String node) {
        Reports.NodeReport reported = nodes.get(node);
        return reported != null && reported.isFull();
    }

    /** Returns whether a new copy of the partition runs, and has not reported that it is stuck. */
    boolean isMoving(Row row) {
        return Table.joining(row).stream()
                .map(node -> of(row.getPartition()).getOrDefault(node, Holding.getDefaultInstance()))
                .anyMatch(copy -> copy.getStage() != Holding.Stage.NOT_STARTED
                        && copy.getProblem().isEmpty());
    }

    List<String> nodesWhere(Predicate<NodeState> test) {
        return nodes.entrySet().stream()
                .filter(node -> test.test(node.getValue().state()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the run of a node that answers. */
    long run(String node) {
        return Objects.requireNonNull(nodes.get(node)).holdings().getRun();
    }

    /** Returns the nodes that have anything of the partition, even an empty replica. */
    SortedMap<String, Holding> of(int partition) {
        return partitions.getOrDefault(partition, Collections.emptySortedMap());
    }

    List<String> at(int partition, Holding.Stage stage) {
        return of(partition).entrySet().stream()
                .filter(held -> held.getValue().getStage() == stage)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether a node has, or may have, data of a group that was formed. */
    boolean hasGroup(int partition) {
        return of(partition).values().stream()
                .map(Holding::getStage)
                .anyMatch(stage -> stage != Holding.Stage.EMPTY
                        && stage != Holding.Stage.RESTORED
                        && stage != Holding.Stage.FOUNDING);
    }

    /** Returns the newest leader of the group and the history in the row. */
    Optional<String> leader(Row row) {
        return of(row.getPartition()).entrySet().stream()
                .filter(held -> held.getValue().getLeads() && row.hasIdentity())
                .filter(held -> Identities.confirms(held.getValue().getIdentity(), row.getIdentity()))
                .max(Comparator.comparingLong(held -> held.getValue().getEpoch()))
                .map(Map.Entry::getKey);
    }

    /** Returns whether the leader and a majority of the holders have answered the present doubt of the row. */
    boolean clearsDoubt(Row row) {
        List<String> clearing = row.getHoldersList().stream()
                .filter(node -> of(row.getPartition())
                                .getOrDefault(node, Holding.getDefaultInstance())
                                .getClearedDoubt()
                        == row.getDoubt())
                .toList();
        return 2 * clearing.size() > row.getHoldersCount()
                && leader(row).filter(clearing::contains).isPresent();
    }

    /** Returns whether the partition itself has failed. Neither a single copy nor silent nodes show that. */
    boolean hasFailed(Row row) {
        long failed = of(row.getPartition()).entrySet().stream()
                .filter(held ->
                        held.getValue().getFailed() && row.getHoldersList().contains(held.getKey()))
                .count();
        return failed > Math.max(1, row.getHoldersCount() / 2);
    }

    boolean isReady(int partition, String node) {
        Holding holding = of(partition).get(node);
        return holding != null && holding.getReady();
    }

    /** Returns whether a node knows that the founding has ended, or has a backup, which shows the same. */
    boolean showsFounded() {
        return nodes.values().stream()
                .anyMatch(reported -> reported.state().getFounded()
                        || reported.holdings().getPartitionsList().stream()
                                .anyMatch(holding -> holding.getStage() == Holding.Stage.RESTORED
                                        && holding.getPartition() != Names.DIRECTORY));
    }
}

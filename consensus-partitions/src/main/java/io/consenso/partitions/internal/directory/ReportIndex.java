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
    private final Map<Integer, Long> sizes = new HashMap<>();

    ReportIndex(SortedMap<String, Reports.NodeReport> nodes) {
        this.nodes = nodes;
        nodes.forEach((node, reported) -> {
            for (Holding copy : reported.holdings().getPartitionsList()) {
                partitions
                        .computeIfAbsent(copy.getPartition(), _ -> new TreeMap<>())
                        .put(node, copy);
                sizes.merge(copy.getPartition(), copy.getSizeBytes(), Math::max);
            }
        });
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
                .map(node -> holding(row, node))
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
                .filter(node -> holding(row, node).getClearedDoubt() == row.getDoubt())
                .toList();
        return 2 * clearing.size() > row.getHoldersCount()
                && leader(row).filter(clearing::contains).isPresent();
    }

    /** Returns whether the partition itself has failed. Neither a single copy nor silent nodes show that. */
    boolean hasFailed(Row row) {
        return failedHolders(row).size() > Math.max(1, row.getHoldersCount() / 2);
    }

    List<String> failedHolders(Row row) {
        return row.getHoldersList().stream()
                .filter(node -> holding(row, node).getFailed())
                .toList();
    }

    private Holding holding(Row row, String node) {
        return of(row.getPartition()).getOrDefault(node, Holding.getDefaultInstance());
    }

    /** Returns the size of the largest copy of a partition. */
    long sizeBytes(int partition) {
        return sizes.getOrDefault(partition, 0L);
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

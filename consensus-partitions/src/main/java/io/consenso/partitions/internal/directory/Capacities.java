// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.plan.Capacity;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Row;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What each node can take, according to the reports and the moves in progress. A silent node takes nothing. */
final class Capacities {
    private final ClusterView view;
    private final Map<String, Capacity> reported = new HashMap<>();
    private final Map<String, Long> incomingBytes = new HashMap<>();

    Capacities(ClusterView view, List<Row> rows) {
        this.view = view;
        view.reportIndex().nodes().forEach(this::add);
        rows.forEach(row -> Table.joining(row).forEach(node -> reserve(row, node)));
    }

    private void add(String node, Reports.NodeReport report) {
        long usedBytes = 0;
        int copies = 0;
        for (Holding copy : report.holdings().getPartitionsList()) {
            if (copy.getPartition() != Names.DIRECTORY) {
                // A copy that has not loaded reports no size, but takes its space.
                usedBytes += sizeBytes(copy.getPartition());
                copies++;
            }
        }
        // A full node gives away a tenth of its copies at a time, since that may free enough space.
        int copiesMax = view.unavailable().contains(node) ? copies * 9 / 10 : Integer.MAX_VALUE;
        reported.put(
                node,
                report.state().hasFreeBytes()
                        ? new Capacity(report.state().getFreeBytes(), usedBytes, copiesMax)
                        : Capacity.UNLIMITED);
    }

    /** Returns the space that a copy needs. The directory may use the reserve, so it needs none. */
    long sizeBytes(int partition) {
        return partition == Names.DIRECTORY ? 0 : view.reportIndex().sizeBytes(partition);
    }

    /** Counts a copy that moves to the node. The part that has arrived counts twice until the move ends. */
    void reserve(Row row, String node) {
        incomingBytes.merge(node, sizeBytes(row.getPartition()), Long::sum);
    }

    Capacity of(String node) {
        return reported.getOrDefault(node, Capacity.NONE).after(incomingBytes.getOrDefault(node, 0L));
    }

    /** The directory is small, so any free space is enough. It leaves a disk that stays full. */
    Capacity forDirectory(String node) {
        Capacity capacity = reported.getOrDefault(node, Capacity.NONE);
        return new Capacity(capacity.freeBytes(), 0, capacity.copiesMax() < Integer.MAX_VALUE ? 0 : 1);
    }

    /** Returns whether a move to the node may begin now. */
    boolean fits(Row row, String node) {
        return of(node).fits(sizeBytes(row.getPartition()));
    }

    /**
     * Returns whether the node answers, and has no space for a new copy even without other moves. A copy that is arriving
     * already takes some of the space, so it counts only when it is stuck.
     */
    boolean lacksSpace(Row row, String node) {
        return !reported.getOrDefault(node, Capacity.UNLIMITED).fits(sizeBytes(row.getPartition()))
                && !(row.getWantedList().contains(node) && view.reportIndex().isMoving(row));
    }
}

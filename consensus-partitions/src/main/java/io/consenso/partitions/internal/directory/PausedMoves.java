// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.proto.NodeEntry;
import io.consenso.partitions.proto.Row;
import java.util.List;
import java.util.Optional;

/** During a pause, a group begins a step only to get back a copy that it has lost. */
final class PausedMoves {
    private PausedMoves() {}

    private static boolean isPaused(ClusterView view) {
        return view.table().header().getPause().getPaused();
    }

    /** Returns whether the row may take its next step. One that has begun may still be corrected or withdrawn. */
    static boolean allows(ClusterView view, Row row, List<String> target) {
        return !isPaused(view)
                || !row.getHoldersList().equals(row.getWantedList())
                || row.getHoldersCount() < target.size()
                || row.getHoldersList().stream().anyMatch(node -> isGone(view, row, node));
    }

    /** Rule 6: a wanted node that is silent may only be restarting. */
    private static boolean isGone(ClusterView view, Row row, String node) {
        ReportIndex reports = view.reportIndex();
        boolean isDown = !reports.answers(node) || reports.failedHolders(row).contains(node);
        return view.overdue().contains(node)
                || (isDown && !view.list().members().containsKey(node));
    }

    static Optional<String> advice(ClusterView view) {
        if (!isPaused(view)) {
            return Optional.empty();
        }
        List<String> draining = view.table().header().getNodesList().stream()
                .filter(node -> !node.getWanted())
                .map(NodeEntry::getId)
                .filter(view.reportIndex()::answers)
                .toList();
        return Optional.of("moves are paused" + (draining.isEmpty() ? "" : ", so the drain of " + draining + " waits")
                + "; to continue, run 'consenso resume-moves'");
    }
}

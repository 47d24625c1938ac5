// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trial.internal.environment.Environment;
import java.io.UncheckedIOException;
import java.util.Optional;

/** The length of the longest snapshot that a running node has of the first group. */
public record SnapshotSize(long bytes) {
    public static SnapshotSize of(SimulatedCluster<?> cluster) {
        return new SnapshotSize(cluster.nodes().stream()
                .filter(SimulatedNode::isUp)
                .flatMap(node -> newestSnapshot(node.storage()).stream())
                .mapToLong(SnapshotStore.Stored::length)
                .max()
                .orElse(0));
    }

    /** Returns the number of pieces in which a peer fetches it. */
    public long pieces(Environment environment) {
        return bytes / environment.options().snapshotChunkBytes();
    }

    /** Returns nothing while the description of the snapshot is damaged. */
    private static Optional<SnapshotStore.Stored> newestSnapshot(Storage storage) {
        try {
            return storage.snapshots(Environment.FIRST_GROUP).latest();
        } catch (UncheckedIOException e) {
            if (storage.damage(Environment.FIRST_GROUP).isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }
}

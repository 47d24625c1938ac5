// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.DiskState;
import io.consenso.PeerId;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trial.internal.environment.Environment;
import java.io.File;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Measures the longest snapshot that a running node has of the first group. */
public final class SnapshotSize {
    private final SimulatedCluster<?> cluster;
    private final Map<PeerId, Storage> replaced = new HashMap<>();

    public SnapshotSize(SimulatedCluster<?> cluster) {
        this.cluster = cluster;
    }

    /** Records the storage that a process uses instead of the simulated one, and returns it. */
    public Storage watch(SimulatedNode node, Storage storage) {
        replaced.put(node.peer(), storage);
        return storage;
    }

    public long bytes() {
        return cluster.nodes().stream()
                .filter(SimulatedNode::isUp)
                .flatMap(node -> newestSnapshot(storageOf(node)).stream())
                .mapToLong(SnapshotStore.Stored::length)
                .max()
                .orElse(0);
    }

    /** Leaves a replaced storage alone until its replica has started, because asking for a group may create it. */
    private Storage storageOf(SimulatedNode node) {
        return cluster.replica(node.peer()).isPresent()
                ? replaced.getOrDefault(node.peer(), node.storage())
                : node.storage();
    }

    /** Returns the number of pieces in which a peer fetches it. */
    public long pieces(Environment environment) {
        return bytes() / environment.options().snapshotChunkBytes();
    }

    /** Also counts the files of a state on disk, of which the stored snapshot has only the list. */
    public long piecesWithFiles(Environment environment) {
        long files = cluster.nodes().stream()
                .filter(node ->
                        node.isUp() && cluster.replica(node.peer()).isPresent() && !cluster.isWitness(node.peer()))
                .filter(node ->
                        cluster.machine(node.peer()).feature(DiskState.class).isPresent())
                .flatMap(node -> storageOf(node).stateDirectory(Environment.FIRST_GROUP).stream())
                .map(root -> root.resolve("files").toFile().listFiles())
                .mapToLong(all ->
                        all == null ? 0 : Stream.of(all).mapToLong(File::length).sum())
                .max()
                .orElse(0);
        return (bytes() + files) / environment.options().snapshotChunkBytes();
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

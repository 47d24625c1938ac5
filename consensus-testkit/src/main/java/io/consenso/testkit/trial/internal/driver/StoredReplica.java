// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.driver;

import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What a replica has stored, but without its log.
 *
 * @param files the files of a snapshot that is a directory, by their paths below the directory of the state
 */
record StoredReplica(
        long storageId, Bytes hardState, SnapshotMeta meta, Bytes snapshot, SortedMap<String, Bytes> files) {
    /** A replica builds the directory with this prefix anew at each start. */
    private static final String LIVE = "live-";

    /** Copies the disk of the only member, which has a snapshot. */
    static StoredReplica of(SimulatedCluster<?> group) throws IOException {
        SimulatedNode node = group.nodes().getFirst();
        Storage storage = node.storage();
        SnapshotStore snapshots = storage.snapshots(group.name());
        SnapshotStore.Stored latest = snapshots.latest().orElseThrow();
        return new StoredReplica(
                storage.storageId(),
                storage.log(group.name()).hardState().orElseThrow(),
                latest.meta(),
                snapshots.read(latest, 0, Math.toIntExact(latest.length())),
                files(node.disk().stateDirectory(group.name())));
    }

    private static SortedMap<String, Bytes> files(Path root) throws IOException {
        SortedMap<String, Bytes> files = new TreeMap<>();
        if (Files.isDirectory(root)) {
            collect(root, root, files);
        }
        return files;
    }

    private static void collect(Path root, Path directory, SortedMap<String, Bytes> files) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            for (Path child : children.toList()) {
                String name = root.relativize(child).toString().replace(File.separatorChar, '/');
                if (Files.isRegularFile(child)) {
                    files.put(name, Bytes.wrap(Files.readAllBytes(child)));
                } else if (!name.startsWith(LIVE)) {
                    collect(root, child, files);
                }
            }
        }
    }

    /** Fills the disk of the only member, which has not started. */
    void writeLog(SimulatedCluster<?> group, List<Entry> entries) throws IOException {
        group.storage((_, simulated) -> new ForwardingStorage(simulated) {
            @Override
            public long storageId() {
                return StoredReplica.this.storageId;
            }
        });
        Log.Batch all = new Log.Batch(Optional.of(hardState), OptionalLong.empty(), entries, Optional.empty());
        group.nodes().getFirst().storage().write(List.of(new Storage.GroupBatch(group.name(), all)));
    }

    /** Adds the snapshot to that disk. */
    void writeSnapshot(SimulatedCluster<?> group) throws IOException {
        SimulatedNode node = group.nodes().getFirst();
        try (SnapshotStore.Writing writing =
                node.storage().snapshots(group.name()).create(meta)) {
            snapshot.writeTo(writing.out());
            writing.commit();
        }
        for (Map.Entry<String, Bytes> file : files.entrySet()) {
            Path root = node.disk().stateDirectory(group.name()).normalize();
            Path path = root.resolve(file.getKey()).normalize();
            if (!path.startsWith(root)) {
                throw new IOException("the file " + file.getKey() + " is outside of the snapshot");
            }
            Files.createDirectories(Objects.requireNonNull(path.getParent()));
            Files.write(path, file.getValue().toArray());
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.cli.Consenso;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.partitions.proto.NodeRecord;
import io.consenso.partitions.proto.TableChange;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Storage;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks samples of partitions: the placement, the partition of a key, and the values of each copy. */
final class PartitionsCheck {
    private PartitionsCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        Path backup = sample.resolve(Parcels.GROUP + ".backup");
        if (Files.exists(backup)) {
            // The partitions spread from this node.
            List<String> restore = List.of("restore", backup.toString(), "--id=a", "--data=" + sample.resolve("a"));
            assertThat(Consenso.execute("consenso", restore))
                    .as("the exit code of restore")
                    .isZero();
        } else {
            StorageCheck.checkAll(sample, expected);
        }
        checkStoredPauses(sample, expected);
        checkSetIds(sample, expected);
        checkAndRestart(sample, expected);
    }

    private static void checkStoredPauses(Path sample, Expected expected) throws Exception {
        for (var requests : expected.below("pause requests/").entrySet()) {
            try (Storage storage = StorageCheck.open(sample, expected, requests.getKey());
                    InputStream in = StorageCheck.openSnapshot(storage, Parcels.GROUP + ".directory")) {
                assertThat(SnapshotHeader.parseDelimitedFrom(in).getVersion().getLibrary())
                        .isGreaterThanOrEqualTo(5);
                assertThat(TableChange.parseFrom(in).getHeader().getPause().getVersion())
                        .as("the requests to pause or resume in the snapshot of %s", requests.getKey())
                        .hasToString(requests.getValue());
            }
        }
    }

    /** Reads the records before the start, because a running node would derive a missing id again. */
    private static void checkSetIds(Path sample, Expected expected) throws Exception {
        for (var id : expected.below("set id/").entrySet()) {
            try (SampleNodes nodes = new SampleNodes(sample, expected)) {
                Bytes record = new NodeAccess(nodes.open(id.getKey()))
                        .readRecord(Parcels.GROUP + ".node")
                        .orElseThrow();
                assertThat(NodeRecord.parseFrom(record.toArray()).getSetId())
                        .as("the id of the set on %s", id.getKey())
                        .hasToString(id.getValue());
            }
        }
    }

    private static void checkAndRestart(Path sample, Expected expected) throws Exception {
        Map<String, List<String>> written = new TreeMap<>();
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            Map<String, Partitions> partitions = start(nodes);
            checkKeys(partitions.get("a"), expected);
            Placement placement = awaitPlacement(partitions);
            assertThat(placement.areMovesPaused())
                    .as("whether the moves are paused")
                    .isEqualTo(expected.find("paused").isPresent());
            for (Placement.Partition partition : placement.partitions()) {
                expected.find("holders/" + partition.group())
                        .ifPresent(holders -> assertThat(partition.holders())
                                .as("the holders of %s", partition.group())
                                .hasToString(holders));
                List<Replica> copies = copies(partition, partitions);
                for (Replica copy : copies) {
                    ParcelsCheck.checkReplica(copy, expected);
                }
                written.put(partition.group(), ParcelsCheck.write(copies.getFirst()));
            }
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            Map<String, Partitions> partitions = start(nodes);
            for (Placement.Partition partition : awaitPlacement(partitions).partitions()) {
                for (Replica copy : copies(partition, partitions)) {
                    assertThat(ParcelValues.of(copy))
                            .as("the values of %s after a restart", partition.group())
                            .isEqualTo(written.get(partition.group()));
                }
            }
        }
    }

    private static Map<String, Partitions> start(SampleNodes nodes) throws Exception {
        return nodes.startPartitions(_ -> Parcels.of(Parcels.GROUP, Parcels.Build.CORRECT));
    }

    private static void checkKeys(Partitions partitions, Expected expected) {
        expected.below("partition of/")
                .forEach((key, number) -> assertThat(PartitionCalls.partitionOf(Bytes.ofUtf8(key), partitions.count()))
                        .as("the partition of %s", key)
                        .hasToString(number));
    }

    private static Placement awaitPlacement(Map<String, Partitions> partitions) throws Exception {
        Partitions a = partitions.get("a");
        Waiting.until(
                "all nodes are ready, and nothing moves",
                () -> partitions.values().stream()
                                .allMatch(node -> node.health().isReady())
                        && Waiting.get(a.placement()).isSettled());
        return Waiting.get(a.placement());
    }

    private static List<Replica> copies(Placement.Partition partition, Map<String, Partitions> partitions) {
        List<Replica> copies = new ArrayList<>();
        partition
                .holders()
                .forEach(holder ->
                        copies.add(partitions.get(holder.value()).replicas().get(partition.number())));
        assertThat(copies).as("the copies of %s", partition.group()).hasSize(3).doesNotContainNull();
        return copies;
    }
}

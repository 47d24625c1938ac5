// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.cli.Consenso;
import io.consenso.examples.DirectoryTree;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes partitions of {@link Parcels} that began on three nodes and have spread to a fourth. */
final class PartitionsProgram {
    private static final int COUNT = 4;
    private static final List<String> NODES = List.of("a", "b", "c", "d");

    private final Draft draft;
    private final Map<String, InetSocketAddress> addresses = new TreeMap<>();
    private final Map<String, Release> nodes = new TreeMap<>();
    private final Map<String, Partitions> partitions = new TreeMap<>();

    private PartitionsProgram(Draft draft) throws Exception {
        this.draft = draft;
        NODES.forEach(id -> addresses.put(id, Cluster.freeAddress()));
        draft.expectSetup("default", NODES, List.of(Parcels.GROUP));
        draft.expect("partitions", COUNT);
        draft.expect("wanted", wanted(NODES));

        start(NODES.subList(0, 3));
        round("early");
        stop(NODES.subList(0, 3));
        start(NODES);
        WriteSamples.await(
                () -> placement().isSettled() && partitions.get("d").replicas().size() == 3);
        round("late");
        expectValues();
    }

    interface Step {
        void run(Map<String, Partitions> nodes) throws Exception;
    }

    static void directories(Draft draft) throws Exception {
        directories(draft, nodes -> {});
    }

    /** Runs the step and closes d, which takes snapshots then. Leaves the others running. */
    static void directories(Draft draft, Step last) throws Exception {
        PartitionsProgram program = new PartitionsProgram(draft);
        last.run(program.partitions);
        for (Placement.Partition partition : program.placement().partitions()) {
            draft.expect("holders/" + partition.group(), partition.holders());
        }
        for (String id : NODES) {
            Partitions local = program.partitions.get(id);
            draft.expect(
                    "groups/" + id,
                    Stream.concat(local.directory().stream(), local.replicas().values().stream())
                            .map(Replica::group)
                            .collect(Collectors.joining(" ")));
        }
        program.stop(List.of("d"));
    }

    /** Replaces the nodes by the file of {@code consenso backup}. */
    static void backup(Draft draft) throws Exception {
        PartitionsProgram program = new PartitionsProgram(draft);
        String file = draft.directory().resolve(Parcels.GROUP + ".backup").toString();
        String at = "--at=127.0.0.1:" + program.addresses.get("a").getPort();
        if (Consenso.execute("consenso", List.of("backup", file, at, "--timeout=300", "--group=" + Parcels.GROUP))
                != 0) {
            throw new IOException("the backup has failed");
        }
        program.stop(NODES);
        for (String id : NODES) {
            DirectoryTree.delete(draft.directory().resolve(id));
        }
    }

    private String wanted(List<String> ids) {
        return ids.stream()
                .map(id -> id + "=127.0.0.1:" + addresses.get(id).getPort())
                .collect(Collectors.joining(","));
    }

    private void start(List<String> ids) throws Exception {
        for (String id : ids) {
            PeerId self = PeerId.of(id);
            nodes.put(
                    id,
                    new Release(
                            self,
                            Map.of(self, addresses.get(id)),
                            draft.directory().resolve(id)));
            partitions.put(
                    id,
                    Partitions.builder(Parcels.GROUP)
                            .partitions(COUNT)
                            .engine(OperatorProgram.engine(draft))
                            .options(Release.options(Cluster.CENTURY)
                                    .snapshotOnClose(true)
                                    .build())
                            .stateMachine(number -> Parcels.of(Parcels.GROUP, Parcels.Build.CORRECT))
                            .start(nodes.get(id).node, WantedMembers.of(wanted(ids))));
        }
        WriteSamples.await(() ->
                partitions.values().stream().allMatch(each -> each.health().isReady()));
    }

    private void stop(List<String> ids) throws IOException {
        for (String id : ids) {
            partitions.remove(id).close();
            nodes.remove(id).close();
        }
    }

    private Placement placement() throws Exception {
        return partitions.get("a").placement().get();
    }

    private void round(String round) throws Exception {
        for (int number = 0; number < COUNT; number++) {
            ParcelsProgram.round(partitions.get("a").partition(number), round + number, 1);
        }
    }

    private void expectValues() throws Exception {
        for (int key = 0; key < 16; key++) {
            draft.expect("partition of/key-" + key, PartitionCalls.partitionOf(Bytes.ofUtf8("key-" + key), COUNT));
        }
        for (Placement.Partition partition : placement().partitions()) {
            Partitions holder = partitions.get(partition.holders().get(0).value());
            ParcelsProgram.expectValues(draft, holder.replicas().get(partition.number()));
        }
    }
}

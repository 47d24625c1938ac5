// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.restore.RestoreTarget;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.proto.OverruledReply;
import io.consenso.runtime.proto.RuntimeState;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** Writes what library version 5 adds to the stored data. */
final class Version5Program {
    private Version5Program() {}

    /** Only a takes a snapshot, so b keeps the whole log. */
    static void fees(Draft draft) throws Exception {
        List<String> nodes = List.of("a", "b");
        Cluster cluster = new Cluster(draft, nodes, List.of(Fees.GROUP));
        for (String id : nodes) {
            cluster.start(id, Cluster.CENTURY, group -> new Fees());
        }
        parkAroundSnapshot(cluster.replica("a", Fees.GROUP));
    }

    private static void parkAroundSnapshot(Replica a) throws Exception {
        park(a, "early");
        a.checkpoint().get();
        park(a, "late");
        // This entry seals the outcome of the last timer.
        a.typed(Fees.SCHEMA).propose(new Fees.SetRate("still no number")).get();
    }

    private static void park(Replica replica, String name) throws Exception {
        replica.typed(Fees.SCHEMA).propose(new Fees.SetRate("no number")).get();
        replica.typed(Fees.SCHEMA)
                .propose(new Fees.Open(name, new Fees.Fee(0L)))
                .get();
        WriteSamples.await(() -> replica.timers(name, "").get().get(0).millis() > Long.MAX_VALUE / 2);
    }

    /** Leaves the archive of a, a node with a complete restore of it, and one whose restore has only begun. */
    static void archive(Draft draft) throws Exception {
        String location = draft.directory().resolve("archive").toString();
        ReplicaOptions options =
                Release.options(Cluster.CENTURY).archive(location).build();
        Cluster cluster = new Cluster(draft, List.of("a"), List.of(Fees.GROUP));
        cluster.start("a", cluster.founders, Cluster.CENTURY, group -> new Fees(), builder -> builder.options(options));
        Replica a = cluster.replica("a", Fees.GROUP);
        parkAroundSnapshot(a);
        try (ArchiveStore store = ArchiveStore.open(location);
                Storage restored = open(draft, "restored");
                Storage interrupted = open(draft, "interrupted")) {
            WriteSamples.await(() -> {
                var history =
                        new Archive(store).history(Fees.GROUP, a.identity().orElseThrow());
                return !history.snapshots().isEmpty()
                        && history.end().index() >= a.status().appliedIndex();
            });
            cluster.stop("a");
            Backup.restoreArchive(store, "latest", "", restored, Fees.GROUP, PeerId.of("restored"));
            new RestoreTarget(interrupted, Fees.GROUP, PeerId.of("interrupted")).reserve();
        }
        addIncidents(draft);
    }

    /** Edits the hard state of a, because a replica stores these fields only after a divergence or a second founding. */
    private static void addIncidents(Draft draft) throws Exception {
        try (Storage storage = open(draft, "a")) {
            var reply = OverruledReply.newBuilder()
                    .setText("the replies for entry 7")
                    .setTimeMillis(1_798_761_600_000L);
            Bytes stored = storage.log(Fees.GROUP).hardState().orElseThrow();
            RuntimeState state = RuntimeState.parseFrom(stored.toArray()).toBuilder()
                    .setRival("b")
                    .addOverruled(reply)
                    .build();
            var batch = new Log.Batch(
                    Optional.of(Bytes.wrap(state.toByteArray())), OptionalLong.empty(), List.of(), Optional.empty());
            storage.write(List.of(new Storage.GroupBatch(Fees.GROUP, batch)));
            draft.expect("engine name", state.getEngineName());
            draft.expect("rival", state.getRival());
            draft.expect("overruled", reply.getText() + " at " + reply.getTimeMillis());
        }
    }

    private static Storage open(Draft draft, String id) throws Exception {
        return Release.openStorage(draft.directory().resolve(id), PeerId.of(id), "default");
    }

    /** All nodes take a snapshot in a migration that has never stopped. The test leaves c down. */
    static void runningMigration(Draft draft) throws Exception {
        List<String> nodes = List.of("a", "b", "c");
        int parts = 3;
        Cluster cluster = new Cluster(draft, nodes, List.of(PartCounter.GROUP));
        for (String id : nodes) {
            cluster.start(id, Cluster.CENTURY, group -> new PartCounter(1));
        }
        for (String id : nodes) {
            Replica replica = cluster.replica(id, PartCounter.GROUP);
            WriteSamples.await(
                    () -> replica.migration().map(MigrationStatus::rowsDone).orElse(0L) >= parts);
            replica.checkpoint().get();
        }
        draft.expect("parts", parts);
        draft.expect("left", "c");
    }

    static void stoppedMigration(Draft draft) throws Exception {
        ParcelsProgram.migrating(draft);
        draft.expect("logged problem", "this build cannot convert");
    }

    static void pausedPartitions(Draft draft) throws Exception {
        PartitionsProgram.directories(draft, nodes -> pause(draft, nodes));
    }

    /** Leaves the number of two requests in the snapshots of the directory, and the third request in its log. */
    private static void pause(Draft draft, Map<String, Partitions> nodes) throws Exception {
        nodes.get("a").pauseMoves().get();
        nodes.get("a").resumeMoves().get();
        List<Replica> directory = nodes.values().stream()
                .flatMap(node -> node.directory().stream())
                .toList();
        long resumed = directory.stream()
                .mapToLong(each -> each.status().appliedIndex())
                .max()
                .orElseThrow();
        for (Replica replica : directory) {
            WriteSamples.await(() -> replica.status().appliedIndex() >= resumed);
            replica.checkpoint().get();
            // Node d takes another snapshot when it is closed.
            if (!replica.node().self().value().equals("d")) {
                draft.expect("pause requests/" + replica.node().self(), 2);
            }
        }
        for (String id : nodes.keySet()) {
            draft.expect(
                    "set id/" + id, directory.get(0).identity().orElseThrow().groupId());
        }
        draft.expect("paused", nodes.get("a").pauseMoves().get().areMovesPaused());
    }
}

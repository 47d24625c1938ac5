// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.partitions.Partitions;
import io.consenso.runtime.Replica;
import java.util.List;
import java.util.Map;

/** Writes what library version 5 adds to logs and snapshots. It is compiled with the programs of the last release. */
public final class NextSamples {
    private static final Map<String, WriteSamples.Program> PROGRAMS = Map.of(
            "fees", NextSamples::fees,
            "parcels-migrating", ParcelsProgram::migrating,
            "parcels-migrated", ParcelsProgram::migrated,
            "partitions-paused", draft -> PartitionsProgram.directories(draft, nodes -> pause(draft, nodes)));

    private NextSamples() {}

    public static void main(String[] args) throws Exception {
        WriteSamples.run(NextSamples.class, PROGRAMS, args);
    }

    /** Only a takes a snapshot, so b keeps the whole log. */
    private static void fees(Draft draft) throws Exception {
        List<String> nodes = List.of("a", "b");
        Cluster cluster = new Cluster(draft, nodes, List.of(Fees.GROUP));
        for (String id : nodes) {
            cluster.start(id, Cluster.CENTURY, group -> new Fees());
        }
        Replica a = cluster.replica("a", Fees.GROUP);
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
        }
        draft.expect("paused", nodes.get("a").pauseMoves().get().areMovesPaused());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.client.Client;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.tests.compatibility.Parcels.Build;
import io.consenso.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import io.consenso.ReplicatedState;

/** Writes samples of groups that are held below library version 6. Only 0.8 can run it. */
final class HeldProgram {
    private static final List<String> NODES = List.of("a", "b");
    private static final List<String> STYLES = List.of("active", "semi-active", "passive");

    static final Map<String, WriteSamples.Program> PROGRAMS = Map.ofEntries(
            Map.entry("ledger-held-2", draft -> ledgers(draft, 0, v(1, 1), v(2, 2))),
            Map.entry("ledger-held-3", draft -> ledgers(draft, 2, v(1, 1), v(3, 1), v(3, 2))),
            Map.entry("ledger-rising", draft -> ledgers(draft, 1, v(1, 1), v(2, 1), v(3, 1), v(3, 2), v(4, 2), v(5, 2))),
            Map.entry("ledger-witness-held-3", held(3, OperatorProgram::witness)),
            Map.entry("ledger-imported-held-1", held(1, HeldProgram::importAndStart)),
            Map.entry("imported", HeldProgram::importOnly),
            Map.entry("parcels-rising", HeldProgram::parcels),
            Map.entry("parcels-migrating-held-4", held(4, ParcelsProgram::migrating)),
            Map.entry("parcels-migrating-held-5", held(4, HeldProgram::stoppedIn4And5)),
            Map.entry("migration-held-4", held(4, HeldProgram::runningMigration)),
            Map.entry("migration-held-5", held(5, Version5Program::runningMigration)),
            Map.entry("diverged-held-3", held(3, draft -> diverged(draft, 1))),
            Map.entry("diverged-held-5", held(5, draft -> diverged(draft, 2))),
            Map.entry("timers-held-4", held(4, HeldProgram::lostTimer)),
            Map.entry("partitions-held-4", held(4, PartitionsProgram::directories)),
            Map.entry("partitions-held-5", held(5, PartitionsProgram::directories)));

    private HeldProgram() {}

    private static Version v(int library, int application) {
        return new Version(library, application);
    }

    private static WriteSamples.Program held(int library, WriteSamples.Program program) {
        return draft -> {
            Release.library = library;
            program.write(draft);
        };
    }

    private static void start(
            Cluster cluster,
            List<String> ids,
            Version version,
            Function<String, ReplicatedState> states)
            throws Exception {
        Release.library = version.library();
        ReplicaOptions options =
                Release.options(Cluster.CENTURY).version(version.application()).build();
        for (String id : ids) {
            cluster.start(id, cluster.founders, Cluster.CENTURY, states, builder -> builder.options(options));
        }
        for (String group : cluster.groups) {
            for (String id : ids) {
                WriteSamples.await(
                        () -> cluster.replica(id, group).status().version().equals(version));
            }
        }
    }

    /** Writes under each version, also with a remote client that closes its session. Only a takes a snapshot. */
    private static void ledgers(Draft draft, int snapshotStep, Version... steps) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of("active", "semi-active", "passive", DiskLedger.GROUP));
        for (int step = 0; step < steps.length; step++) {
            if (step > 0) {
                cluster.stop("a", "b");
            }
            start(cluster, NODES, steps[step], DiskLedger::of);
            LedgerProgram.write(cluster, "step " + step, "a", "b");
            StateProgram.useTimers(cluster, "step" + step);
            for (String group : STYLES) {
                try (Transport transport = NettyTransport.client(
                                "127.0.0.1:" + cluster.founders.get(PeerId.of("a")).getPort());
                        Client client = Client.open(transport, group, Release.CLIENT)) {
                    client.propose(Bytes.ofUtf8("remote")).get();
                    if (steps[step].library() >= 3) {
                        client.admin().check().get();
                    }
                }
            }
            if (step == snapshotStep) {
                LedgerProgram.checkpoint(cluster, cluster.groups, "a");
            }
        }
        LedgerProgram.write(cluster, "last", "a", "b");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    private static final String IMPORTED = "session 0 expired, before the import";

    private static void importInto(Draft draft, int version) throws Exception {
        PeerId a = PeerId.of("a");
        try (Storage storage = Release.openStorage(draft.directory().resolve("a"), a, "default")) {
            var state = new ByteArrayInputStream(Bytes.ofUtf8(IMPORTED + "\n").toArray());
            Backup.importState(state, storage, "active", a, version);
        }
    }

    private static void importOnly(Draft draft) throws Exception {
        draft.expectSetup("default", List.of("a"), List.of("active"));
        importInto(draft, 2);
        draft.expect("state", IMPORTED);
    }

    private static void importAndStart(Draft draft) throws Exception {
        importInto(draft, 1);
        Cluster cluster = new Cluster(draft, List.of("a"), List.of("active"));
        start(cluster, List.of("a"), v(1, 2), Ledger::of);
        LedgerProgram.write(cluster, "after the import", "a");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Leases are rejected below version 4. The migration runs under version 4. Only a takes a snapshot, under version 3. */
    private static void parcels(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of(Parcels.GROUP));
        List<Version> steps = List.of(v(1, 1), v(3, 1), v(4, 1), v(4, 2), v(5, 2));
        for (int step = 0; step < steps.size(); step++) {
            if (step > 0) {
                cluster.stop("a", "b");
            }
            start(cluster, NODES, steps.get(step), group -> Parcels.of(group, Build.CORRECT));
            for (String group : cluster.groups) {
                round(cluster.replica("b", group), (char) ('a' + step) + "-step");
            }
            if (step == 1) {
                for (String group : cluster.groups) {
                    ParcelValues.count(cluster.replica("a", group), Parcels.EVENTS);
                    cluster.replica("a", group).checkpoint().get();
                }
            }
        }
        for (String group : cluster.groups) {
            ParcelsProgram.expectValues(draft, cluster.replica("a", group));
        }
    }

    private static void round(Replica replica, String name) throws Exception {
        try {
            ParcelsProgram.round(replica, name, 2);
        } catch (ExecutionException e) {
            if (Release.library >= 4 || !e.toString().contains("a lease timer needs version 4")) {
                throw e;
            }
        }
    }

    private static void stoppedIn4And5(Draft draft) throws Exception {
        Cluster cluster = ParcelsProgram.migrating(draft);
        cluster.stop("a", "b");
        Release.library = 5;
        for (String id : NODES) {
            cluster.start(id, Cluster.CENTURY, group -> Parcels.of(group, Build.STUCK));
        }
        for (String id : NODES) {
            Replica replica = cluster.replica(id, Parcels.GROUP);
            WriteSamples.await(() -> replica.status().version().library() == 5
                    && replica.migration().flatMap(status -> status.problem()).isPresent());
        }
    }

    /** Version 4 does not store that a migration has never stopped, so all members must return. */
    private static void runningMigration(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of(PartCounter.GROUP));
        for (String id : NODES) {
            cluster.start(id, Cluster.CENTURY, group -> new PartCounter(1));
        }
        for (String id : NODES) {
            Replica replica = cluster.replica(id, PartCounter.GROUP);
            WriteSamples.await(() -> replica.migration().map(status -> status.rowsDone()).orElse(0L) >= 3);
        }
        cluster.replica("a", PartCounter.GROUP).checkpoint().get();
        draft.expect("parts", 3);
    }

    /** The node c writes other rows, and all nodes tolerate that. Its snapshot and its log both have such rows. */
    private static void diverged(Draft draft, int application) throws Exception {
        List<String> ids = List.of("a", "b", "c");
        Cluster cluster = new Cluster(draft, ids, List.of(Parcels.GROUP));
        ReplicaOptions options = Release.options(Cluster.CENTURY)
                .version(application)
                .haltOnDivergence(false)
                .build();
        for (String id : ids) {
            Build build = id.equals("c") ? Build.DIFFERING : Build.CORRECT;
            cluster.start(
                    id, cluster.founders, Cluster.CENTURY, group -> Parcels.of(group, build), each -> each.options(options));
        }
        Replica a = cluster.replica("a", Parcels.GROUP);
        Replica c = cluster.replica("c", Parcels.GROUP);
        WriteSamples.await(() -> a.status().version().equals(v(Release.library, application)));
        WriteSamples.await(() -> a.status().leader().isPresent());
        a.admin().transferLeadership(PeerId.of("a")).get();
        round(a, "early");
        WriteSamples.await(() -> !c.divergences().isEmpty());
        for (Replica replica : List.of(a, c)) {
            ParcelValues.count(replica, Parcels.EVENTS);
            replica.checkpoint().get();
        }
        round(a, "late");
        draft.expect("application version", application);
        for (String id : ids) {
            int number = 0;
            for (String line : ParcelValues.of(cluster.replica(id, Parcels.GROUP))) {
                draft.expect("line/" + id + "/" + ++number, line);
            }
        }
    }

    /** Version 4 drops a timer that cannot decode a row, and its JSON omits a fee of 0. The log has no snapshot. */
    private static void lostTimer(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of(Fees.GROUP));
        start(cluster, NODES, v(4, 2), group -> new Fees());
        Replica a = cluster.replica("a", Fees.GROUP);
        var fees = a.typed(Fees.SCHEMA);
        fees.propose(new Fees.SetRate("no number")).get();
        fees.propose(new Fees.Open("early", new Fees.Fee(0L))).get();
        WriteSamples.await(() -> a.timers("", "").get().isEmpty());
        fees.propose(new Fees.SetRate("7")).get();
        draft.expect("fees", fees.query("").get());
    }
}

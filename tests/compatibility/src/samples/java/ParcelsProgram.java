// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static io.consenso.tests.compatibility.ParcelValues.send;

import io.consenso.GroupCalls;
import io.consenso.MigrationStatus;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.examples.DirectoryTree;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.tests.compatibility.Parcels.Build;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** Writes {@link Parcels}: seals, timers, feeds and migrations. Only a takes snapshots, so b keeps the whole log. */
final class ParcelsProgram {
    private static final List<String> NODES = List.of("a", "b");
    private static final List<String> CITIES = List.of("Aarhus", "Bern", "Cork", Parcels.LAST_CITY);

    /** After the end of the program, and before a test opens the sample. */
    private static final Duration OVERDUE = Duration.ofMinutes(3);

    private ParcelsProgram() {}

    /** Leaves its nodes running. */
    interface Script {
        Cluster run(Draft draft) throws Exception;
    }

    static WriteSamples.Program directories(Script script) {
        return script::run;
    }

    /** Replaces the nodes by a backup of each group. */
    static WriteSamples.Program backups(Script script) {
        return draft -> {
            Cluster cluster = script.run(draft);
            for (String group : cluster.groups) {
                try (Transport transport = clientTransport(cluster);
                        Client client = Client.open(transport, group, Release.CLIENT);
                        OutputStream out =
                                Files.newOutputStream(draft.directory().resolve(group + ".backup"))) {
                    draft.expect(
                            "backup index/" + group,
                            client.admin().backup(out).get().index());
                }
            }
            cluster.stop("a", "b");
            for (String id : NODES) {
                DirectoryTree.delete(draft.directory().resolve(id));
            }
        };
    }

    /** Takes no snapshot, so that each outcome is compared with its seal when the sample opens. */
    static Cluster seals(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of(Parcels.GROUP));
        start(cluster, Build.CORRECT, options().replyAfterSeal(true));
        awaitVersion2(cluster);
        round(cluster.replica("a", Parcels.GROUP), "early", 2);
        round(cluster.replica("b", Parcels.GROUP), "late", 2);
        draft.expect("sealed", true);
        return expectValues(cluster);
    }

    /** Stores timers, leases, events and a consumer, on disk and in the heap. The consumer has handled the first round. */
    static Cluster effects(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of(Parcels.GROUP, Parcels.HEAP_GROUP));
        start(cluster, Build.CORRECT, options());
        awaitVersion2(cluster);
        for (String group : cluster.groups) {
            round(cluster.replica("a", group), "handled", 2);
            consume(cluster, group);
        }
        restart(cluster, Build.CORRECT);
        for (String group : cluster.groups) {
            Replica a = cluster.replica("a", group);
            round(a, "early", 10);
            send(a, new Parcels.Remind("overdue", OVERDUE.toMillis(), false));
            a.checkpoint().get();
        }
        requireSnapshot(
                cluster,
                Build.CORRECT,
                header -> header.getDiskTimers().getCount() > 0
                        && header.getFeed().getDiskRunsCount() > 0
                        && header.getConsumers().getConsumersCount() > 0
                        && header.hasLeaseClock());
        for (String group : cluster.groups) {
            Replica b = cluster.replica("b", group);
            round(b, "late", 2);
            require(ParcelValues.count(b, Parcels.RINGS) == 0, "the overdue timer has fired too soon");
            draft.expect("overdue timers/" + group, 1);
        }
        return expectValues(cluster);
    }

    static Cluster migrated(Draft draft) throws Exception {
        Cluster cluster = beginMigration(draft, Build.CORRECT);
        awaitVersion2(cluster);
        round(cluster.replica("b", Parcels.GROUP), "early", 2);
        LedgerProgram.checkpoint(cluster, cluster.groups, "a");
        requireSnapshot(
                cluster, Build.CORRECT, header -> header.getMigratedList().contains(2));
        round(cluster.replica("b", Parcels.GROUP), "late", 2);
        return expectValues(cluster);
    }

    /** Ends in the middle of a migration. Commands change rows on both sides of its position. */
    static Cluster migrating(Draft draft) throws Exception {
        Cluster cluster = beginMigration(draft, Build.STUCK);
        WriteSamples.await(() -> cluster.replica("a", Parcels.GROUP)
                .migration()
                .flatMap(MigrationStatus::problem)
                .isPresent());
        send(cluster.replica("b", Parcels.GROUP), ship("old", CITIES.get(0), 0, 7));
        round(cluster.replica("b", Parcels.GROUP), "early", 2);
        LedgerProgram.checkpoint(cluster, cluster.groups, "a");
        requireSnapshot(cluster, Build.STUCK, header -> header.getMigration().getRowsDone() > 0);
        send(cluster.replica("b", Parcels.GROUP), ship("old", CITIES.get(0), 1, 8));
        round(cluster.replica("b", Parcels.GROUP), "late", 2);
        draft.expect("migrating", true);
        return expectValues(cluster);
    }

    private static Cluster beginMigration(Draft draft, Build build) throws Exception {
        Cluster cluster = new Cluster(draft, NODES, List.of(Parcels.GROUP));
        start(cluster, build, options().version(1));
        round(cluster.replica("a", Parcels.GROUP), "old", 12);
        restart(cluster, build);
        return cluster;
    }

    /** Sends each kind of command. */
    static void round(GroupCalls group, String round, int parcelsPerCity) throws Exception {
        for (String city : CITIES) {
            for (int i = 0; i < parcelsPerCity; i++) {
                send(group, ship(round, city, i, 250 * i));
            }
        }
        send(group, new Parcels.Purge(CITIES.get(2)));
        String timer = ParcelValues.WAITING + round;
        send(group, new Parcels.Remind(timer + "-set", Cluster.CENTURY.toMillis(), false));
        send(group, new Parcels.Remind(timer + "-lease", Duration.ofDays(1).toMillis(), true));
        send(group, new Parcels.Remind(timer + "-cancelled", Cluster.CENTURY.toMillis(), false));
        send(group, new Parcels.Cancel(timer + "-cancelled"));
    }

    private static Parcels.Ship ship(String round, String city, int number, int grams) {
        Instant day = Instant.parse("2026-01-01T00:00:00Z").plus(Duration.ofDays(round.charAt(0)));
        return new Parcels.Ship(new Parcels.Key(city, day, number - 1), number + "-" + round + "-" + city, grams);
    }

    private static void consume(Cluster cluster, String group) throws Exception {
        NODES.forEach(id -> cluster.replica(id, group).consume(ParcelValues.CONSUMER, event -> {}));
        try (Transport transport = clientTransport(cluster);
                Client client = Client.open(transport, group, Release.CLIENT)) {
            WriteSamples.await(() -> client.admin().details(PeerId.of("a"), Cluster.TIMEOUT).get().consumers().stream()
                    .anyMatch(consumer -> consumer.lag() == 0));
        }
        cluster.draft.expect(
                "handled events/" + group, ParcelValues.count(cluster.replica("a", group), Parcels.EVENTS));
    }

    private static Transport clientTransport(Cluster cluster) throws IOException {
        return NettyTransport.client(
                "127.0.0.1:" + cluster.founders.get(PeerId.of("a")).getPort());
    }

    private static ReplicaOptions.Builder options() {
        return Release.options(Cluster.CENTURY);
    }

    private static void restart(Cluster cluster, Build build) throws IOException {
        cluster.stop("a", "b");
        start(cluster, build, options());
    }

    private static void start(Cluster cluster, Build build, ReplicaOptions.Builder options) throws IOException {
        ReplicaOptions inHeap = options.build();
        // So little that the older events move to the disk.
        ReplicaOptions onDisk = options.feedBytesMax(4 << 10).build();
        for (String id : NODES) {
            var next = List.of(onDisk, inHeap).iterator();
            cluster.start(
                    id,
                    cluster.founders,
                    Cluster.CENTURY,
                    group -> Parcels.of(group, build),
                    builder -> builder.options(next.next()));
        }
    }

    private static void awaitVersion2(Cluster cluster) throws Exception {
        for (String group : cluster.groups) {
            WriteSamples.await(
                    () -> cluster.replica("a", group).status().version().application() == 2);
        }
    }

    /** Restarts the nodes, and meanwhile checks that the snapshot of a has what the sample is about. */
    private static void requireSnapshot(Cluster cluster, Build build, Predicate<SnapshotHeader> isComplete)
            throws IOException {
        cluster.stop("a", "b");
        try (Storage storage = Release.openStorage(cluster.draft.directory().resolve("a"), PeerId.of("a"), "default")) {
            SnapshotStore snapshots = storage.snapshots(Parcels.GROUP);
            try (InputStream in = snapshots.open(snapshots.latest().orElseThrow())) {
                SnapshotHeader header = SnapshotHeader.parseDelimitedFrom(in);
                require(isComplete.test(header), "the snapshot lacks something: " + header);
            }
        }
        start(cluster, build, options());
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalStateException(problem);
        }
    }

    private static Cluster expectValues(Cluster cluster) throws Exception {
        for (String group : cluster.groups) {
            expectValues(cluster.draft, cluster.replica("a", group));
        }
        return cluster;
    }

    static void expectValues(Draft draft, Replica replica) throws Exception {
        int number = 0;
        for (String line : ParcelValues.of(replica)) {
            draft.expect("line/" + replica.group() + "/" + ++number, line);
        }
        draft.expect(
                "group id/" + replica.group(), replica.identity().orElseThrow().groupId());
    }
}

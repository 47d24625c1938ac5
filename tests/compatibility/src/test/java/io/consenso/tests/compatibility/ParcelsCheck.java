// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.internal.wire.MigrationCodec;
import io.consenso.runtime.proto.MigrationProgress;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.tests.compatibility.Parcels.Build;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Checks samples of {@link Parcels}: rows, indexes, timers, events, consumers, seals and the progress of a migration. */
final class ParcelsCheck {
    private ParcelsCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        if (expected.find("logged problem").isPresent()) {
            checkLoggedProblem(sample, expected);
        }
        boolean isBackup = !expected.below("backup index/").isEmpty();
        Map<String, List<String>> written = new TreeMap<>();
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            if (isBackup) {
                restore(sample, expected);
                nodes.keepOnly("a");
                nodes.start(group -> Parcels.of(group, Build.CORRECT));
            } else {
                nodes.startAndCheck(group -> Parcels.of(group, Build.CORRECT));
            }
            for (String group : expected.words("groups")) {
                for (String id : nodes.members()) {
                    checkReplica(nodes.replica(id, group), expected);
                }
                checkConsumer(nodes, group, expected);
                written.put(group, write(nodes.replica("a", group)));
                Waiting.get(nodes.replica("a", group).checkpoint());
            }
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            if (isBackup) {
                nodes.keepOnly("a");
            }
            nodes.start(group -> Parcels.of(group, Build.CORRECT));
            for (String group : expected.words("groups")) {
                for (String id : nodes.members()) {
                    assertThat(ParcelValues.of(nodes.replica(id, group)))
                            .as("the values of group %s on %s after a restart", group, id)
                            .isEqualTo(written.get(group));
                }
            }
        }
    }

    /** Checks that the stored seals still stop a build that writes other rows. */
    static void checkSeals(Path sample, Expected expected) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(group -> Parcels.of(group, Build.DIFFERING));
            for (String id : nodes.members()) {
                Replica replica = nodes.replica(id, Parcels.GROUP);
                Waiting.until(id + " halts", () -> replica.status().fault().isPresent());
                assertThat(replica.status().fault().orElseThrow()).hasStackTraceContaining("was acknowledged with");
            }
        }
    }

    /** Checks that the snapshot of a and the log of b both say why the migration has stopped. */
    private static void checkLoggedProblem(Path sample, Expected expected) throws Exception {
        String problem = expected.text("logged problem");
        try (Storage storage = StorageCheck.open(sample, expected, "a");
                InputStream in = StorageCheck.openSnapshot(storage, Parcels.GROUP)) {
            MigrationProgress progress = SnapshotHeader.parseDelimitedFrom(in).getMigration();
            assertThat(progress.getProblem()).contains(problem);
            assertThat(progress.getHasNeverStopped()).isFalse();
        }
        try (Storage storage = StorageCheck.open(sample, expected, "b")) {
            Log log = storage.log(Parcels.GROUP);
            List<String> problems = new ArrayList<>();
            for (Entry entry : log.entries(log.firstIndex(), log.lastIndex() + 1, Integer.MAX_VALUE)) {
                if (entry.kind() == Entry.Kind.COMMANDS) {
                    MigrationCodec.decodeEntry(entry.payload()).ifPresent(part -> problems.add(part.getProblem()));
                }
            }
            assertThat(problems).as("the problems of the parts").anyMatch(text -> text.contains(problem));
        }
    }

    private static void restore(Path sample, Expected expected) throws Exception {
        try (Storage storage = StorageCheck.open(sample, expected, "a")) {
            for (String group : expected.words("groups")) {
                try (InputStream in = Files.newInputStream(sample.resolve(group + ".backup"))) {
                    assertThat(Backup.restore(in, storage, group, PeerId.of("a"))
                                    .index())
                            .as("the index of the backup of group %s", group)
                            .isEqualTo(expected.number("backup index/" + group));
                }
            }
        }
    }

    /** Checks the values, after a migration in progress has ended. */
    static void checkReplica(Replica replica, Expected expected) throws Exception {
        String group = replica.group();
        String name = "group " + group + " on " + replica.node().self();
        Waiting.until(name + " is ready and has version 2", () -> {
            assertThat(replica.status().fault()).as("the fault of %s", name).isEmpty();
            return replica.health().isReady() && replica.status().version().application() == SampleNodes.VERSION;
        });
        // After a restore, a subscriber gets positions of the new history. A named consumer keeps the old ones.
        boolean isRestored = expected.below("storage/").isEmpty();
        assertThat(ParcelValues.of(replica).stream()
                        .map(line -> isRestored ? line.replaceAll("(, next \\w+)-\\w+-", "$1-0-") : line))
                .as("the values of %s", name)
                .containsExactlyElementsOf(expected.below("line/" + group + "/").values());
        assertThat(replica.identity().orElseThrow().groupId())
                .as("the id of %s", name)
                .isEqualTo(expected.number("group id/" + group));
        assertThat(replica.divergences()).as("the divergences of %s", name).isEmpty();
        if (expected.find("migrating").isPresent()) {
            assertThat(ParcelValues.count(replica, Parcels.CONVERTED_EARLY))
                    .as("the rows of %s that the released build has converted", name)
                    .isPositive();
        }
        int overdue =
                expected.find("overdue timers/" + group).map(Integer::parseInt).orElse(0);
        Waiting.until(
                name + " has fired " + overdue + " timers",
                () -> ParcelValues.count(replica, Parcels.RINGS) == overdue);
    }

    private static void checkConsumer(SampleNodes nodes, String group, Expected expected) throws Exception {
        if (expected.find("handled events/" + group).isEmpty()) {
            return;
        }
        List<String> unhandled = expected.below("line/" + group + "/").values().stream()
                .filter(line -> line.startsWith("event "))
                .skip(expected.number("handled events/" + group))
                .toList();
        List<String> handled = new CopyOnWriteArrayList<>();
        for (String id : nodes.members()) {
            nodes.replica(id, group).consume(ParcelValues.CONSUMER, event -> handled.add(ParcelValues.line(event)));
        }
        Waiting.until(
                "the consumer of group " + group + " has the last event", () -> handled.contains(unhandled.getLast()));
        // A new leader repeats events.
        assertThat(handled.stream().distinct())
                .as("the events that the consumer of group %s gets", group)
                .containsExactlyElementsOf(unhandled);
    }

    /** Changes a stored timer, lease and range, and returns the new values. */
    static List<String> write(Replica replica) throws Exception {
        for (var timer : Waiting.get(replica.timers(ParcelValues.WAITING, "")).subList(0, 2)) {
            assertThat(ParcelValues.send(replica, new Parcels.Cancel(timer.name())))
                    .as("whether the timer %s was set", timer.name())
                    .endsWith(", true");
        }
        ParcelValues.send(replica, new Parcels.Purge(Parcels.LAST_CITY));
        SampleNodes.requireNewestLibrary(replica);
        assertThat(ParcelValues.ask(replica, Parcels.ROWS)).doesNotContain(Parcels.LAST_CITY);
        return ParcelValues.of(replica);
    }
}

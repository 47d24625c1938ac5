// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import java.nio.file.Path;

/** Restores each recorded moment of an archive with two histories, and then lets today's build continue the second. */
final class HistoriesCheck {
    private final Path sample;
    private final Expected expected;
    private final String group;
    private final String location;
    private int restores;

    HistoriesCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        group = expected.text("groups");
        location = sample.resolve("archive").toString();
    }

    void check() throws Exception {
        try (ArchiveStore store = ArchiveStore.open(location)) {
            assertThat(new Archive(store).histories(group)).as("the histories").hasSize(2);
            for (var moment : expected.below("restore/").entrySet()) {
                String[] untilAndHistory = moment.getKey().split("/", -1);
                assertThat(restore(store, untilAndHistory[0], untilAndHistory[1]))
                        .as("the commands after a restore of %s", moment.getKey())
                        .isEqualTo(moment.getValue());
            }
            String added = continueArchive(store);
            assertThat(restore(store, "latest", ""))
                    .as("the commands that both builds have archived")
                    .isEqualTo(expected.text("restore/latest/") + added + "|");
        }
    }

    /** Restores a new node, and returns its lines. */
    private String restore(ArchiveStore store, String until, String history) throws Exception {
        String id = "restored-" + ++restores;
        try (Storage storage = StorageCheck.open(sample, expected, id)) {
            Backup.restoreArchive(store, until, history, storage, group, PeerId.of(id));
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.keepOnly(id);
            nodes.start(Ledger::of);
            return Waiting.get(nodes.replica(id, group).query(Bytes.EMPTY))
                    .toUtf8()
                    .replace('\n', '|');
        }
    }

    /** Archives one more command, and returns its line. */
    private String continueArchive(ArchiveStore store) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.archiveTo(location);
            nodes.start(Ledger::of);
            Replica replica = nodes.replica("a", group);
            String line = Waiting.get(replica.propose(Bytes.ofUtf8("today"))).toUtf8();
            long index = Long.parseLong(line.replaceAll("session \\S+ at (\\d+).*", "$1"));
            var identity = replica.identity().orElseThrow();
            Waiting.until(
                    "the archive has the command",
                    () -> new Archive(store).history(group, identity).end().index() >= index);
            return line;
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.GroupIdentity;
import io.consenso.runtime.Replica;
import io.consenso.runtime.StoredGroup;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.proto.Continuation;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks what a take-over by the stand-by a has left. Of the former voters, x has stopped, and y and z have not run
 * since. The node {@code restored} has a restore that is declared as the next take-over, and has not started.
 */
final class TakeOverCheck {
    private final Path sample;
    private final Expected expected;
    private final String group;
    private final String location;

    TakeOverCheck(Path sample, Expected expected) {
        this.sample = sample;
        this.expected = expected;
        group = expected.text("groups");
        location = sample.resolve("archive").toString();
    }

    void check(boolean hasLostAddresses) throws Exception {
        StorageCheck.checkAll(sample, expected);
        long historyId = expected.number("history id/" + group);
        Continuation mark = markOf(0).orElseThrow(() -> new AssertionError("the archive has no mark of the take-over"));
        assertThat(mark.getStorageId()).as("the history that has taken over").isEqualTo(historyId);
        assertThat(mark.getEndedHistoriesList()).as("the ended histories").containsExactly(0L);
        if (hasLostAddresses) {
            assertThat(mark.getLostAddressesList())
                    .as("the addresses of x, y and z")
                    .hasSize(3);
            for (int i = 0; i < 3; i++) {
                assertThat(expected.text("wanted before the take-over").split(",", -1))
                        .contains(mark.getLost(i) + "=" + mark.getLostAddresses(i));
            }
        }
        assertThat(markOf(historyId)).as("the mark of the new history").isEmpty();

        checkStopped("x");
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.archiveTo(location);
            awaitHalt(startFormer(nodes, "y"), "y learns of the take-over from the archive");
        }
        checkStopped("y");
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(Ledger::of);
            awaitHalt(startFormer(nodes, "z"), "z learns of the take-over from a");
        }
        checkStopped("z");

        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.keepOnly("restored");
            nodes.archiveTo(location);
            nodes.start(Ledger::of);
            Waiting.until(
                    "the restored node has ended the history of a",
                    () -> markOf(historyId).isPresent());
        }
    }

    private Optional<Continuation> markOf(long historyId) throws IOException {
        try (ArchiveStore store = ArchiveStore.open(location)) {
            var identity = new GroupIdentity(expected.number("group id/" + group), historyId);
            return new Archive(store).history(group, identity).endedBy();
        }
    }

    private Replica startFormer(SampleNodes nodes, String id) throws IOException {
        nodes.want(expected.text("wanted before the take-over"));
        return nodes.startOne(id, group, Ledger.of(group));
    }

    private static void awaitHalt(Replica replica, String claim) throws Exception {
        Waiting.until(claim, () -> replica.status().fault().isPresent());
    }

    /** Checks that a former member does not start even without a peer and the archive, and that it keeps its data. */
    private void checkStopped(String id) throws IOException {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            assertThatThrownBy(() -> startFormer(nodes, id), "the start of %s", id)
                    .hasMessageContaining("a take-over has ended the history of " + id)
                    .hasMessageContaining("by a alone after entry " + expected.number("taken over after") + ",")
                    .hasMessageContaining("by order of " + expected.text("author"));
        }
        try (Storage storage = StorageCheck.open(sample, expected, id)) {
            List<String> commands = new ArrayList<>();
            new StoredGroup(storage, group)
                    .forEach(
                            expected.number("taken over after") + 1,
                            content -> content.values().forEach(value -> commands.add(value.toUtf8())));
            assertThat(commands).as("the commands that %s keeps", id).contains(expected.text("lost command"));
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
class RestoreAsTakeOverTest {
    private static final String VERIFY = "verify-backup DIR/archive";

    @TempDir
    Path directory;

    private PartitionedNodes nodes;

    @BeforeEach
    void runAndStopTheFirstHistory() throws IOException {
        nodes = new PartitionedNodes(directory);
        nodes.copies = 1;
        nodes.options.archive(directory.resolve("archive").toString());
        nodes.found("a");
        nodes.writeValues("a");
        nodes.run(0, "backup DIR/all.backup --group orders @a");
        nodes.run(0, "backup DIR/one.backup --group orders.0-of-4 @a");
        nodes.stop("a");
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private void runUntilArchived(String id) throws IOException {
        nodes.found(id);
        nodes.assertValues(id);
        PartitionedNodes.until(() -> {
            String output = nodes.run(VERIFY);
            return nodes.exitCode == 0 && !output.contains("before its first snapshot") && hasAllRanges(output);
        });
        nodes.stop(id);
    }

    private static boolean hasAllRanges(String output) {
        return output.lines().filter(line -> line.contains("can be restored")).count() % PartitionedNodes.COUNT == 0
                && output.contains("from entry");
    }

    private long ended() {
        return nodes.run(VERIFY)
                .lines()
                .filter(line -> line.contains("ended by a take-over"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "all.backup"})
    void theOldPartitionsStopAndKeepTheirData(String source) throws IOException {
        String restore = "restore DIR/" + source + " --id b --data DIR/b";
        nodes.run(0, restore);
        nodes.run(0, restore + " --take-over");
        nodes.run(0, restore + " --take-over");
        runUntilArchived("b");
        assertThat(ended()).isEqualTo(PartitionedNodes.COUNT);

        nodes.want("a");
        nodes.start("a");
        PartitionedNodes.until(() -> nodes.on("a").health().toString().contains("a take-over has ended the history"));
        assertThatThrownBy(() ->
                        nodes.on("a").of("late").propose(Bytes.ofUtf8("late")).get(2, TimeUnit.SECONDS))
                .isInstanceOfAny(ExecutionException.class, TimeoutException.class);
        nodes.stop("a");
        assertThat(nodes.run(0, "log --data DIR/a --group orders").lines().filter(line -> line.contains("key-")))
                .hasSize(40);
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive", "all.backup"})
    void aRepetitionWithoutTheOptionEndsNothing(String source) throws IOException {
        String restore = "restore DIR/" + source + " --id b --data DIR/b";
        nodes.run(0, restore + " --take-over");
        nodes.run(0, restore);
        runUntilArchived("b");
        assertThat(ended()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"archive --history FIRST", "all.backup --archive DIR/archive"})
    void aLaterHistoryEndsToo(String source) throws IOException {
        List<String> first = new ArrayList<>();
        try (ArchiveStore store = ArchiveStore.open(directory.resolve("archive").toString())) {
            Archive archive = new Archive(store);
            for (String group : archive.groups()) {
                first.add(archive.histories(group).getFirst().identity().toString());
            }
        }
        nodes.run(0, "restore DIR/archive --id b --data DIR/b");
        runUntilArchived("b");
        nodes.run(
                0,
                "restore DIR/" + source.replace("FIRST", String.join(",", first)) + " --id c --data DIR/c --take-over");
        nodes.found("c");
        PartitionedNodes.until(() -> ended() == 2L * PartitionedNodes.COUNT);
    }

    @Test
    void theBackupOfOneGroupEndsOnlyThatGroup() throws IOException {
        nodes.run(0, "restore DIR/one.backup --id b --data DIR/b --take-over");
        nodes.run(0, "restore DIR/all.backup --id b --data DIR/b --only 1-3");
        runUntilArchived("b");
        assertThat(ended()).isOne();
    }

    @Test
    void theLogOfTheEndedHistoryHasWhatTheRestoreLacks() throws IOException {
        nodes.found("a");
        nodes.on("a").partition(0).propose(Bytes.ofUtf8("only-old")).join();
        nodes.stop("a");
        nodes.run(0, "restore DIR/all.backup --id b --data DIR/b --take-over");
        runUntilArchived("b");
        try (ArchiveStore store = ArchiveStore.open(directory.resolve("archive").toString())) {
            String log = "log DIR/archive --group orders.0-of-4";
            var old = new Archive(store)
                    .histories("orders.0-of-4").stream()
                            .filter(history -> history.identity().historyId() == 0)
                            .findFirst()
                            .orElseThrow();
            long since = old.endedBy().orElseThrow().getLastIndex() + 1;
            assertThat(nodes.run(0, log + " --history " + old.identity() + " --since " + since))
                    .contains("only-old")
                    .doesNotContain("key-");
            assertThat(nodes.run(0, log)).doesNotContain("only-old");
        }
    }

    @Test
    void refusesWhatWouldStopNobody() {
        String restore = "restore --id b --data DIR/b ";
        assertThat(nodes.run(2, restore + "DIR/archive --group staging --take-over"))
                .contains("the former name");
        assertThat(nodes.run(2, restore + "DIR/all.backup --group staging --take-over"))
                .contains("the former name");
        assertThat(nodes.run(2, restore + "--group orders.directory --take-over"))
                .contains("needs a backup");
        assertThat(nodes.run(2, restore + "DIR/all.backup --archive DIR/archive"))
                .contains("needs --take-over");
        assertThat(nodes.run(1, restore + "DIR/all.backup --take-over --archive DIR/typo"))
                .contains("typo");
        assertThat(directory.resolve("b")).doesNotExist();
    }
}

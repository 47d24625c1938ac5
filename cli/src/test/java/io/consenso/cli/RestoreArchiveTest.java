// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.cli.internal.ArchiveSelection;
import io.consenso.paxos.Paxos;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreArchiveTest {
    private static final String ON_A = "restore DIR/archive --id a --data DIR/a ";

    @Test
    void theNameMustBeUnambiguous() {
        List<String> one = List.of("kv");
        List<String> many = List.of("kv", "orders.0-of-2", "orders.1-of-2", "orders.directory");
        assertThat(ArchiveSelection.of(one, null, null, false).target()).isEqualTo("kv");
        assertThat(ArchiveSelection.of(one, null, "staging", true).target()).isEqualTo("staging");
        assertThat(ArchiveSelection.of(many, null, "orders", false).numbers()).hasToString("{0, 1}");
        assertThat(ArchiveSelection.of(many, null, "orders.1-of-2", true).numbers())
                .hasToString("{1}");
        assertThat(ArchiveSelection.of(many, "kv", "orders", false).target()).isEqualTo("kv");
        assertThatThrownBy(() -> ArchiveSelection.of(one, null, "staging", false))
                .hasMessageContaining("[kv]");
        assertThatThrownBy(() -> ArchiveSelection.of(many, null, null, false)).hasMessageContaining("[kv, orders]");
        assertThatThrownBy(() -> ArchiveSelection.of(many, "orders.0-of-2", "orders.1-of-2", true))
                .hasMessageContaining("other keys");
        assertThatThrownBy(() -> ArchiveSelection.of(one, null, "orders.1-of-2", true))
                .hasMessageContaining("other keys");
        assertThatThrownBy(() -> ArchiveSelection.of(List.of("a.0-of-1", "a.0-of-2"), null, "a", true))
                .hasMessageContaining("[a.all-of-1, a.all-of-2]");
    }

    @Test
    void anyOtherDirectoryIsRefused(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory)) {
            assertThat(nodes.run(1, "restore DIR --id a --data DIR/a")).contains("neither a backup nor an archive");
            assertThat(nodes.run(2, ON_A + "--until 5")).contains("need an archive");
        }
    }

    @Test
    @Tag("process")
    void partitionsReturnToOneTime(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory);
                ArchiveStore store =
                        ArchiveStore.open(directory.resolve("archive").toString())) {
            nodes.copies = 1;
            nodes.options.archive(store);
            nodes.found("a");
            nodes.writeValues("a");
            long millis = System.currentTimeMillis() + 100;
            PartitionedNodes.until(() -> System.currentTimeMillis() > millis + 100);
            // The mistake. The other partitions stay idle.
            nodes.on("a").of("key-0").propose(Bytes.ofUtf8("key-0")).join();
            PartitionedNodes.until(() -> IntStream.range(0, PartitionedNodes.COUNT)
                    .allMatch(number -> completeUntil(store, number) > millis));
            nodes.wipe("a");

            assertThat(nodes.run(2, ON_A + "--until 5")).contains("its own indexes");
            assertThat(nodes.run(2, ON_A + "--until 1s --only 0")).contains("the same on all nodes");
            assertThat(nodes.run(1, ON_A + "--until 2999-01-01")).contains("the last moment that can be restored");
            assertThat(nodes.run(1, ON_A + "--until 2001-01-01")).contains("the first moment that can be restored");
            assertThat(directory.resolve("a")).doesNotExist();
            assertThat(nodes.run(0, "restore DIR/archive --id c --data DIR/c --group staging --json"))
                    .matches("(?s)consenso: warning: [^\n]*\n\\[.*")
                    .contains("\n[{\"group\":\"staging.0-of-4\",\"from\":\"orders.0-of-4\",\"history\":");

            String until = "--until " + Moment.format(millis);
            assertThat(nodes.run(0, ON_A + until + " --only 0"))
                    .contains("Restored history", "up to entry", "If 1-3 are lost");
            nodes.run(0, ON_A + until + " --only 0-1");
            assertThat(nodes.run(1, ON_A + "--until 3 --group orders.0-of-4")).contains("remove-group");
            nodes.run(0, "restore DIR/archive --id b --data DIR/b --only 2-3 " + until);
            nodes.engine = Paxos.engine();
            nodes.found("a", "b");
            nodes.assertValues("a");

            // The first history can be restored again, although a second one has begun.
            nodes.stop("a", "b");
            nodes.run(0, "remove-group orders --data DIR/a --yes");
            assertThat(nodes.run(0, ON_A + until)).contains("-0 of group");
            nodes.found("a");
            nodes.assertValues("a");
        }
    }

    private static void writeIdle(ArchiveStore store, int number, long id, int fromMinute, int toMinute)
            throws IOException {
        var writer = new Archive(store)
                .writer(
                        "orders." + number + "-of-2",
                        new GroupIdentity(id, 0),
                        fromMinute * 60_000L + number,
                        Duration.ofDays(1));
        writer.append(LogPoint.ZERO, List.of(new Entry(1, 1, Entry.Kind.NOOP, Bytes.EMPTY)));
        writer.heartbeat(1, toMinute * 60_000L);
    }

    @Test
    @Tag("slow")
    void eachSuggestedHistoryWorksForAllPartitions(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory);
                ArchiveStore store =
                        ArchiveStore.open(directory.resolve("archive").toString())) {
            for (int number = 0; number < 2; number++) {
                writeIdle(store, number, 0x10 + number, 1, 30);
                // No time selects this one, because it runs beside the first.
                writeIdle(store, number, 0x20 + number, 10, 20);
                writeIdle(store, number, 0x30 + number, 40, 50);
            }
            Matcher advice = Pattern.compile("--history \\S+").matcher(nodes.run(1, ON_A.strip()));
            for (int run = 1; run <= 3; run++) {
                assertThat(advice.find()).isTrue();
                assertThat(nodes.run(0, "restore DIR/archive --id a --data DIR/" + run + " " + advice.group()))
                        .contains("history " + run + "0-0", "history " + run + "1-0");
            }
        }
    }

    @Test
    @Tag("slow")
    void anIdlePartitionWithALongIntervalHasLostNothing(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory);
                ArchiveStore store =
                        ArchiveStore.open(directory.resolve("archive").toString())) {
            writeIdle(store, 0, 1, 1, 30);
            writeIdle(store, 1, 2, 1, 24);
            assertThat(nodes.run(0, ON_A.strip()))
                    .contains("partitions 1 were idle")
                    .doesNotContain("lost commands");
        }
    }

    private static long completeUntil(ArchiveStore store, int number) {
        try {
            var histories = new Archive(store).histories("orders." + number + "-of-4");
            return histories.isEmpty() ? 0 : histories.getFirst().completeUntilMillis();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("slow")
    void aPartitionWhoseArchiveEndsEarlyIsNotRestoredSilently(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory);
                ArchiveStore store =
                        ArchiveStore.open(directory.resolve("archive").toString())) {
            // Partition 1 has been idle for a minute, and the archive of partition 2 has failed.
            int[] minutes = {30, 29, 10};
            for (int number = 0; number < minutes.length; number++) {
                var writer = new Archive(store)
                        .writer("orders." + number + "-of-3", new GroupIdentity(number + 1, 0), 1, Duration.ofDays(1));
                writer.append(LogPoint.ZERO, List.of(new Entry(1, 1, Entry.Kind.NOOP, Bytes.EMPTY)));
                writer.heartbeat(1, minutes[number] * 60_000L);
            }
            String time = "1970-01-01T00:20:00.000Z";
            assertThat(nodes.run(1, ON_A + "--until " + time))
                    .contains(
                            "the last moment that can be restored is 1970-01-01T00:10:00.000Z",
                            "--only 2 --history " + time);
            assertThat(directory.resolve("a")).doesNotExist();
            assertThat(nodes.run(0, ON_A + "--only 2 --history " + time)).doesNotContain("warning");
            assertThat(nodes.run(0, ON_A + "--json"))
                    .contains(
                            "not restored to one time",
                            "--until 1970-01-01T00:10:00.000Z",
                            "partitions 2 have probably lost");
        }
    }
}

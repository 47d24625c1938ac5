// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.runtime.proto.Continuation;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Entry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class VerifyArchiveTest {
    @TempDir
    Path directory;

    @Test
    void printsWhatCanBeRestored() throws IOException {
        write("kv").heartbeat(3, 5000);
        assertThat(verify(0, directory.toString())).isEqualToNormalizingNewlines("""
                kv: no damage; history a1-0, archived until 1970-01-01T00:00:05.000Z
                  can be restored from the beginning to entry 3
                """);
        assertThat(verify(0, directory.toUri().toString(), "--json"))
                .contains("\"last\":{\"index\":3,", "\"problems\":[]");
    }

    @Test
    void namesTheDamageAndTheLastMoment() throws IOException {
        write("kv");
        String key = ArchiveStore.open(directory.toString())
                .list("kv_a1-0/log/", "", 3)
                .get(1);
        Files.writeString(directory.resolve(key), "something else");
        assertThat(verify(1, directory.toString())).contains(key + " is damaged", "can be restored is entry 1");
    }

    @Test
    void failsAtAGap() throws IOException {
        write("kv")
                .snapshot(new LogPoint(9, 0), new SnapshotTime(0, 0), List.of())
                .step((_, _) -> Bytes.EMPTY);
        assertThat(verify(1, directory.toString())).contains("has a gap", "to entry 3", "from entry 9");
    }

    @Test
    void aHistoryThatStoppedBeforeItsFirstSnapshotPassesOnceAnotherGoesOn() throws IOException {
        HistoryWriter original = write("kv");
        HistoryWriter restored = new Archive(ArchiveStore.open(directory.toString()))
                .writer("kv", new GroupIdentity(0xA1, 7), 5000, Duration.ofDays(1));
        assertThat(verify(1, directory.toString())).contains("nothing can be restored");
        original.heartbeat(3, 9_000_000);
        assertThat(verify(0, directory.toString())).contains("stopped before its first snapshot; history a1-7");
        restored.append(new LogPoint(3, 6000), List.of(new Entry(4, 1, Entry.Kind.NOOP, Bytes.EMPTY)));
        assertThat(verify(0, directory.toString())).contains("stopped before its first snapshot; history a1-7");

        // A history that ran for hours has probably lost its snapshots.
        restored.heartbeat(4, 8_000_000);
        assertThat(verify(1, directory.toString())).contains("nothing can be restored");
    }

    @Test
    void twoLiveHistoriesAreReportedButAreNoDamage() throws IOException {
        long now = System.currentTimeMillis();
        HistoryWriter original = write("kv");
        original.heartbeat(3, now - 30_000);
        write("kv", 7, now - 20_000).heartbeat(3, now - 10_000);
        assertThat(verify(0, directory.toString())).doesNotContain("is live");
        original.heartbeat(3, now);
        assertThat(verify(0, directory.toString())).contains("history a1-0 is live too", "history a1-7 is live too");
        assertThat(verify(0, directory.toString(), "--json"))
                .contains("\"liveBeside\":[\"a1-0\"]", "\"liveBeside\":[\"a1-7\"]");
    }

    @Test
    void aTakeOverDecidesAlthoughTheEndedHistoryWroteOn() throws IOException {
        long began = System.currentTimeMillis() - 200_000;
        HistoryWriter original = write("kv");
        original.heartbeat(3, began + 60_000);
        write("kv", 7, began).heartbeat(3, began + 50_000);
        Archive archive = new Archive(ArchiveStore.open(directory.toString()));
        assertThatThrownBy(() -> archive.history("kv", Optional.empty(), Moment.LATEST))
                .hasMessageContaining("several histories");

        original.history()
                .endBy(Continuation.newBuilder()
                        .setStorageId(7)
                        .setTimeMillis(began)
                        .setLastIndex(2)
                        .build());
        assertThat(archive.history("kv", Optional.empty(), Moment.LATEST).identity())
                .hasToString("a1-7");
        assertThat(archive.history("kv", Optional.empty(), Moment.ofTime(began - 1))
                        .identity())
                .hasToString("a1-0");
        assertThat(verify(0, directory.toString()))
                .contains("ended by a take-over at " + Moment.format(began), "a1-7 continues the group after entry 2")
                .doesNotContain("is live");
        assertThat(verify(0, directory.toString(), "--json")).contains("\"endedBy\":{\"history\":\"7\"");

        // A member of 0.6 does not stop.
        original.heartbeat(3, began + 190_000);
        assertThat(verify(0, directory.toString())).contains("history a1-0 is live too");
        Files.writeString(directory.resolve("kv_a1-0/ended"), "something else");
        assertThat(verify(1, directory.toString())).contains("kv_a1-0/ended is damaged");
    }

    @Test
    void failsIfAPartitionIsMissing() throws IOException {
        write("orders.0-of-2");
        assertThat(verify(1, directory.toString())).contains("orders.1-of-2: not in the archive");
    }

    @Test
    void refusesAWrongLocation() {
        assertThat(verify(1, directory.toString())).contains("no archive at");
        assertThat(verify(1, directory + "/typo")).contains("typo");
        assertThat(verify(2, "'quoted'")).contains("remove the quotes");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void aUrlIsNotParsedAsAPath() {
        // Windows refuses the colon in a path, but Linux only the last character.
        assertThat(verify(2, "unknown://archive/\0")).contains("unknown").doesNotContain("is not a path");
    }

    private HistoryWriter write(String group) throws IOException {
        return write(group, 0, 1);
    }

    private HistoryWriter write(String group, long historyId, long beganMillis) throws IOException {
        HistoryWriter writer = new Archive(ArchiveStore.open(directory.toString()))
                .writer(group, new GroupIdentity(0xA1, historyId), beganMillis, Duration.ofDays(1));
        for (long index = 1; index <= 3; index++) {
            writer.append(new LogPoint(index - 1, 0), List.of(new Entry(index, 1, Entry.Kind.NOOP, Bytes.EMPTY)));
        }
        return writer;
    }

    private static String verify(int exitCode, String... words) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code = Consenso.commandLine(Map.of())
                .setOut(writer)
                .setErr(writer)
                .execute(Stream.concat(Stream.of("verify-backup"), Stream.of(words))
                        .toArray(String[]::new));
        assertThat(code).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }
}

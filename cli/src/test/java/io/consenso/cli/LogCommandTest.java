// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.LogCoverage;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("process")
@Timeout(180)
class LogCommandTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Path directory;
    private final PartitionedNodes nodes;

    LogCommandTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        nodes = new PartitionedNodes(directory);
        nodes.copies = 1;
        nodes.options.servesClients(true).requestTimeout(LONG);
    }

    @AfterEach
    void close() throws IOException {
        nodes.close();
    }

    private NettyOptions.Builder network() {
        return NettyOptions.builder(PeerId.of("a"), "a=" + nodes.address("a"));
    }

    private Node node(NettyOptions.Builder network) throws IOException {
        return Node.start(NettyTransport.bind(network.build()), RocksStorage.at(directory.resolve("a")));
    }

    private Replica start(Node node, String... commands) throws IOException {
        Replica replica = node.replica("g")
                .engine(nodes.engine)
                .stateMachine(new NoState())
                .options(nodes.options.build())
                .start();
        Stream.of(commands)
                .forEach(command -> replica.propose(Bytes.ofUtf8(command)).join());
        return replica;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void printsAndFiltersTheSameWhileRunningAndStopped(boolean isPaxos) throws Exception {
        nodes.engine = isPaxos ? Paxos.engine() : Raft.engine();
        String all;
        try (Node node = node(network())) {
            Replica replica = start(node, "{\"seat\":\n12345678901234567890.10}", "{no json}");
            Thread.sleep(20);
            replica.propose(Bytes.of((byte) 0x1b, (byte) 'c', (byte) 0xff)).join();
            all = nodes.run(0, "log @a --timeout=1m");
        }
        List<String[]> lines = all.lines().map(line -> line.split("  ", -1)).toList();
        assertThat(lines)
                .extracting(line -> line[2])
                .containsExactly("{\"seat\":\\n12345678901234567890.10}", "{no json}", "\\x1bc\\xff");
        String log = "log --data=DIR/a";
        assertThat(nodes.run(0, log)).isEqualTo(all);
        assertThat(nodes.run(0, log + " --json"))
                .contains(
                        "\"json\",\"command\":{\"seat\": 12345678901234567890.10}}",
                        "\"text\",\"command\":\"{no json}\"",
                        "\"base64\",\"command\":\"G2P/\"");
        assertThat(nodes.run(0, log + " --grep=seat")).hasLineCount(1).contains("seat");
        assertThat(nodes.run(0, log + " --since=" + lines.get(2)[1]))
                .hasLineCount(1)
                .contains("xff");
        assertThat(nodes.run(0, log + " --since=" + lines.get(1)[0] + " --until=" + lines.get(1)[1]))
                .hasLineCount(1)
                .contains("no json");
        assertThat(nodes.run(0, log + " --until=" + lines.get(0)[0])).hasLineCount(1);
        assertThat(nodes.run(0, log + " --since=latest")).isEmpty();
        assertThat(nodes.run(0, log + " --since=2999-01-01")).hasLineCount(1).contains("in the future");
        assertThat(nodes.run(0, log + " --since=99999")).hasLineCount(1).contains("after the end of the log");
        assertThat(nodes.run(0, log + " --all"))
                .containsOnlyOnce("(version) application 1")
                .contains("no json");
        assertThat(nodes.run(0, log + " --all --json")).contains("\"kind\":\"version\"");
        assertThat(nodes.run(2, log + " --group=h")).contains("no group 'h', but [g]");
    }

    /** Runs {@code log --follow} until it is closed. */
    private final class Following implements AutoCloseable {
        final StringWriter output = new StringWriter();
        final PrintWriter pipe = new PrintWriter(output, true);
        final CompletableFuture<Integer> exit;

        Following(Object argument) {
            exit = CompletableFuture.supplyAsync(
                    () -> Consenso.commandLine(Map.of("CONSENSO_AT", nodes.address("a")))
                            .setOut(pipe)
                            .setErr(pipe)
                            .execute("log", "-f", argument.toString()),
                    task -> new Thread(task).start());
        }

        List<String> await(int lines) {
            PartitionedNodes.until(
                    () -> output.toString().chars().filter(c -> c == '\n').count() >= lines);
            return output.toString().lines().toList();
        }

        @Override
        public void close() {
            pipe.close();
            pipe.println();
            assertThat(exit.join()).isEqualTo(Consenso.FAILED);
        }
    }

    @Test
    void followsPartitionsAndTheirArchiveUntilThePipeIsClosed() throws IOException {
        nodes.options.archive(directory.resolve("archive").toString());
        nodes.found("a");
        nodes.writeValues("a");
        nodes.await(0, "log DIR/archive", nodes.run(0, "log @a --timeout=1m"));
        try (var running = new Following("--timeout=1m");
                var archived = new Following(directory.resolve("archive"))) {
            assertThat(archived.await(40)).isEqualTo(running.await(40));
            nodes.writeValues("a");
            List<String> all = nodes.run(0, "log @a --timeout=1m").lines().toList();
            assertThat(running.await(80)).containsExactlyInAnyOrderElementsOf(all);
            assertThat(archived.await(80)).containsExactlyInAnyOrderElementsOf(all);
        }
    }

    @Test
    void reportsALostLastSegmentAndTheEndOfAFollowedHistory() throws Exception {
        nodes.options.archive(directory.resolve("archive").toString()).archiveInterval(Duration.ofMillis(50));
        GroupIdentity identity;
        try (Node node = node(network())) {
            Replica replica = start(node, "first");
            nodes.await(0, "log DIR/archive", "first");
            replica.propose(Bytes.ofUtf8("second")).join();
            nodes.await(0, "log DIR/archive", "second");
            identity = replica.identity().orElseThrow();
        }
        long second =
                Long.parseLong(nodes.run(0, "log DIR/archive --grep=second").split(" ", -1)[0]);
        try (ArchiveStore store = ArchiveStore.open(directory.resolve("archive").toString())) {
            Archive archive = new Archive(store);
            LogPoint end = archive.history("g", identity).end();
            archive.writer("g", identity, 1, LONG).heartbeat(end.index(), end.timeMillis());
            while (new LogCoverage(archive.history("g", identity))
                            .endFrom(0)
                            .orElseThrow()
                            .index()
                    >= second) {
                Files.delete(segmentWith(second));
            }
            assertThat(nodes.run(1, "log DIR/archive")).containsSubsequence("first", "are missing");

            try (var following = new Following(directory.resolve("archive"))) {
                assertThat(following.await(2).get(1)).contains("are missing");
                archive.writer("g", new GroupIdentity(identity.groupId(), 7), end.timeMillis() + 1, LONG);
                assertThat(following.await(3).get(2)).contains("has a new history");
                assertThat(following.exit.get()).isEqualTo(Consenso.FAILED);
            }
        }
    }

    @Test
    void mergesPartitionsByTime() throws IOException {
        nodes.options.archive(directory.resolve("archive").toString());
        nodes.found("a");
        nodes.writeValues("a");
        nodes.writeValues("a");
        String all = nodes.run(0, "log @a --timeout=1m");
        assertThat(all.lines().map(line -> line.split("  ", -1)[2])).hasSize(80).isSorted();
        String one = all.substring(0, all.indexOf(' '));
        assertThat(nodes.run(0, "log @a --group=" + one).lines().map(line -> one + "  " + line))
                .containsExactlyElementsOf(
                        all.lines().filter(line -> line.startsWith(one)).toList());
        assertThat(nodes.run(2, "log @a --since=5")).contains("its own indexes");
        assertThat(nodes.await(0, "log DIR/archive", all)).isEqualTo(all);
        nodes.stop("a");
        assertThat(nodes.run(0, "log --data=DIR/a")).isEqualTo(all);

        try (Stream<Path> histories = Files.list(directory.resolve("archive/histories"))) {
            Files.delete(histories
                    .filter(file -> file.getFileName().toString().contains("of"))
                    .findAny()
                    .orElseThrow());
        }
        assertThat(nodes.run(1, "log DIR/archive")).contains("only 3 of the 4 partitions");
    }

    @Test
    void tellsAMisspeltArchiveFromAnotherDirectory() {
        assertThat(nodes.run(2, "log DIR/archiv")).contains("does not exist").doesNotContain("--data");
        assertThat(nodes.run(2, "log DIR")).contains("is not an archive", "--data");
    }

    @Test
    void aCommandFindsTheOnlyGroupOrListsTheGroups() throws IOException {
        try (Node node = node(network())) {
            start(node, "first");
            assertThat(nodes.run(0, "members @a")).contains("voter");
        }
        assertThat(nodes.run(0, "dump --data=DIR/a")).contains("first");
        try (Node node = node(network())) {
            start(node);
            node.replica("h")
                    .engine(nodes.engine)
                    .stateMachine(new NoState())
                    .options(nodes.options.build())
                    .start();
            assertThat(nodes.run(2, "check @a")).contains("--group=NAME'; the groups are [g, h]");
        }
    }

    @Test
    void readsBothHistoriesOfAnArchiveAndContinuesAfterDamage() throws IOException {
        nodes.options.archive(directory.resolve("archive").toString()).archiveInterval(Duration.ofMillis(50));
        String old;
        try (Node node = node(network())) {
            Replica replica = start(node);
            for (String command : List.of("first", "second", "third")) {
                replica.propose(Bytes.ofUtf8(command)).join();
                nodes.await(0, "log DIR/archive", command);
            }
            old = "log DIR/archive --history=" + replica.identity().orElseThrow();
        }
        nodes.wipe("a");
        nodes.run(0, "restore DIR/archive --data=DIR/a --id=a");
        assertThat(nodes.run(0, "log --data=DIR/a")).doesNotContain("unconfirmed");
        try (Node node = node(network())) {
            start(node, "fourth");
            assertThat(nodes.await(0, "log DIR/archive", "fourth"))
                    .contains("--history selects another", "the log begins")
                    .doesNotContain("third");
            assertThat(nodes.run(0, "log @a")).contains("fourth");
        }
        assertThat(nodes.run(0, old)).hasLineCount(3);

        Path segment =
                segmentWith(Long.parseLong(nodes.run(0, old + " --grep=second").split(" ", -1)[0]));
        Files.write(segment, new byte[100]);
        assertThat(nodes.run(1, old)).containsSubsequence("first", "cannot read", "are missing", "third");
        Files.delete(segment);
        assertThat(nodes.run(1, old)).containsSubsequence("first", "are missing", "third");
    }

    @Test
    void reportsAHoleInAStoredLog() throws IOException {
        nodes.engine = Paxos.engine();
        try (Node node = node(network())) {
            start(node, "first");
        }
        try (RocksStorage storage = RocksStorage.openExisting(directory.resolve("a"))) {
            long last = storage.log("g").lastIndex();
            Entry entry = storage.log("g").entries(last, last + 1, 1).getFirst();
            List<Entry> later = List.of(new Entry(last + 2, entry.epoch(), entry.kind(), entry.payload()));
            storage.write(List.of(new Storage.GroupBatch(
                    "g", new Log.Batch(Optional.empty(), OptionalLong.empty(), later, Optional.empty()))));
        }
        assertThat(nodes.run(1, "log --data=DIR/a")).containsSubsequence("first", "has a hole");
    }

    private Path segmentWith(long index) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("archive"))) {
            return files.filter(file -> file.toString().matches(".*/log/.*/[0-9]+-[0-9]+-[0-9]+"))
                    .filter(file -> Long.parseLong(file.getFileName().toString().split("-", -1)[0]) >= index)
                    .min(Comparator.comparing(Path::getFileName))
                    .orElseThrow();
        }
    }

    @Test
    void printsUtf8WithoutALocale() throws Exception {
        try (Node node = node(network())) {
            start(node, "héllo");
        }
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Consenso.class.getName(),
                "log",
                "--data=" + directory.resolve("a"));
        builder.environment().put("LC_ALL", "C");
        Process process = builder.redirectErrorStream(true).start();
        assertThat(Bytes.readFrom(process.getInputStream()).toUtf8()).contains("héllo");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void withASecretOnlyAnAdministratorReads() throws Exception {
        assertThat(nodes.run(0, "secret create DIR/secret"))
                .contains("CONSENSO_SECRET_FILE")
                .doesNotContain("consenso-secret");
        assertThat(nodes.run(1, "secret create DIR/secret")).contains("exists already");
        assertThat(nodes.run(1, "secret create DIR/missing/secret")).contains("directory of");
        assertThat(nodes.run(2, "secret")).contains("subcommand");
        nodes.run(0, "secret client-key DIR/key --secret-file=DIR/secret");
        try (Node node = node(network().secretFile(directory.resolve("secret")))) {
            start(node, "private");

            assertThat(nodes.run(0, "log @a --timeout=1m --secret-file=DIR/secret"))
                    .contains("private");
            assertThat(nodes.run(1, "log @a --timeout=1m --secret-file=DIR/key"))
                    .contains("no certificate of an administrator");
            assertThat(nodes.run(1, "log @a --timeout=1m")).contains("requires TLS");
            assertThat(nodes.run(2, "log @a --secret-file=DIR/secret --tls=DIR"))
                    .contains("only one of");
        }
    }

    @Test
    void withTlsOnlyAnAdministratorReads() throws Exception {
        Path tls = directory.resolve("tls");
        assertThat(new ProcessBuilder("../examples/certificates", tls.toString(), "a", "admin", "client")
                        .start()
                        .waitFor())
                .isZero();
        try (Node node = node(network().tls(TlsOptions.in(tls.resolve("a"))))) {
            start(node, "secret");
            assertThat(nodes.run(0, "log @a --timeout=1m --tls=DIR/tls/admin")).contains("secret");
            assertThat(nodes.run(1, "log @a --timeout=1m --tls=DIR/tls/client --follow"))
                    .contains("no certificate of an administrator")
                    .doesNotContain("secret");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "log, name either",
        "log DIR @a, name either",
        "log DIR, is not an archive",
        "log @a --history=1, needs an archive",
        "log --data=DIR -f, needs a running group",
        "log @a -f --until=3, use either",
        "log @a --since=1m --until=2m, is later",
        "log @a --since=soon, neither an index"
    })
    void refusesWrongOptions(String line, String message) {
        assertThat(nodes.run(2, line)).hasLineCount(1).contains(message);
    }
}

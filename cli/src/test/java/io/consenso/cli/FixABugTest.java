// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.LogCoverage;
import io.consenso.spi.ArchiveStore;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/operate/fix-a-bug.md with three real nodes, and runs the commands of that page. */
@Tag("process")
@Timeout(180)
class FixABugTest {
    private static final List<String> ALL = List.of("a", "b", "c");

    private final Path directory;
    private final PartitionedNodes shell;
    private final ReplicaOptions.Builder options = ReplicaOptions.builder();
    private final Map<String, Replica> replicas = new TreeMap<>();
    private Instant noted;

    private static final class Account extends RocksStateMachine<String, Bytes, Long, Bytes> {
        private static final Table<String, Long> BALANCES = Table.of("balances", String.class, Codec.LONG);
        private final ToLongFunction<Tables> fee;

        Account(ToLongFunction<Tables> fee) {
            super(Schema.of(Codec.UTF8, Codec.LONG), BALANCES);
            this.fee = fee;
        }

        @Override
        protected Long apply(String amount, Tables tables, CommandContext<String, Bytes> context) {
            long balance = tables.get(BALANCES, "ann").orElse(0L) + Long.parseLong(amount) - fee.applyAsLong(tables);
            tables.put(BALANCES, "ann", balance);
            return balance;
        }
    }

    private static long fixed(Tables tables) {
        // tag::fix[]
        long fee = tables.version() < 2 ? 10 : 1;
        // end::fix[]
        return fee;
    }

    FixABugTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        shell = new PartitionedNodes(directory);
        options.archive(directory.resolve("archive").toString())
                .archiveInterval(Duration.ofMillis(100))
                .servesClients(true)
                .requestTimeout(Duration.ofMinutes(1));
    }

    @BeforeEach
    void runTheFaultyBuild() throws IOException {
        for (String id : ALL) {
            start(id, ALL, _ -> 10);
        }
        assertThat(deposit(100)).isEqualTo(90);
        shell.await(0, "log DIR/archive", "  100\n");
        shell.await(0, "check @a --group account");
        noted = Instant.ofEpochMilli(System.currentTimeMillis());
    }

    @AfterEach
    void stopAll() throws IOException {
        for (Replica replica : replicas.values()) {
            replica.node().close();
        }
        replicas.clear();
    }

    @Test
    void aFixWithAVersionIsRolledOutAndUndone() throws IOException {
        // tag::version[]
        options.version(2);
        // end::version[]
        rollOut(FixABugTest::fixed, "a");
        assertThat(deposit(200)).isEqualTo(280);
        rollOut(FixABugTest::fixed, "b", "c");
        PartitionedNodes.until(() -> replicas.get("a").status().version().application() == 2);
        assertThat(deposit(300)).isEqualTo(579);
        shell.await(0, command("check"));
        shell.await(0, command("log"), "  100\n", "  200\n", "(version) application 2", "  300\n");

        options.version(1);
        restore(command("restore"), _ -> 10);
        assertThat(deposit(100)).isEqualTo(180);
    }

    @Test
    void withoutAVersionEachBuildRestoresItsMoments() throws IOException {
        long lastFaulty = Long.parseLong(shell.run(0, "log DIR/archive").split(" ", -1)[0]);
        rollOut(_ -> 1, "a", "b", "c");
        assertThat(deposit(200)).isEqualTo(289);
        shell.await(0, command("check"));
        shell.await(0, command("log"), "  200\n");
        PartitionedNodes.until(() -> archivedSnapshot() >= lastFaulty);

        restore("restore DIR/archive --id a --data DIR/data/a", _ -> 1);
        assertThat(deposit(100)).isEqualTo(388);
        restore(command("restore"), _ -> 10);
        assertThat(deposit(100)).isEqualTo(180);
    }

    private long archivedSnapshot() {
        try (ArchiveStore store = ArchiveStore.open(directory.resolve("archive").toString())) {
            return new LogCoverage(new Archive(store).histories("account").getFirst())
                    .newestSnapshot()
                    .index();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String command(String name) throws IOException {
        return Files.readAllLines(Path.of("../docs/operate/fix-a-bug.md")).stream()
                .filter(line -> line.startsWith("consenso " + name))
                .findFirst()
                .orElseThrow()
                .replace("consenso ", "")
                .replace("/mnt/", "DIR/")
                .replace("data/", "DIR/data/")
                .replace("127.0.0.1:7001", shell.address("a"))
                .replace("2027-01-31T14:05:00Z", noted.toString());
    }

    private long deposit(long amount) {
        return replicas.get("a")
                .propose(Bytes.ofUtf8(Long.toString(amount)))
                .join()
                .toLong();
    }

    private void rollOut(ToLongFunction<Tables> build, String... ids) throws IOException {
        for (String id : ids) {
            replicas.get(id).node().close();
            start(id, ALL, build);
            PartitionedNodes.until(() -> replicas.get(id).health().isReady());
        }
    }

    private void restore(String command, ToLongFunction<Tables> build) throws IOException {
        stopAll();
        Files.move(
                directory.resolve("data"),
                Files.createTempDirectory(directory, "aside").resolve("data"));
        shell.run(0, command);
        start("a", List.of("a"), build);
    }

    private void start(String id, List<String> members, ToLongFunction<Tables> build) throws IOException {
        String peers =
                members.stream().map(peer -> peer + "=" + shell.address(peer)).collect(Collectors.joining(","));
        Node node = Node.start(
                NettyTransport.bind(NettyOptions.builder(PeerId.of(id), peers).build()),
                RocksStorage.at(directory.resolve("data/" + id)));
        replicas.put(
                id,
                node.replica("account")
                        .engine(shell.engine)
                        .stateMachine(new Account(build))
                        .options(options.build())
                        .start());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.DiskStateMachine;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.GroupRemoval;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the commands do with a real directory whose state is in files. */
@Tag("process")
final class StateInFilesTest {
    private static final PeerId A = PeerId.of("a");
    private static final String GROUP = "orders";

    @TempDir
    Path work;

    private Path data;
    private int port;

    /** Keeps each command in an immutable file. A query returns all of them. */
    private static final class Commands implements DiskStateMachine {
        private Path live = Path.of("closed");

        @Override
        public void open(Path directory) {
            live = directory;
        }

        @Override
        public Bytes apply(Command command) {
            try {
                Files.write(
                        live.resolve("command-" + children(live).size()),
                        command.payload().toArray());
                return Bytes.EMPTY;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public Bytes query(Bytes query) {
            try {
                StringBuilder all = new StringBuilder();
                for (Path file : children(live)) {
                    all.append(Files.readString(file));
                }
                return Bytes.ofUtf8(all.toString());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void capture(Path target) throws IOException {
            Files.createDirectory(target);
            for (Path file : children(live)) {
                Files.createLink(target.resolve(file.getFileName()), file);
            }
        }

        @Override
        public boolean isImmutable(String name) {
            return true;
        }

        @Override
        public void close() {}
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    @BeforeEach
    void storeTwoCommands() throws Exception {
        data = work.resolve("data");
        try (Node node = start(data)) {
            Replica replica = replica(node);
            replica.propose(Bytes.ofUtf8("one")).get();
            replica.propose(Bytes.ofUtf8("two")).get();
            replica.checkpoint().get();
        }
    }

    private Node start(Path directory) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        port = FreePorts.next();
        NettyOptions network = NettyOptions.builder(A, Map.of(A, new InetSocketAddress(loopback, port)))
                .build();
        RocksOptions small = RocksOptions.builder().journalBytesMax(256 << 10).build();
        return Node.start(NettyTransport.bind(network), RocksStorage.at(directory, small));
    }

    private static Replica replica(Node node) throws IOException {
        return replica(node, 0);
    }

    private static Replica replica(Node node, int trailingEntries) throws IOException {
        return node.replica(GROUP)
                .engine(Raft.engine())
                .stateMachine(new Commands())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .trailingEntries(trailingEntries)
                        .build())
                .start();
    }

    private String stateOf(Path directory) throws Exception {
        try (Node node = start(directory)) {
            return replica(node).query(Bytes.EMPTY, ReadMode.LINEARIZABLE).get().toUtf8();
        }
    }

    private String address() {
        return Addresses.format(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
    }

    private static String run(int exitCode, String... words) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int found = Consenso.commandLine(Map.of("CONSENSO_TIMEOUT", "1m"))
                .setOut(writer)
                .setErr(writer)
                .execute(words);
        assertThat(found).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    private static Path filesIn(Path directory) {
        return directory.resolve("snapshots/1-orders/state/files");
    }

    @Test
    void aBackupIsRestoredAndUnpacked() throws Exception {
        String backup = work.resolve("backup").toString();
        Path restored = work.resolve("restored");
        try (Node node = start(data)) {
            replica(node).propose(Bytes.ofUtf8("three")).get();
            run(0, "backup", backup, "--at=" + address(), "--group=" + GROUP);
        }

        run(0, "verify-backup", backup);
        run(0, "restore", backup, "--id=a", "--data=" + restored);
        run(0, "verify", "--data=" + restored);

        assertThat(stateOf(restored)).isEqualTo("onetwothree");
        assertThat(children(filesIn(restored))).hasSize(3);
        assertThat(stateOf(restored)).isEqualTo("onetwothree");
    }

    @Test
    void anIntactDirectoryIsVerified() throws Exception {
        assertThat(run(0, "verify", "--data=" + data)).contains("no damage");
        assertThat(run(Consenso.FAILED, "recover", "--data=" + data, "--peers=a=" + address(), "--yes"))
                .contains("the group is not lost");

        assertThat(stateOf(data)).isEqualTo("onetwo");
    }

    @Test
    void aChangedFileIsNamedAndItsOnlyCopyStays() throws IOException {
        Files.writeString(children(filesIn(data)).getFirst(), "bad");

        assertThat(run(Consenso.FAILED, "verify", "--data=" + data)).contains("DAMAGED", "command-", "has changed");
        assertThat(run(Consenso.FAILED, "repair", "--yes", "--data=" + data)).contains("this is the only copy");
        assertThat(run(Consenso.FAILED, "recover", "--data=" + data, "--peers=a=" + address()))
                .contains("has changed");
    }

    @Test
    void aListOfLostCommandsIsCompleteOrFailsAndMarksRetries() throws Exception {
        long first;
        try (Node node = start(data)) {
            Replica replica = replica(node, 1_000);
            replica.propose(Bytes.ofUtf8("payment-1")).get();
            first = replica.status().appliedIndex();
            replica.propose(Bytes.ofUtf8("payment-2")).get();
            replica.propose(Bytes.ofUtf8("payment-1")).get();
        }

        assertThat(run(0, "log", "--data=" + data, "--since=" + (first + 1))
                        .lines()
                        .filter(line -> line.contains("payment") || line.contains("the same command")))
                .satisfiesExactly(
                        line -> assertThat(line).endsWith("payment-2"),
                        line -> assertThat(line).endsWith("payment-1"),
                        line -> assertThat(line).startsWith(GROUP + ": ").contains("the same command as entry "));
        assertThat(run(0, "log", "--data=" + data, "--since=1")).contains("the log begins with entry");
        assertThat(run(1, "log", "--data=" + data, "--since=2")).contains("the log begins with entry", "archive");
    }

    @Test
    void aRemovedGroupLeavesNoFilesAndItsCopyHasThem() throws IOException {
        Path aside = GroupRemoval.moveAside(data, List.of(GROUP), _ -> {});

        assertThat(children(data.resolve("snapshots"))).isEmpty();
        assertThat(children(filesIn(aside))).hasSize(2);
        assertThat(run(0, "verify", "--data=" + aside)).contains("no damage");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands against the group "orders" of the nodes a and b, in the cluster "prod". */
@Tag("process")
@Timeout(120)
class RecoverAndRestoreTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private static final Map<String, String> OTHER_GROUP = Map.of("CONSENSO_GROUP", "kv");

    private final Path directory;
    private final Map<PeerId, InetSocketAddress> addresses = new TreeMap<>();
    private final Map<PeerId, Node> nodes = new TreeMap<>();

    RecoverAndRestoreTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeEach
    void startGroup() throws Exception {
        addresses.put(A, FreePorts.nextAddress());
        addresses.put(B, FreePorts.nextAddress());
        Replica a = start(A);
        start(B);
        a.propose(Bytes.EMPTY).get();
        a.checkpoint().get();
    }

    @AfterEach
    void stopGroup() throws IOException {
        for (Node node : nodes.values()) {
            node.close();
        }
    }

    @Test
    void recoverTakesClusterAndGroupFromTheDirectoryAndItsDryRunWritesNothing() throws IOException {
        nodes.remove(A).close();
        Map<Path, String> before = files();
        assertThat(recover(Consenso.FAILED)).contains("the group is not lost");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void recoverRefusesIfAMemberRefusesTheHandshake() throws IOException {
        nodes.remove(A).close();
        assertThat(recover(Consenso.FAILED, "--cluster=wrong", "--yes"))
                .contains("something answers at the address of b (" + address(B) + ")");
    }

    @Test
    void recoverLeavesADamagedReplicaAsItIs() throws IOException {
        stopGroup();
        damage(files().keySet().stream()
                .filter(file -> file.toString().endsWith(".snapshot"))
                .findFirst()
                .orElseThrow());
        Map<Path, String> before = files();
        assertThat(recover(Consenso.FAILED, "--yes")).contains("group orders is damaged");
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void restoreTakesTheGroupFromAnIntactBackupAndRefusesAnotherFromTheEnvironment() throws IOException {
        Path file = directory.resolve("backup");
        Path data = directory.resolve("new");
        run(0, "backup", file.toString(), "--at=" + address(A), "--cluster=prod", "--group=orders");
        assertThat(run(0, "verify-backup", file.toString())).startsWith("orders: no damage");
        assertThat(run(OTHER_GROUP, Consenso.USAGE, "restore", file.toString(), "--id=c", "--data=" + data))
                .contains("the backup is of group 'orders', not 'kv'", "CONSENSO_GROUP", "--group");
        Path damaged = damage(Files.copy(file, directory.resolve("damaged")));
        assertThat(run(Consenso.FAILED, "verify-backup", damaged.toString())).contains("damaged or incomplete");
        run(Consenso.FAILED, "restore", damaged.toString(), "--id=c", "--data=" + data);
        assertThat(data).doesNotExist();

        run(0, "restore", file.toString(), "--id=c", "--data=" + data);
        assertThat(run(0, "verify", "--data=" + data)).startsWith("orders");
    }

    @Test
    void restoreWithAnotherGroupAsAFlagMakesACopyThatServesUnderThatName() throws Exception {
        String file = directory.resolve("backup").toString();
        run(0, "backup", file, "--at=" + address(A), "--cluster=prod", "--group=orders");
        stopGroup();
        Path data = directory.resolve("new");

        assertThat(run(OTHER_GROUP, 0, "restore", file, "--id=a", "--data=" + data, "--group=staging"))
                .startsWith("Restored group 'orders' as 'staging', up to entry");

        try (Node node = Node.start(NettyTransport.bind(A, Map.of(A, addresses.get(A))), RocksStorage.at(data))) {
            node.replica("staging")
                    .engine(Raft.engine())
                    .stateMachine(new Zeros())
                    .options(ReplicaOptions.builder()
                            .servesClients(true)
                            .requestTimeout(Duration.ofMinutes(1))
                            .build())
                    .start();
            run(0, "backup", file, "--at=" + address(A), "--group=staging");
        }
        assertThat(run(0, "verify-backup", file)).startsWith("staging: no damage");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void restoreReadsTheGroupFromAPipe() throws Exception {
        String file = directory.resolve("backup").toString();
        String pipe = directory.resolve("pipe").toString();
        run(0, "backup", file, "--at=" + address(A), "--cluster=prod", "--group=orders");
        assertThat(new ProcessBuilder("mkfifo", pipe).start().waitFor()).isZero();
        Path data = directory.resolve("new");

        Process writer = new ProcessBuilder("cp", file, pipe).start();
        assertThat(run(OTHER_GROUP, Consenso.USAGE, "restore", pipe, "--id=c", "--data=" + data))
                .contains("the backup is of group 'orders', not 'kv'");
        assertThat(writer.waitFor()).isZero();
        assertThat(data).doesNotExist();

        new ProcessBuilder("cp", file, pipe).start();
        run(0, "restore", pipe, "--id=c", "--data=" + data);
        assertThat(run(0, "verify", "--data=" + data)).startsWith("orders");
    }

    /** Flips a bit of the state. */
    private static Path damage(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[content.length - 50] ^= 1;
        return Files.write(file, content);
    }

    /** Returns the time and the checksum of everything in the directory of a. */
    private Map<Path, String> files() throws IOException {
        Map<Path, String> found = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory.resolve("a"))) {
            for (Path file : files.toList()) {
                int checksum = Files.isRegularFile(file)
                        ? Bytes.wrap(Files.readAllBytes(file)).crc32c()
                        : 0;
                found.put(file, Files.getLastModifiedTime(file) + " " + checksum);
            }
        }
        return found;
    }

    private String recover(int exitCode, String... more) {
        String peers =
                addresses.keySet().stream().map(id -> id + "=" + address(id)).collect(Collectors.joining(","));
        List<String> words =
                new ArrayList<>(List.of("recover", "--data=" + directory.resolve("a"), "--peers=" + peers));
        words.addAll(List.of(more));
        return run(exitCode, words.toArray(String[]::new));
    }

    private static String run(int exitCode, String... words) {
        return run(Map.of(), exitCode, words);
    }

    private static String run(Map<String, String> environment, int exitCode, String... words) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int code =
                Consenso.commandLine(environment).setOut(writer).setErr(writer).execute(words);
        assertThat(code).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    private String address(PeerId id) {
        return LOOPBACK.getHostAddress() + ":" + addresses.get(id).getPort();
    }

    private Replica start(PeerId id) throws IOException {
        Node node = Node.start(
                NettyTransport.bind(
                        NettyOptions.builder(id, addresses).cluster("prod").build()),
                RocksStorage.at(
                        directory.resolve(id.value()),
                        RocksOptions.builder().cluster("prod").build()));
        nodes.put(id, node);
        return node.replica("orders")
                .engine(Raft.engine())
                .stateMachine(new Zeros())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build())
                .start();
    }

    private static final class Zeros implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[100]);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.readAllBytes();
        }
    }
}

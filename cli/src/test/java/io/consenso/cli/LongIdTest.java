// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the longest ids through handshakes, the log, snapshots, backups and directories with their names. */
@Tag("process")
@Timeout(120)
class LongIdTest {
    private static final String A = "a".repeat(253);
    private static final String B = "b".repeat(253);

    private final Path directory;
    private final String addressOfA;
    private final String addressOfB;

    LongIdTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        addressOfA = "127.0.0.1:" + FreePorts.next();
        addressOfB = "127.0.0.1:" + FreePorts.next();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void aGroupGrowsRestartsAndIsRestored(boolean isPaxos) throws Exception {
        String backup = directory.resolve("backup").toString();
        try (Node a = node(A, addressOfA);
                Node b = node(B, addressOfB)) {
            replica(a, isPaxos).start().propose(Bytes.EMPTY).get();
            replica(b, isPaxos).join().start();
            assertThat(run("add", B, " " + addressOfB + "\r", "--as=VOTER")).contains(B + "  voter  " + addressOfB);
            run("transfer", B);
            run("backup", backup);
        }
        try (Node a = node(A, addressOfA);
                Node b = node(B, addressOfB)) {
            replica(a, isPaxos).start();
            replica(b, isPaxos).join().start().propose(Bytes.EMPTY).get();
        }
        assertThat(run("verify", "--data=" + directory.resolve(B))).contains("no damage");
        run("restore", backup, "--id=" + A, "--data=" + directory.resolve("restored"));
    }

    private Node node(String id, String address) throws IOException {
        NettyOptions options =
                NettyOptions.builder(PeerId.of(id), id + " = " + address + ",").build();
        return Node.start(NettyTransport.bind(options), RocksStorage.at(directory.resolve(id)));
    }

    private static Replica.Builder replica(Node node, boolean isPaxos) {
        return node.replica("g")
                .engine(isPaxos ? Paxos.engine() : Raft.engine())
                .stateMachine(new NoState())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build());
    }

    private String run(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = Consenso.commandLine(
                        Map.of("CONSENSO_AT", addressOfA + ",\r", "CONSENSO_GROUP", "g", "CONSENSO_TIMEOUT", "1m"))
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        assertThat(exitCode).as(output.toString()).isZero();
        return output.toString();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
@Timeout(120)
class RaiseVersionCommandTest {

    private final String address;

    RaiseVersionCommandTest() throws IOException {
        address = "127.0.0.1:" + FreePorts.next();
    }

    @Test
    void raisesTheVersionThatTheStatusShows(@TempDir Path directory) throws Exception {
        NettyOptions options =
                NettyOptions.builder(PeerId.of("a"), "a=" + address).build();
        try (Node node = Node.start(NettyTransport.bind(options), RocksStorage.at(directory))) {
            try (Replica replica = start(node, 1)) {
                replica.awaitReady(Duration.ofMinutes(1));
            }
            start(node, 2).awaitReady(Duration.ofMinutes(1));

            assertThat(run(0, "status")).contains("Build of a: 2 (library 6); version in effect: 1 (library 6)");
            assertThat(run(0, "status", "--json"))
                    .contains(
                            "\"build\":{\"library\":6,\"application\":2}",
                            "\"version\":{\"library\":6,\"application\":1}");
            assertThat(run(0, "raise-version")).contains("the version is raised to 2");
            assertThat(run(0, "status")).contains("version in effect: 2");
        }
    }

    @Test
    void raisesEachPartition(@TempDir Path directory) throws IOException {
        try (PartitionedNodes nodes = new PartitionedNodes(directory)) {
            nodes.copies = 1;
            nodes.found("a");
            nodes.writeValues("a");
            nodes.stop("a");
            nodes.options.version(2).autoRaiseVersion(false);
            nodes.found("a");

            assertThat(nodes.run(0, "status @a"))
                    .contains("in effect: 1 (library 6)", "The partitions keep version 1 (library 6): ");

            assertThat(nodes.run(0, "raise-version @a")).startsWith("Partitions 0-3: the version is raised to 2");
            assertThat(nodes.run(0, "status @a --group orders.3-of-4 --json"))
                    .contains("\"version\":{\"library\":6,\"application\":2}");
        }
    }

    private static Replica start(Node node, int version) throws IOException {
        return node.replica("g")
                .engine(Raft.engine())
                .stateMachine(new NoState())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .version(version)
                        .autoRaiseVersion(false)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build())
                .start();
    }

    private String run(int expected, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = Consenso.commandLine(
                        Map.of("CONSENSO_AT", address, "CONSENSO_GROUP", "g", "CONSENSO_TIMEOUT", "1m"))
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        assertThat(exitCode).as(output.toString()).isEqualTo(expected);
        return output.toString();
    }
}

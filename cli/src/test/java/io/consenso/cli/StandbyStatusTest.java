// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the commands say about a real group with a learner. */
@Tag("process")
final class StandbyStatusTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final PeerId VOTER = PeerId.of("a");
    private static final PeerId STANDBY = PeerId.of("b");

    private final Map<PeerId, InetSocketAddress> peers = new TreeMap<>();

    @TempDir
    Path work;

    @Test
    void statusShowsTheLagAlsoOfAStandbyThatDoesNotAnswer() throws Exception {
        peers.put(VOTER, FreePorts.nextAddress());
        peers.put(STANDBY, FreePorts.nextAddress());
        try (Node first = open(VOTER)) {
            Replica leader = replica(first).voters(List.of(VOTER)).start();
            leader.awaitReady(LONG);
            try (Node second = open(STANDBY)) {
                Replica standby = replica(second).join().start();
                String address = Addresses.format(peers.get(STANDBY));
                leader.admin()
                        .changeMembership(leader.admin().members().join().withLearner(STANDBY, address))
                        .join();
                standby.awaitReady(LONG);
                long deadline = System.nanoTime() + LONG.toNanos();
                while (!consenso(0, "status").contains("Lag of b: 0 entries, 0.0 s")) {
                    assertThat(System.nanoTime() - deadline).isNegative();
                }
            }
            leader.propose(Bytes.EMPTY).join();

            assertThat(consenso(Consenso.DEGRADED, "status"))
                    .contains("no answer")
                    .containsPattern("Lag of b: [1-9] entries")
                    .doesNotContain("Lag of a");
            assertThat(consenso(Consenso.DEGRADED, "status", "--json"))
                    .contains("\"lag\":null")
                    .containsPattern("\"lag\":\\{\"entries\":[1-9],\"seconds\":[1-9]");
            assertThat(consenso(0, "members")).containsPattern("b +learner");
        }
    }

    private Node open(PeerId self) throws IOException {
        return Node.start(NettyTransport.bind(self, peers), RocksStorage.at(work.resolve(self.value())));
    }

    private static Replica.Builder replica(Node node) {
        return node.replica("g")
                .engine(Raft.engine())
                .stateMachine(new NoState())
                .options(ReplicaOptions.builder().servesClients(true).build());
    }

    private String consenso(int expected, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode = Consenso.commandLine(
                        Map.of("CONSENSO_AT", Addresses.format(peers.get(VOTER)), "CONSENSO_GROUP", "g"))
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        assertThat(exitCode).as(output.toString()).isEqualTo(expected);
        return output.toString();
    }
}

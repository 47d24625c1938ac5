// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.cli.Consenso;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code consenso} command on two nodes of the ledger, with real storage and connections. */
@Timeout(120)
@Tag("long")
class LedgerAdministrationTest {
    @TempDir
    Path data;

    private final List<Integer> ports = LocalCluster.freePorts(2);
    private final String first = "127.0.0.1:" + ports.get(0);
    private final String peers = "a=" + first + ",b=127.0.0.1:" + ports.get(1);
    private final List<Node> nodes = new ArrayList<>();

    /** Leaves an account in the snapshots, and a transfer in the logs. */
    @BeforeEach
    void fill() throws Exception {
        List<Replica> replicas = List.of(start("a", peers, Protocol.RAFT), start("b", peers, Protocol.RAFT));
        var ledger = replicas.getFirst().typed(Ledger.SCHEMA);
        ledger.propose(new Ledger.Open("ann", 1000)).get();
        ledger.propose(new Ledger.Open("bob", 0)).get();
        for (Replica replica : replicas) {
            assertThat(cents(replica)).isZero();
            replica.checkpoint().get();
        }
        ledger.propose(new Ledger.Transfer("ann", "bob", 250, "")).get();
    }

    @AfterEach
    void stop() throws IOException {
        while (!nodes.isEmpty()) {
            nodes.removeFirst().close();
        }
    }

    private Replica start(String id, String members, Protocol protocol) throws IOException {
        Node node = Node.start(
                NettyTransport.bind(NettyOptions.builder(PeerId.of(id), members).build()),
                RocksStorage.at(
                        data.resolve(id),
                        RocksOptions.builder().journalBytesMax(256 << 10).build()));
        nodes.add(node);
        return node.replica(LedgerCommand.GROUP)
                .engine(protocol.engine(Protocol.ELECTION_TIMEOUT))
                .stateMachine(new Ledger())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .trailingEntries(0)
                        .snapshotOnClose(false)
                        .build())
                .start();
    }

    private static long cents(Replica replica) throws ExecutionException, InterruptedException {
        return replica.typed(Ledger.SCHEMA)
                .query(new Ledger.Statement("bob", Long.MAX_VALUE, 0))
                .get()
                .cents();
    }

    private static void consenso(int exitCode, String... words) {
        assertThat(Consenso.execute("consenso", List.of(words))).as(words[0]).isEqualTo(exitCode);
    }

    private String directory(String id) {
        return "--data=" + data.resolve(id);
    }

    private void damageSnapshot(String id) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve(id).resolve("snapshots/1-ledger/state/files"))) {
            for (Path file : files.toList()) {
                try (var changed = new RandomAccessFile(file.toFile(), "rw")) {
                    changed.writeLong(-1);
                }
            }
        }
    }

    @Test
    void aBackupIsRestoredWithTheOtherEngine() throws Exception {
        String backup = data.resolve("backup").toString();
        consenso(0, "backup", backup, "--group=ledger", "--at=" + first);
        stop();

        consenso(0, "verify-backup", backup);
        consenso(0, "restore", backup, "--id=e", directory("e"));

        assertThat(cents(start("e", "e=" + first, Protocol.PAXOS))).isEqualTo(250);
        stop();
        consenso(0, "verify", directory("e"));
    }

    @Test
    void aDamagedNodeIsNotRecoveredButRepairedByItsPeer() throws Exception {
        stop();
        damageSnapshot("b");
        consenso(1, "verify", directory("b"));
        consenso(1, "recover", directory("b"), "--peers=" + peers, "--yes");

        start("a", peers, Protocol.RAFT);

        assertThat(cents(start("b", peers, Protocol.RAFT))).isEqualTo(250);
        consenso(0, "check", "--group=ledger", "--at=" + first);
        stop();
        consenso(0, "verify", directory("b"));
    }

    @Test
    void aSurvivorContinuesAlone() throws Exception {
        stop();

        consenso(0, "recover", directory("a"), "--peers=" + peers, "--yes");

        assertThat(cents(start("a", peers, Protocol.RAFT))).isEqualTo(250);
    }
}

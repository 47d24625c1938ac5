// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0

import io.consenso.*;
import io.consenso.autopilot.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.*;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.*;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.*;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test the node a, which is the only member and listens on the loopback interface. */
abstract class Local {
    static final Duration LIMIT = Duration.ofMinutes(2);

    final PeerId self = PeerId.of("a");
    String address;
    WantedMembers members;
    Node node;

    @BeforeEach
    void startNode(@TempDir Path data) throws IOException {
        address = "127.0.0.1:" + freePort();
        members = WantedMembers.of("a=" + address);
        node = Node.start(NettyTransport.bind(self, "a=" + address), RocksStorage.at(data));
    }

    @AfterEach
    void closeNode() throws IOException {
        node.close();
    }

    Replica start(String group, ReplicatedState state) throws Exception {
        Replica replica = node.replica(group).engine(Raft.engine()).stateMachine(state).start();
        replica.awaitReady(LIMIT);
        return replica;
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}

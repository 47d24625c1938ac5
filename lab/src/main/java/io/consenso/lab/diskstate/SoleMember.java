// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;

/** A group of one replica with any state machine. */
record SoleMember(Node node, Replica replica) implements AutoCloseable {
    static final String GROUP = "rows";

    static SoleMember start(Path directory, int port, StateMachine machine, ReplicaOptions options) throws IOException {
        PeerId self = PeerId.of("a");
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        Node node = Node.start(NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(directory));
        return new SoleMember(
                node,
                node.replica(GROUP)
                        .engine(Raft.engine())
                        .stateMachine(machine)
                        .options(options)
                        .start());
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}

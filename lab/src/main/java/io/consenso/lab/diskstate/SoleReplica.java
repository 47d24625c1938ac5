// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.TypedGroup;
import io.consenso.examples.LocalProcess;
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

/** A group of one replica with {@link Rows}. */
final class SoleReplica implements AutoCloseable {
    private final Node node;
    final Replica replica;
    final TypedGroup<Bytes, Long, Long, Bytes> rows;

    SoleReplica(Path directory, int port) throws IOException {
        this(directory, port, ReplicaOptions.defaults());
    }

    SoleReplica(Path directory, int port, ReplicaOptions options) throws IOException {
        PeerId self = PeerId.of("a");
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        node = Node.start(NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(directory));
        replica = node.replica("rows")
                .engine(Raft.engine())
                .stateMachine(new Rows())
                .options(options)
                .start();
        rows = replica.typed(Rows.SCHEMA);
    }

    /** Takes a directory, a port and a key. Starts the replica, reads the key, and writes a row. */
    public static void main(String[] args) throws Exception {
        LocalProcess.exitWithParent();
        var started = new SoleReplica(Path.of(args[0]), Integer.parseInt(args[1]));
        started.rows.query(Long.parseLong(args[2])).get();
        started.rows.propose(Rows.put(0)).get();
        Restart.answered();
    }

    @Override
    public void close() throws IOException {
        node.close();
    }
}

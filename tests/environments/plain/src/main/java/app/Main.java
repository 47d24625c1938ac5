// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package app;

import io.consenso.PeerId;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** Runs one member, with a group for each engine. It reads the same properties as the Spring Boot starter. */
public final class Main {
    private Main() {}

    public static void main(String[] args) throws Exception {
        var self = PeerId.of(System.getProperty("consenso.id"));
        String members = System.getProperty("consenso.members");
        var storage = RocksStorage.at(Path.of(System.getProperty("consenso.data")));
        try (var node = Node.start(NettyTransport.bind(self, members), storage);
                var raft = start(node.replica("raft").engine(Raft.engine()), members);
                var paxos = start(node.replica("paxos").engine(Paxos.engine()), members)) {
            Workload.run(raft.replica(), paxos.replica());
        }
    }

    private static Autopilot start(Replica.Builder replica, String members) throws IOException {
        Duration timeout = Duration.parse(System.getProperty("consenso.request-timeout"));
        var options = ReplicaOptions.builder().requestTimeout(timeout).build();
        return Autopilot.start(replica.options(options).stateMachine(new Documents()), WantedMembers.of(members));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.counter;

import io.consenso.PeerId;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Runs {@link Counter} for the script {@code examples/counter}, also with Multi-Paxos. Directories that began with storage
 * format 1 have their count in a group of another name, so this class continues that group instead.
 */
final class CounterNode {
    private static final String OLD_GROUP = "default";

    private CounterNode() {}

    /** The arguments are the id of the peer and the name of the engine. */
    public static void main(String[] args) throws Exception {
        LocalProcess.exitWithParent();
        PeerId self = PeerId.of(args[0]);
        Path directory = Path.of("data/counter", args[1], args[0]);
        Protocol protocol = Protocol.named(args[1]);
        boolean isOld = hasOldGroup(directory, self);
        if (protocol == Protocol.RAFT && !isOld) {
            Counter.main(new String[] {args[0]});
            return;
        }
        Counter state = new Counter();
        try (var node = Node.start(NettyTransport.bind(self, Counter.MEMBERS), RocksStorage.at(directory));
                var replica = node.replica(isOld ? OLD_GROUP : "counter")
                        .engine(protocol.engine(Protocol.ELECTION_TIMEOUT))
                        .stateMachine(state)
                        .start()) {
            replica.awaitReady(Duration.ofMinutes(5));
            System.out.println(self + " counts "
                    + replica.typed(state.schema()).propose(1L).get());
            System.in.read();
        }
    }

    private static boolean hasOldGroup(Path directory, PeerId self) throws IOException {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (var storage = (RocksStorage) RocksStorage.at(directory).open(self)) {
            return storage.groups().contains(OLD_GROUP);
        }
    }
}

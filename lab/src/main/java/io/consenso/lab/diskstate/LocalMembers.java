// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Addresses;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/** The members of a group in this process. Their data is in a temporary directory, until they are closed. */
final class LocalMembers implements AutoCloseable {
    static final String GROUP = "rows";
    static final PeerId FIRST = PeerId.of("a");

    private static final List<PeerId> IDS = List.of(FIRST, PeerId.of("b"), PeerId.of("c"));
    private static final String HOST = "127.0.0.1";

    /** As the manual advises for a first load. */
    private static final ReplicaOptions OPTIONS =
            ReplicaOptions.builder().snapshotBytesPerSecond(1L << 30).build();

    private final Path directory;
    private final Supplier<? extends ReplicatedState> machines;
    private final List<Integer> ports = LocalCluster.freePorts(IDS.size());
    private final List<Node> nodes = new ArrayList<>();

    LocalMembers(Path parent, Supplier<? extends ReplicatedState> machines) throws IOException {
        directory = Files.createTempDirectory(parent, "consenso-disk-state");
        this.machines = machines;
    }

    Path data(PeerId id) {
        return directory.resolve(id.value());
    }

    /** Stops all members, and starts the first one. */
    Replica startFirst() throws IOException {
        stop();
        return builder(0).start();
    }

    /** Adds two members, and returns all three. */
    List<Replica> grow(Replica first) throws IOException, ExecutionException, InterruptedException {
        List<Replica> all = new ArrayList<>(List.of(first));
        Membership members = first.admin().members().get();
        for (int i = 1; i < IDS.size(); i++) {
            all.add(builder(i).join().start());
            members = members.withVoter(IDS.get(i), HOST + ":" + ports.get(i));
        }
        first.admin().changeMembership(members).get();
        return all;
    }

    private Replica.Builder builder(int number) throws IOException {
        PeerId id = IDS.get(number);
        Node node = Node.start(
                NettyTransport.bind(id, Map.of(id, Addresses.parse(HOST + ":" + ports.get(number)))),
                RocksStorage.at(data(id)));
        nodes.add(node);
        return node.replica(GROUP).engine(Raft.engine()).options(OPTIONS).stateMachine(machines.get());
    }

    private void stop() throws IOException {
        while (!nodes.isEmpty()) {
            nodes.remove(0).close();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            stop();
        } finally {
            DirectoryTree.delete(directory);
        }
    }
}

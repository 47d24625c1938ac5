// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.LocalCluster;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * An application with three nodes and a remote client in one process. It has a group for each engine and one with
 * large commands, adds 100 commands to each, and prints how many they have.
 */
public final class ThreeReplicas {
    private static final int COMMANDS = 100;
    private static final int SECONDS_MAX = 60;

    private static final int LARGE_BYTES = 128 << 10;

    /** The large commands exceed the journal, so that they move to RocksDB. */
    private static final RocksOptions STORAGE =
            RocksOptions.builder().journalBytesMax(8 << 20).build();

    private static final ReplicaOptions REPLICA = ReplicaOptions.builder()
            .servesClients(true)
            .requestTimeout(Duration.ofSeconds(SECONDS_MAX))
            .build();
    private static final ClientOptions CLIENT =
            ClientOptions.defaults().withRequestTimeout(Duration.ofSeconds(SECONDS_MAX));

    private final Path data;
    private final Path certificates;
    private final Map<PeerId, InetSocketAddress> peers = new TreeMap<>();
    private final List<Node> nodes = new ArrayList<>();

    private ThreeReplicas(Path data, Path certificates) {
        this.data = data;
        this.certificates = certificates;
        List<Integer> ports = LocalCluster.freePorts(3);
        for (int i = 0; i < ports.size(); i++) {
            peers.put(
                    PeerId.of(Character.toString('a' + i)),
                    InetSocketAddress.createUnresolved("127.0.0.1", ports.get(i)));
        }
    }

    /** Takes the directory for the data and that of {@code examples/certificates DIR a b c admin}. */
    public static void main(String[] args) throws Exception {
        ThreeReplicas application = new ThreeReplicas(Path.of(args[0]), Path.of(args[1]));
        try {
            application.startNodes();
            System.out.println("raft " + application.count("raft", Raft.engine()) + ", paxos "
                    + application.count("paxos", Paxos.engine()) + ", large " + application.countLarge());
        } finally {
            for (Node node : application.nodes) {
                node.close();
            }
        }
    }

    private void startNodes() throws IOException {
        for (PeerId peer : peers.keySet()) {
            NettyTransport transport = bind(NettyOptions.builder(peer, peers), peer.value());
            nodes.add(Node.start(transport, RocksStorage.at(data.resolve(peer.value()), STORAGE)));
        }
    }

    private NettyTransport bind(NettyOptions.Builder options, String name) throws IOException {
        return NettyTransport.bind(
                options.tls(TlsOptions.in(certificates.resolve(name))).build());
    }

    private long count(String group, EngineFactory<?> engine) throws Exception {
        List<Replica> replicas = new ArrayList<>();
        for (Node node : nodes) {
            replicas.add(node.replica(group)
                    .engine(engine)
                    .stateMachine(new Count())
                    .options(REPLICA)
                    .listener(new ReplicaListener() {})
                    .start());
        }
        get(replicas.getFirst().propose(Bytes.EMPTY));
        long count = useClient(group);
        for (Replica replica : replicas) {
            long seen = get(replica.query(Bytes.EMPTY)).toLong();
            if (seen != count) {
                throw new IllegalStateException("a replica counts " + seen + ", but the client " + count);
            }
        }
        get(replicas.getFirst().checkpoint());
        return count;
    }

    /** The group has one member and takes no snapshot, so the next run reads all its entries. */
    private long countLarge() throws Exception {
        Node node = nodes.getFirst();
        Replica replica = node.replica("large")
                .voters(List.of(node.self()))
                .engine(Raft.engine())
                .stateMachine(new Count())
                .options(REPLICA)
                .start();
        for (int i = 0; i < COMMANDS; i++) {
            get(replica.propose(Bytes.wrap(new byte[LARGE_BYTES])));
        }
        return get(replica.query(Bytes.EMPTY)).toLong();
    }

    private long useClient(String group) throws Exception {
        List<String> addresses = peers.values().stream().map(Addresses::format).toList();
        try (NettyTransport transport = bind(NettyOptions.client(addresses), "admin");
                Client client = Client.open(transport, group, CLIENT)) {
            List<CompletableFuture<Bytes>> replies = new ArrayList<>();
            for (int i = 1; i < COMMANDS; i++) {
                replies.add(client.propose(Bytes.wrap(new byte[i == 1 ? LARGE_BYTES : i])));
            }
            for (CompletableFuture<Bytes> reply : replies) {
                get(reply);
            }
            ByteArrayOutputStream backup = new ByteArrayOutputStream();
            get(client.admin().backup(backup));
            Backup.verify(new ByteArrayInputStream(backup.toByteArray()));
            return get(client.query(Bytes.EMPTY)).toLong();
        }
    }

    private static <T> T get(Future<T> future) throws Exception {
        return future.get(SECONDS_MAX, TimeUnit.SECONDS);
    }

    private static final class Count implements StateMachine {
        private long count;

        @Override
        public Bytes apply(Command command) {
            return Bytes.ofLong(++count);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(count);
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(count)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = Bytes.readFrom(in).toLong();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.testkit.simulation.ForwardingTransport;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Three replicas with Netty and RocksDB, whose frames a test can drop. */
final class RealGroup implements AutoCloseable {
    final List<Replica> replicas = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Transport> clientTransports = new ArrayList<>();
    private final Set<PeerId> cutOff = ConcurrentHashMap.newKeySet();

    RealGroup(EngineFactory<?> engine, Path directory) throws IOException, InterruptedException {
        Map<PeerId, InetSocketAddress> peers = freeAddresses();
        for (PeerId id : peers.keySet()) {
            Transport transport = cuttable(NettyTransport.bind(id, peers));
            nodes.add(Node.start(transport, RocksStorage.at(directory.resolve(id.value()))));
        }
        for (Node node : nodes) {
            replicas.add(node.replica("shedlock")
                    .engine(engine)
                    .stateMachine(new ShedLockMachine())
                    .options(ReplicaOptions.builder().servesClients(true).build())
                    .start());
        }
        for (Replica replica : replicas) {
            await(() -> replica.propose(Bytes.EMPTY)
                    .handle((reply, failure) -> failure == null)
                    .join());
        }
    }

    static Map<PeerId, InetSocketAddress> freeAddresses() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        try (ServerSocket a = new ServerSocket(0, 1, host);
                ServerSocket b = new ServerSocket(0, 1, host);
                ServerSocket c = new ServerSocket(0, 1, host)) {
            Map<PeerId, InetSocketAddress> peers = new LinkedHashMap<>();
            for (ServerSocket socket : List.of(a, b, c)) {
                peers.put(PeerId.of("n" + peers.size()), new InetSocketAddress(host, socket.getLocalPort()));
            }
            return peers;
        }
    }

    private Transport cuttable(Transport transport) {
        return new ForwardingTransport(transport) {
            @Override
            public void send(String group, PeerId to, Frame frame) {
                if (!cutOff.contains(self()) && !cutOff.contains(to)) {
                    super.send(group, to, frame);
                }
            }
        };
    }

    Client client() throws IOException {
        Transport transport = NettyTransport.client(nodes.get(0).transport().address());
        clientTransports.add(transport);
        Client client = Client.open(transport, "shedlock");
        clients.add(client);
        return client;
    }

    int leader() throws InterruptedException {
        int[] found = {0};
        await(() -> replicas.get(++found[0] % 3).status().role() == Role.LEADER);
        return found[0] % 3;
    }

    void cutOff(int member) {
        cutOff.add(nodes.get(member).self());
    }

    void heal() {
        cutOff.clear();
    }

    boolean isLocked(int member, String name) {
        Bytes until = replicas.get(member)
                .query(Bytes.ofUtf8(name), ReadMode.LINEARIZABLE)
                .join();
        return until.toLong() > System.currentTimeMillis();
    }

    static void await(BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - start).as("waited too long").isLessThan(TimeUnit.MINUTES.toNanos(2));
            Thread.sleep(10);
        }
    }

    @Override
    public void close() throws IOException {
        clients.forEach(Client::close);
        clientTransports.forEach(Transport::close);
        for (Node node : nodes) {
            node.close();
        }
    }
}

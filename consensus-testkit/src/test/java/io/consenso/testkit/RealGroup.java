// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Frame;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Three replicas with real threads, sockets and disks, whose frames a test can drop. The adapters depend on this
 * module, so a subclass passes them in.
 *
 * @param <S> the class of the state machines
 */
public abstract class RealGroup<S extends ReplicatedState> implements AutoCloseable {
    private final String name;
    private final List<Replica> replicas = new ArrayList<>();
    private final List<S> machines = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Transport> clientTransports = new ArrayList<>();
    private final Set<PeerId> cutOff = ConcurrentHashMap.newKeySet();

    /** Opens the transport of a member. */
    @FunctionalInterface
    public interface Network {
        Transport bind(PeerId self, Map<PeerId, InetSocketAddress> peers) throws IOException;
    }

    /** Starts the replicas, and waits until each of them works. */
    protected RealGroup(
            String name,
            EngineFactory<?> engine,
            Supplier<S> newMachine,
            Network network,
            Function<PeerId, Storage.Provider> storages)
            throws IOException, InterruptedException {
        this.name = name;
        Map<PeerId, InetSocketAddress> peers = freeAddresses();
        for (PeerId id : peers.keySet()) {
            nodes.add(Node.start(cuttable(network.bind(id, peers), cutOff), storages.apply(id)));
        }
        for (Node node : nodes) {
            S machine = newMachine.get();
            machines.add(machine);
            replicas.add(node.replica(name)
                    .engine(engine)
                    .stateMachine(machine)
                    .options(ReplicaOptions.builder().servesClients(true).build())
                    .start());
        }
        awaitReplicas();
    }

    /** Returns three members with ports of the loopback interface that are free now. */
    public static Map<PeerId, InetSocketAddress> freeAddresses() throws IOException {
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

    private static Transport cuttable(Transport transport, Set<PeerId> cutOff) {
        return new ForwardingTransport(transport) {
            @Override
            public void send(String group, PeerId to, Frame frame) {
                if (!cutOff.contains(self()) && !cutOff.contains(to)) {
                    super.send(group, to, frame);
                }
            }
        };
    }

    public final List<Replica> replicas() {
        return List.copyOf(replicas);
    }

    protected final S machine(int member) {
        return machines.get(member);
    }

    /** Opens the transport of a client that knows this address. */
    protected abstract Transport connect(String address) throws IOException;

    /** Returns a new client, which is closed with the group. */
    public final Client client() throws IOException {
        Transport transport = connect(nodes.get(0).transport().address());
        clientTransports.add(transport);
        Client client = Client.open(transport, name);
        clients.add(client);
        return client;
    }

    public final int leader() throws InterruptedException {
        int[] found = {0};
        await(() -> replicas.get(++found[0] % 3).status().role() == Role.LEADER);
        return found[0] % 3;
    }

    public final void cutOff(int member) {
        cutOff.add(nodes.get(member).self());
    }

    public final void heal() {
        cutOff.clear();
    }

    /** Waits until each replica has answered a command. */
    protected final void awaitReplicas() throws InterruptedException {
        for (Replica replica : replicas) {
            await(() -> replica.propose(Bytes.EMPTY)
                    .handle((reply, failure) -> failure == null)
                    .join());
        }
    }

    public static void await(BooleanSupplier condition) throws InterruptedException {
        long start = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - start).as("waited too long").isLessThan(TimeUnit.MINUTES.toNanos(2));
            Thread.sleep(10);
        }
    }

    @Override
    public final void close() throws IOException {
        clients.forEach(Client::close);
        clientTransports.forEach(Transport::close);
        for (Node node : nodes) {
            node.close();
        }
    }
}

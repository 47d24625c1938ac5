// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A process that is not a member and has a remote client of each group. It reaches both sides of a partition, and has
 * faults of its own: links to replicas fail in one or both directions, it is paused or restarted, and it closes its
 * clients and opens new ones.
 */
public final class RemoteClient {
    static final PeerId ID = PeerId.of("remote");

    private static final long BETWEEN_FAULTS_MILLIS_MAX = 5_000;

    private final Simulation simulation;
    private final SimulatedNode node;
    private final ClientOptions options;
    private final RandomGenerator random;
    private final Map<String, Client> clients = new TreeMap<>();
    private final List<PeerId> cutFrom = new ArrayList<>();
    private boolean isClosing;
    private long faults;

    public RemoteClient(Simulation simulation, ReplicaOptions ofReplicas) {
        this.simulation = simulation;
        node = simulation.node(ID);
        node.start();
        random = simulation.random("remote faults");
        options = ClientOptions.defaults()
                .withRequestTimeout(ofReplicas.requestTimeout())
                .withSessionTtl(ofReplicas.sessionTtl());
    }

    CompletableFuture<Bytes> propose(String group, Bytes command) {
        return node.call(() -> client(group).propose(command));
    }

    CompletableFuture<Bytes> query(String group, Bytes query) {
        return node.call(() -> client(group).query(query));
    }

    public <T> CompletableFuture<T> administer(String group, Function<Admin, CompletableFuture<T>> request) {
        return node.call(() -> request.apply(client(group).admin()));
    }

    public Subscriber.Contact contact(String group) {
        return new Subscriber.Contact(node, () -> Optional.of(client(group)));
    }

    private Client client(String group) {
        return clients.computeIfAbsent(group, name -> Client.open(node.transport(), name, options, node.host()));
    }

    /** Injects one fault after the other until this time of the simulation. */
    public void injectFaults(List<PeerId> replicas, long untilNanos) {
        SimulatedNetwork network = simulation.network();
        cutFrom.forEach(peer -> {
            network.healOneWay(ID, peer);
            network.healOneWay(peer, ID);
        });
        cutFrom.clear();
        Duration lasting = Duration.ofMillis(1 + random.nextLong(BETWEEN_FAULTS_MILLIS_MAX));
        if (simulation.now() + lasting.toNanos() < untilNanos) {
            inject(replicas, lasting);
            simulation.after(lasting, () -> injectFaults(replicas, untilNanos));
        }
    }

    private void inject(List<PeerId> replicas, Duration lasting) {
        switch (random.nextInt(8)) {
            case 0 -> node.pause(lasting);
            case 1 -> {
                node.crash();
                clients.clear();
                isClosing = false;
                node.restart();
            }
            case 2, 3, 4 -> replicas.forEach(this::mayCut);
            // As an event, because a call before the start of the run would drive the simulation.
            case 5 -> simulation.after(Duration.ZERO, () -> node.run(this::beginToClose));
            default -> {
                return;
            }
        }
        faults++;
    }

    private void beginToClose() {
        node.host().lane("closing").execute(this::closeClients);
    }

    /** Closing takes time. Meanwhile the requests of that client fail, and the transport accepts no other one. */
    private void closeClients() {
        if (isClosing) {
            return;
        }
        isClosing = true;
        for (String group : List.copyOf(clients.keySet())) {
            client(group).close();
            clients.remove(group);
        }
        isClosing = false;
    }

    private void mayCut(PeerId replica) {
        cutFrom.add(replica);
        switch (random.nextInt(5)) {
            case 0 -> simulation.network().cutOneWay(ID, replica);
            case 1 -> simulation.network().cutOneWay(replica, ID);
            case 2 -> simulation.network().cut(ID, replica);
            default -> {}
        }
    }

    public long faults() {
        return faults;
    }
}

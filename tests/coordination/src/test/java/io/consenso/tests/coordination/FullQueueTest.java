// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client that sends only keep-alives keeps its lock while the commands of others fill a queue. */
class FullQueueTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(1);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<CoordinationMachine> cluster = SimulatedCluster.of(
            simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 3, CoordinationMachine::new);
    private final ReplicaOptions.Builder options = ReplicaOptions.builder().servesClients(true);

    /** @param opening opens another client on the same replica or remote client */
    private record User(SimulatedNode node, Supplier<Coordination> opening) {}

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void onAReplicaWithTooManyCommands() {
        options.pendingMax(4, 1 << 20);
        User user = member(start());
        assertKeepsLock(user, () -> flood(user, 5, 1));
    }

    @Test
    @Tag("long")
    void onAReplicaWithTooManyBytes() {
        options.pendingMax(100, 1_000);
        User user = member(start());
        assertKeepsLock(user, () -> flood(user, 2, 1_000));
    }

    @Test
    @Tag("long")
    void onAReplicaWhoseMemoryBudgetIsUsedUp() {
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(128 << 10).build());
        User user = member(start());
        assertKeepsLock(user, () -> flood(user, 2, 40_000));
    }

    @Test
    void onAFullRemoteClient() {
        start();
        User user = remote("a", ClientOptions.defaults().withPendingMax(2, 1 << 20));
        // Each of the two clients also has a query that waits for events.
        assertKeepsLock(user, () -> flood(user, 2, 1));
    }

    @Test
    @Tag("long")
    void whileOtherRemoteClientsFillTheLeader() {
        options.pendingMax(100, 4_000).batchBytesMax(1_000);
        start();
        assertKeepsLock(remote("quiet", ClientOptions.defaults()), () -> {
            for (int i = 0; i < 24; i++) {
                flood(remote("busy" + i, ClientOptions.defaults()), 1, 5_000);
            }
        });
    }

    /** Returns a follower. */
    private PeerId start() {
        PeerId leader = cluster.options(options.build()).start().awaitLeader(LIMIT);
        simulation.network().options(LinkOptions.reliable().withDelay(Duration.ofMillis(10), Duration.ofMillis(1)));
        return cluster.peers().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private User member(PeerId peer) {
        SimulatedNode node = cluster.node(peer);
        return new User(
                node,
                () -> Coordination.on(
                        cluster.replica(peer).orElseThrow(), cluster.machine(peer), of(node), node.host()));
    }

    private User remote(String name, ClientOptions limits) {
        SimulatedNode node = cluster.node(PeerId.of(name));
        node.start();
        simulation.run(Duration.ofMillis(1));
        Client client = ask(node, () -> Client.open(node.transport(), "default", limits, node.host()));
        return new User(node, () -> Coordination.on(client, of(node), node.host()));
    }

    private static CoordinationOptions of(SimulatedNode node) {
        return CoordinationOptions.of(node.peer()).withLease(LEASE);
    }

    private <T> T ask(SimulatedNode node, Supplier<T> question) {
        return cluster.await(node.call(() -> CompletableFuture.completedFuture(question.get())), LIMIT);
    }

    private void assertKeepsLock(User user, Runnable load) {
        Grant grant = cluster.await(
                user.node.call(() -> user.opening.get().lock("kept").acquire(LIMIT)), LIMIT);
        load.run();
        for (int i = 1; i <= 20; i++) {
            simulation.run(LEASE.dividedBy(10));
            assertThat(ask(user.node, grant::isHeld)).as("after %s00 ms", i).isTrue();
        }
    }

    private void flood(User user, int writers, int valueBytes) {
        Bytes value = Bytes.wrap(new byte[valueBytes]);
        user.node.run(() -> {
            Coordination busy = user.opening.get();
            Host.Lane lane = user.node.host().lane("writers");
            for (int i = 0; i < writers; i++) {
                repeat(lane, () -> busy.map("map").put("key", value));
            }
        });
    }

    private static void repeat(Host.Lane lane, Supplier<CompletableFuture<?>> call) {
        var _ = call.get().whenComplete((_, failure) -> {
            if (failure == null) {
                repeat(lane, call);
            } else {
                lane.after(Duration.ofMillis(5).toNanos(), () -> repeat(lane, call));
            }
        });
    }
}

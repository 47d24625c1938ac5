// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.raft.Raft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lock is extended while a callback of the application blocks, and the commands behind it fill the queue. */
class FullQueueTest {
    private static final Duration LIMIT = ofSeconds(20);
    private static final int PENDING_MAX = 2;

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Hidden> cluster = SimulatedCluster.of(simulation, Raft.engine(), 3, Hidden::new)
            .options(ReplicaOptions.builder()
                    .servesClients(true)
                    .pendingMax(PENDING_MAX, 1 << 20)
                    .build())
            .start();
    private final PeerId leader = cluster.awaitLeader(LIMIT);

    /** Hides the features of the machine, so that a callback can block its replica. */
    private static final class Hidden implements StateMachine {
        private final ShedLockMachine machine = new ShedLockMachine();

        @Override
        public Bytes apply(Command command) {
            return machine.apply(command);
        }

        @Override
        public Bytes query(Bytes query) {
            return machine.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return machine.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            machine.restore(in);
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void onAReplica() {
        PeerId follower = cluster.peer(cluster.peer(1).equals(leader) ? 2 : 1);
        assertIsExtended(cluster.node(follower), cluster.replica(follower).orElseThrow());
    }

    @Test
    void onARemoteClient() {
        SimulatedNode node = cluster.node(PeerId.of("process"));
        node.start();
        simulation.run(Duration.ofMillis(1));
        ClientOptions options = ClientOptions.defaults().withPendingMax(PENDING_MAX, 1 << 20);
        assertIsExtended(node, ask(node, () -> Client.open(node.transport(), "default", options, node.host())));
    }

    private void assertIsExtended(SimulatedNode node, GroupCalls group) {
        ConsensoLockProvider provider = new ConsensoLockProvider(group, node.host(), Runnable::run).withKeepAlive();
        SimpleLock _ = ask(node, () -> provider.lock(new LockConfiguration(Instant.now(), "job", ofSeconds(1), ZERO)))
                .orElseThrow();
        Bytes other = LockCommand.unlock("other", new UUID(0, 0), 0).encode();
        node.run(() -> {
            var _ = group.propose(other).thenRun(() -> {
                for (int i = 0; i < PENDING_MAX; i++) {
                    var _ = group.propose(other);
                }
                node.takes(LIMIT);
            });
        });
        simulation.run(ofSeconds(3));

        SimulatedNode observer = cluster.node(leader);
        assertThat(cluster.machine(leader).query(Bytes.ofUtf8("job")).toLong())
                .isGreaterThan(ask(observer, () -> observer.host().wallMillis()));
    }

    private <T> T ask(SimulatedNode node, Supplier<T> question) {
        return cluster.await(node.call(() -> CompletableFuture.completedFuture(question.get())), LIMIT);
    }
}

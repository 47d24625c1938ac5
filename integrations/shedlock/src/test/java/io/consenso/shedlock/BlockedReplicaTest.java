// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BlockedReplicaTest {
    private static final Duration LIMIT = ofSeconds(20);

    @Test
    void aLockIsExtendedWhileACallbackOfItsReplicaBlocks() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<ShedLockMachine> cluster = SimulatedCluster.of(
                            simulation, Raft.engine(), 1, ShedLockMachine::new)
                    .start();
            PeerId only = cluster.awaitLeader(LIMIT);
            SimulatedNode node = cluster.node(only);
            Replica replica = cluster.replica(only).orElseThrow();
            ConsensoLockProvider provider = new ConsensoLockProvider(replica, node.host(), Runnable::run);

            CompletableFuture<Optional<SimpleLock>> extended = node.call(() -> {
                SimpleLock lock = provider.lock(new LockConfiguration(Instant.now(), "job", ofSeconds(5), ZERO))
                        .orElseThrow();
                var unused = replica.query(Bytes.ofUtf8("job")).thenRun(() -> node.takes(ofHours(1)));
                node.takes(ofSeconds(1));
                return CompletableFuture.completedFuture(lock.extend(ofSeconds(5), ZERO));
            });

            assertThat(cluster.await(extended, LIMIT)).isPresent();
        }
    }

    /** The apply lane of a follower borrows the thread that has received the entry. */
    @Test
    @Tag("process")
    void realReplicasAnswerWhileTheirCallbacksBlock(@TempDir Path directory) throws Exception {
        Bytes command = LockCommand.unlock("job", new UUID(0, 0), 0).encode();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (ShedLockGroup group = new ShedLockGroup(Raft.engine(), directory)) {
            try {
                for (Replica replica : group.replicas()) {
                    CompletableFuture<Boolean> began = new CompletableFuture<>();
                    Thread caller = Thread.currentThread();
                    // A callback that comes after the reply runs on the caller.
                    while (!began.isDone()) {
                        CompletableFuture<Void> ended = replica.propose(command).thenRun(() -> {
                            if (!Thread.currentThread().equals(caller)) {
                                began.complete(true);
                                release.join();
                            }
                        });
                        assertThat(CompletableFuture.anyOf(began, ended)).succeedsWithin(LIMIT);
                    }
                    assertThat(replica.propose(command)).succeedsWithin(LIMIT);
                    assertThat(replica.query(Bytes.ofUtf8("job"))).succeedsWithin(LIMIT);
                }
            } finally {
                release.complete(true);
            }
        }
    }
}

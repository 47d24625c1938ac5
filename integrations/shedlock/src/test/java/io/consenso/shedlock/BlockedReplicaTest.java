// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class BlockedReplicaTest {
    private static final Duration LIMIT = ofSeconds(20);
    private static final Bytes UNLOCK =
            LockCommand.unlock("job", new UUID(0, 0), 0).encode();

    /** Does not offer the features of the machine that it wraps. */
    private static final class Wrapper implements StateMachine {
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

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLockIsExtendedWhileACallbackOfItsReplicaBlocks(boolean isWrapped) {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<StateMachine> cluster = start(simulation, isWrapped);
            PeerId only = cluster.awaitLeader(LIMIT);
            SimulatedNode node = cluster.node(only);
            Replica replica = cluster.replica(only).orElseThrow();
            ConsensoLockProvider provider = new ConsensoLockProvider(replica, node.host(), Runnable::run);

            CompletableFuture<Optional<SimpleLock>> extended = node.call(() -> {
                SimpleLock lock = provider.lock(new LockConfiguration(Instant.now(), "job", ofSeconds(5), ZERO))
                        .orElseThrow();
                var _ = replica.query(Bytes.ofUtf8("job")).thenRun(() -> node.takes(ofHours(1)));
                node.takes(ofSeconds(1));
                return CompletableFuture.completedFuture(lock.extend(ofSeconds(5), ZERO));
            });

            assertThat(cluster.await(extended, LIMIT)).isPresent();
        }
    }

    /** Only the feature protects a replica that has not applied or restored anything yet. */
    @Test
    void aCallbackThatBlocksBeforeTheFirstCommandStopsNoReplica() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<StateMachine> cluster = start(simulation, false);
            PeerId only = cluster.awaitLeader(LIMIT);
            SimulatedNode node = cluster.node(only);
            Replica replica = cluster.replica(only).orElseThrow();

            node.run(() -> {
                var _ = replica.query(Bytes.ofUtf8("job")).thenRun(() -> node.takes(ofHours(1)));
            });
            simulation.run(ofSeconds(1));

            assertThat(cluster.await(cluster.propose(only, UNLOCK), LIMIT)).isNotNull();
        }
    }

    @Test
    void aWrappedMachineIsRecognizedByItsSnapshot() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<StateMachine> cluster = start(simulation, true);
            PeerId only = cluster.awaitLeader(LIMIT);
            cluster.await(cluster.propose(only, UNLOCK), LIMIT);
            cluster.await(cluster.checkpoint(only), LIMIT);
            SimulatedNode node = cluster.node(only);
            node.crash();
            node.restart();
            cluster.awaitLeader(LIMIT);
            Replica replica = cluster.replica(only).orElseThrow();

            node.run(() -> {
                var _ = replica.query(Bytes.ofUtf8("job")).thenRun(() -> node.takes(ofHours(1)));
            });
            simulation.run(ofSeconds(1));

            assertThat(cluster.await(cluster.propose(only, UNLOCK), LIMIT)).isNotNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWrapperThatHidesTheFeaturesIsLoggedOnce(boolean isWrapped) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.consenso.runtime.internal.apply");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.WARN);
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<StateMachine> cluster = start(simulation, isWrapped);
            PeerId only = cluster.awaitLeader(LIMIT);
            cluster.await(cluster.propose(only, UNLOCK), LIMIT);
            cluster.await(cluster.propose(only, UNLOCK), LIMIT);
        } finally {
            logger.setLevel(null);
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .hasSize(isWrapped ? 1 : 0)
                .allMatch(line -> line.contains("hides its features"));
    }

    private static SimulatedCluster<StateMachine> start(Simulation simulation, boolean isWrapped) {
        return SimulatedCluster.<StateMachine>of(
                        simulation, Raft.engine(), 1, isWrapped ? Wrapper::new : ShedLockMachine::new)
                .start();
    }

    /** The apply lane of a follower borrows the thread that has received the entry. */
    @Test
    @Tag("process")
    void realReplicasAnswerWhileTheirCallbacksBlock(@TempDir Path directory) throws Exception {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (ShedLockGroup group = new ShedLockGroup(Raft.engine(), directory)) {
            try {
                for (Replica replica : group.replicas()) {
                    CompletableFuture<Boolean> began = new CompletableFuture<>();
                    Thread caller = Thread.currentThread();
                    // A callback that comes after the reply runs on the caller.
                    while (!began.isDone()) {
                        CompletableFuture<Void> ended = replica.propose(UNLOCK).thenRun(() -> {
                            if (!Thread.currentThread().equals(caller)) {
                                began.complete(true);
                                release.join();
                            }
                        });
                        assertThat(CompletableFuture.anyOf(began, ended)).succeedsWithin(LIMIT);
                    }
                    assertThat(replica.propose(UNLOCK)).succeedsWithin(LIMIT);
                    assertThat(replica.query(Bytes.ofUtf8("job"))).succeedsWithin(LIMIT);
                }
            } finally {
                release.complete(true);
            }
        }
    }
}

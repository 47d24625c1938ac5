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
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupCalls;
import io.consenso.GroupPosition;
import io.consenso.ReadMode;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests a provider whose commands pass through code of the application. */
class DecoratedGroupTest {
    private static final Duration LIMIT = ofSeconds(20);
    private static final Duration AT_MOST = ofSeconds(3);
    private static final int PENDING_MAX = 100;
    private static final Bytes OTHER =
            LockCommand.unlock("other", new UUID(0, 0), 0).encode();

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<ShedLockMachine> cluster = SimulatedCluster.of(
                    simulation, Raft.engine(), 1, ShedLockMachine::new)
            .options(ReplicaOptions.builder().pendingMax(PENDING_MAX, 1 << 20).build())
            .start();
    private final SimulatedNode node = cluster.node(cluster.awaitLeader(LIMIT));
    private final Replica replica = cluster.replica(node.peer()).orElseThrow();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ConsensoLockProvider.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Function<Bytes, CompletableFuture<Bytes>> decoration = replica::propose;

    private final class Decorator implements GroupCalls {
        @Override
        public CompletableFuture<Bytes> propose(Bytes command) {
            return decoration.apply(command);
        }

        @Override
        public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
            return replica.query(query, mode);
        }

        @Override
        public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
            return replica.events(from);
        }

        @Override
        public CompletableFuture<Bytes> propose(Bytes command, int version) {
            return replica.propose(command, version);
        }

        @Override
        public void consume(String name, FeedHandler<Bytes> handler) {
            replica.consume(name, handler);
        }

        @Override
        public GroupPosition position() {
            return replica.position();
        }

        @Override
        public CompletableFuture<EventPosition> feedEnd() {
            return replica.feedEnd();
        }
    }

    @BeforeEach
    void listen() {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
    }

    @AfterEach
    void close() {
        logger.setLevel(null);
        logger.detachAppender(log);
        simulation.close();
    }

    @Test
    void aCallThatBlocksIsLoggedBeforeAnotherJobGetsTheLock() {
        assertThat(lock(new Decorator())).isPresent();
        decoration = command -> {
            node.takes(ofHours(1));
            return replica.propose(command);
        };
        simulation.run(AT_MOST);

        assertThat(lines()).singleElement().asString().contains("'job'", "may run twice", "must not block");
        assertThat(log.list.getFirst().getThrowableProxy()).isNotNull();
        simulation.run(Duration.ofMillis(50));
        assertThat(lock(replica)).isPresent();
    }

    @Test
    void eachTimeWithoutRepliesIsLoggedOnce() {
        assertThat(lock(new Decorator())).isPresent();
        for (int i = 0; i < 2; i++) {
            decoration = command -> replica.propose(command).thenCompose(_ -> new CompletableFuture<>());
            simulation.run(AT_MOST.multipliedBy(3));
            assertThat(lines()).singleElement().asString().contains("'job'", "may run twice");

            decoration = replica::propose;
            simulation.run(AT_MOST);
            assertThat(lines()).hasSize(2).last().asString().contains("confirmed again");
            log.list.clear();
        }
    }

    @Test
    void slowRepliesAndAnUnlockAreNotLogged() {
        SimpleLock held = lock(new Decorator()).orElseThrow();
        decoration = command -> {
            CompletableFuture<Bytes> reply = replica.propose(command);
            CompletableFuture<Bytes> late = new CompletableFuture<>();
            node.host().lane("delay").after(AT_MOST.toNanos() / 2, () -> late.complete(reply.join()));
            return late;
        };
        simulation.run(AT_MOST.multipliedBy(3));
        node.run(held::unlock);
        simulation.run(AT_MOST.multipliedBy(3));
        assertThat(lines()).isEmpty();
    }

    @Test
    void aCallbackOfTheDecoratorDoesNotStopTheReplica() {
        assertThat(lock(new Decorator())).isPresent();
        decoration = command -> replica.propose(command).whenComplete((_, _) -> node.takes(ofHours(1)));
        simulation.run(AT_MOST.multipliedBy(2));
        assertIsLocked();
    }

    @Test
    @Tag("long")
    void extensionsAreNotRefusedForCallbacksThatBlock() {
        assertThat(lock(new Decorator())).isPresent();
        for (int step = 0; step < 20; step++) {
            node.run(() -> {
                for (int i = 0; i < PENDING_MAX; i++) {
                    var _ = replica.propose(OTHER).thenRun(() -> node.takes(ofHours(1)));
                }
            });
            simulation.run(Duration.ofMillis(100));
        }
        simulation.run(AT_MOST.multipliedBy(2));
        assertThat(replica.health().problem().orElseThrow()).contains("256 callbacks");
        assertIsLocked();
    }

    private Optional<SimpleLock> lock(GroupCalls group) {
        ConsensoLockProvider provider = new ConsensoLockProvider(group, node.host(), Runnable::run).withKeepAlive();
        return cluster.await(
                node.call(() -> CompletableFuture.completedFuture(
                        provider.lock(new LockConfiguration(Instant.now(), "job", AT_MOST, ZERO)))),
                LIMIT);
    }

    private void assertIsLocked() {
        assertThat(cluster.machine(node.peer()).query(Bytes.ofUtf8("job")).toLong())
                .isGreaterThan(node.host().wallMillis());
    }

    private List<String> lines() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}

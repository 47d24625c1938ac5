// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests query lanes that wait for room for their answers, on a replica with leases and views. */
class QueryLaneWaitTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final Bytes OWN = Bytes.ofUtf8("of the application");
    private static final int LANES = 2;

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final SimulatedCluster<Viewable> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, Viewable::new)
            .options(ReplicaOptions.builder()
                    .servesClients(true)
                    .parallelQueriesMax(LANES)
                    .build())
            .nodeOptions(NodeOptions.builder().memoryBytesMax(40_000_000).build())
            .start();
    private final SimulatedNode member = cluster.node(cluster.awaitLeader(LIMIT));
    private final Replica replica = cluster.replica(member.peer()).orElseThrow();
    private final List<CompletableFuture<Bytes>> futures = new ArrayList<>();

    /** The budget has room for seven of this length. */
    private Bytes answer = Bytes.wrap(new byte[1_000_000]);

    private int computed;

    private final class Viewable extends ForwardingState implements ViewableState {
        Viewable() {
            super(machine);
        }

        @Override
        public StateView view(long index) {
            return query -> {
                if (!query.equals(OWN)) {
                    return machine.query(query);
                }
                computed++;
                return answer;
            };
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void theWaitsCostNoGrantOfARemoteClient() {
        SimulatedNode remote = cluster.node(PeerId.of("remote"));
        remote.start();
        simulation.run(Duration.ofMillis(1));
        Grant held = cluster.await(
                remote.call(() -> Coordination.on(
                                Client.open(remote.transport(), "default", ClientOptions.defaults(), remote.host()),
                                CoordinationOptions.of(remote.peer()).withLease(LEASE),
                                remote.host())
                        .lock("lock")
                        .acquire(LIMIT)),
                LIMIT);
        query(500, ReadMode.LOCAL, takes(Duration.ofMillis(4)));
        simulation.run(LEASE.multipliedBy(3));
        assertThat(held.lost()).isNotDone();
        assertAllAreAnswered();
    }

    @Test
    void theWaitsDoNotDelayAnOrdinaryQueryOfARemoteClient() {
        SimulatedNode remote = cluster.node(PeerId.of("remote"));
        remote.start();
        simulation.run(Duration.ofMillis(1));
        query(500, ReadMode.LOCAL, takes(Duration.ofMillis(4)));
        CompletableFuture<Bytes> reply =
                remote.call(() -> Client.open(remote.transport(), "default", ClientOptions.defaults(), remote.host())
                        .query(Bytes.EMPTY, ReadMode.atLeast(1)));
        simulation.run(Duration.ofMillis(100));
        assertThat(reply).isCompleted();
        assertThat(computed).isLessThan(250);
    }

    @Test
    @Tag("long")
    void aLongQueueOfQuickCallbacksCostsNoAnswer() {
        answer = Bytes.wrap(new byte[2_000]);
        query(8_000, ReadMode.LOCAL, takes(Duration.ofNanos(50_000)));
        simulation.run(Duration.ofSeconds(2));
        assertAllAreAnswered();
    }

    @Test
    void aPauseOfTheProcessCostsNoAnswer() {
        query(100, ReadMode.LOCAL, takes(Duration.ofMillis(1)));
        for (int pause = 0; pause < 10; pause++) {
            simulation.run(Duration.ofMillis(3));
            member.pause(Duration.ofMillis(200));
            simulation.run(Duration.ofMillis(200));
        }
        simulation.run(Duration.ofSeconds(1));
        assertAllAreAnswered();
    }

    @Test
    void queriesEndAtTheirDeadlines() {
        query(500, ReadMode.LOCAL.withTimeout(Duration.ofMillis(200)), takes(Duration.ofMillis(4)));
        simulation.run(Duration.ofMillis(500));
        assertThat(futures).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aCallbackMayWaitForAnotherAnswerOfAView() {
        CompletableFuture<Bytes> inner = new CompletableFuture<>();
        query(1, ReadMode.LOCAL, () -> {
            var _ = replica.query(OWN, ReadMode.LOCAL).thenAccept(inner::complete);
            member.host().await(inner, FOR_EVER.toNanos());
        });
        query(50, ReadMode.LOCAL, () -> {});
        simulation.run(Duration.ofMillis(200));
        assertThat(inner).isCompleted();
        assertAllAreAnswered();
    }

    @Test
    void aCallbackMayCloseTheReplicaWhileTheLanesWait() {
        CompletableFuture<Long> closeMillis = new CompletableFuture<>();
        query(1, ReadMode.LOCAL, () -> {
            member.takes(Duration.ofMillis(5));
            assertThat(computed).isBetween(LANES, 50);
            long start = member.host().nanoTime();
            replica.close();
            closeMillis.complete(TimeUnit.NANOSECONDS.toMillis(member.host().nanoTime() - start));
        });
        query(100, ReadMode.LOCAL, () -> {});
        simulation.run(Duration.ofSeconds(1));
        assertThat(closeMillis.getNow(Long.MAX_VALUE)).isLessThan(200);
        assertThat(futures).allMatch(CompletableFuture::isDone);
    }

    private Runnable takes(Duration time) {
        return () -> member.takes(time);
    }

    /** The callback runs only for an answer. */
    private void query(int count, ReadMode mode, Runnable callback) {
        member.run(() -> replica.batch(() -> {
            for (int i = 0; i < count; i++) {
                CompletableFuture<Bytes> future = replica.query(OWN, mode);
                futures.add(future);
                var _ = future.thenRun(callback);
            }
        }));
    }

    private void assertAllAreAnswered() {
        assertThat(futures.stream()
                        .filter(future -> !future.isDone() || future.isCompletedExceptionally())
                        .count())
                .as("queries without an answer")
                .isZero();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofNanos;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that callbacks on a replica that renews leases behave as on any other, unless they take long. */
class CallbackTurnsTest {
    private static final Duration LIMIT = ofSeconds(20);

    private final Simulation simulation = new Simulation(1);
    private final ReplicaOptions.Builder options = ReplicaOptions.builder();
    private SimulatedCluster<CoordinationMachine> cluster;
    private SimulatedNode process;
    private Replica replica;
    private Duration laneStart = Duration.ZERO;
    private int begun;

    /** Starts the lanes for callbacks late, like a busy machine. */
    private final class LateHost extends ForwardingHost {
        LateHost(Host host) {
            super(host);
        }

        @Override
        public Lane lane(String name) {
            Lane lane = super.lane(name);
            if (name.endsWith("-callbacks") && !laneStart.isZero()) {
                lane.defer(() -> process.takes(laneStart));
            }
            return lane;
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void aPauseOfTheProcessDoesNotEndATurn() {
        start();
        assertThat(await(() -> then(propose(), () -> {
                    process.pause(ofMillis(300));
                    process.takes(ofMillis(1));
                    return isAlone();
                })))
                .isTrue();
    }

    @Test
    void aLaneThatStartsLateKeepsItsTurn() {
        start();
        laneStart = ofMillis(200);
        assertThat(await(() -> then(propose(), this::isAlone))).isTrue();
    }

    @Test
    void lanesThatNeverStartDoNotStopTheStateMachine() {
        start();
        laneStart = ofHours(1);
        process.run(() -> {
            var _ = propose();
        });
        simulation.run(ofMillis(50));
        long before = replica.status().appliedIndex();
        process.run(() -> {
            var _ = propose();
        });
        simulation.run(ofMillis(600));
        assertThat(replica.status().appliedIndex()).isGreaterThan(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void manyQuickQueriesOnABusyMachineKeepTheirTurnsAndTheirOrder(boolean isLocal) {
        start();
        simulation.laneDelay(ofMillis(1), ofMillis(1));
        ReadMode mode = isLocal ? ReadMode.LOCAL : ReadMode.LINEARIZABLE;
        List<Integer> order = new ArrayList<>();
        assertThat(await(() -> {
                    IntStream.range(0, 1_000).forEach(i -> {
                        var _ = then(replica.query(Bytes.EMPTY, mode), () -> order.add(i));
                    });
                    return then(replica.query(Bytes.EMPTY, mode), this::isAlone);
                }))
                .isTrue();
        assertThat(order).hasSize(1_000).isSorted();
    }

    @ParameterizedTest
    @CsvSource({"1, 600", "20, 40", "90, 10"})
    void aBacklogOfCallbacksTakesTurnsWithTheStateMachine(int millis, int count) {
        start();
        List<Integer> alone = submitBacklog(count, ofMillis(millis));
        simulation.run(ofMillis(50));
        long before = replica.status().appliedIndex();
        process.run(() -> {
            var _ = propose();
        });
        simulation.run(ofMillis(400));
        assertThat(replica.status().appliedIndex()).isGreaterThan(before);
        assertThat(alone).hasSizeLessThan(count);
        simulation.run(ofSeconds(1));
        assertThat(alone).hasSize(count).isSorted();
    }

    @Test
    void aBacklogTakesTurnsBehindACallbackThatNeverReturns() {
        start();
        process.run(() -> {
            var _ = propose().thenRun(() -> process.takes(ofHours(1)));
        });
        List<Integer> alone = submitBacklog(40, ofMillis(20));
        simulation.run(ofSeconds(2));
        assertThat(alone).hasSize(40).isSorted();
    }

    @Test
    void callbacksThatBlockDoNotAddUpIfQuickOnesLieBetweenThem() {
        start();
        List<CompletableFuture<?>> quick = new ArrayList<>();
        process.run(() -> replica.batch(() -> IntStream.range(0, 40).forEach(_ -> {
            var _ = propose().thenRun(() -> process.takes(ofHours(1)));
            quick.add(propose());
        })));
        simulation.run(ofSeconds(1));
        assertThat(quick).allMatch(CompletableFuture::isDone);
    }

    @Test
    void closeLetsABacklogTakeItsTurns() {
        start();
        List<Integer> alone = submitBacklog(40, ofMillis(20));
        simulation.run(ofMillis(150));
        await(() -> {
            replica.close();
            return CompletableFuture.completedFuture(true);
        });
        assertThat(alone).hasSize(40).isSorted();
    }

    @Test
    void aBacklogKeepsItsDeadlines() {
        options.requestTimeout(ofSeconds(1));
        start();
        submitBacklog(40, ofMillis(90));
        simulation.run(ofMillis(1_300));
        assertThat(begun).isEqualTo(40);
    }

    /** Returns the numbers of the callbacks during which no entry was applied and no other callback began. */
    private List<Integer> submitBacklog(int count, Duration each) {
        List<Integer> alone = new ArrayList<>();
        process.run(() -> replica.batch(() -> IntStream.range(0, count).forEach(i -> {
            var _ = propose().thenRun(() -> {
                begun++;
                long before = begun + replica.status().appliedIndex();
                process.takes(each);
                if (begun + replica.status().appliedIndex() == before) {
                    alone.add(i);
                }
            });
        })));
        return alone;
    }

    @Test
    void aCallbackIsABatch() {
        start();
        assertThat(await(() -> then(propose(), () -> {
                    long before = replica.status().commitIndex();
                    var _ = propose();
                    process.takes(ofMillis(10));
                    return replica.status().commitIndex() - before;
                })))
                .isZero();
    }

    @Test
    void aCallbackThatWaitsForALaterCommandGetsItsReply() {
        start();
        assertThat(await(
                        () -> then(propose(), () -> isAnsweredWithin(ofMillis(200)) && isAnsweredWithin(ofMillis(15)))))
                .isTrue();
    }

    @Test
    void closeDuringATurnEndsAllFutures() {
        start();
        List<CompletableFuture<?>> behind = new ArrayList<>();
        process.run(() -> replica.batch(() -> {
            var _ = propose().whenComplete((_, _) -> {
                begun++;
                process.takes(ofSeconds(1));
            });
            behind.add(propose());
            behind.add(replica.query(Bytes.EMPTY));
        }));
        assertThat(simulation.runUntil(() -> begun == 1, LIMIT)).isTrue();
        assertThat(await(() -> {
                    replica.close();
                    return CompletableFuture.completedFuture(behind.stream().allMatch(CompletableFuture::isDone));
                }))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 95, 105, 400})
    void aCallbackThatClosesTheReplicaEndsAllFutures(int afterMillis) {
        start();
        List<CompletableFuture<?>> all = new ArrayList<>();
        process.run(() -> replica.batch(() -> {
            all.add(propose().thenRun(() -> {
                process.takes(ofMillis(afterMillis));
                all.add(propose());
                all.add(replica.query(Bytes.EMPTY, ReadMode.LOCAL));
                replica.close();
            }));
            all.add(then(propose(), () -> true));
            all.add(then(replica.query(Bytes.EMPTY), () -> true));
        }));
        simulation.run(ofSeconds(1));
        assertThat(all).hasSize(5).allMatch(CompletableFuture::isDone);
    }

    @Test
    void repliesBehindACallbackThatNeverReturnsKeepTheirOrder() {
        start();
        List<Integer> order = new ArrayList<>();
        process.run(() -> {
            var _ = propose().thenRun(() -> process.takes(ofHours(1)));
        });
        for (int i = 0; i < 300; i++) {
            int number = i;
            process.run(() -> {
                var _ = then(propose(), () -> order.add(number));
            });
            simulation.run(ofMillis(1));
        }
        simulation.run(ofMillis(300));
        assertThat(order).hasSize(300).isSorted();
    }

    /** These callbacks are too quick to get more lanes, so the limit of the lanes refuses nothing. */
    @Test
    @Tag("long")
    void repliesThatWaitForTheirCallbacksAreLimited() {
        int pendingMax = 4_000;
        options.pendingMax(pendingMax, 1 << 20);
        start();
        List<CompletableFuture<?>> admitted = new ArrayList<>();
        for (int step = 0; step < 25; step++) {
            process.run(() -> {
                for (CompletableFuture<?> sent = propose(); !sent.isDone(); sent = propose()) {
                    admitted.add(sent.whenComplete((_, _) -> {
                        begun++;
                        process.takes(ofNanos(90_000));
                    }));
                }
            });
            simulation.run(ofMillis(20));
            assertThat(admitted.size() - begun).isLessThanOrEqualTo(3 * pendingMax);
        }
    }

    /** Submits a command and a query, takes long enough for them, and returns whether both have waited. */
    private boolean isAlone() {
        long before = replica.status().appliedIndex();
        // On another lane, because the callback is a batch.
        process.host().lane("caller").defer(() -> {
            var _ = propose();
        });
        CompletableFuture<Bytes> answer = replica.query(Bytes.EMPTY, ReadMode.LOCAL);
        process.takes(ofMillis(50));
        return replica.status().appliedIndex() == before && !answer.isDone();
    }

    private boolean isAnsweredWithin(Duration time) {
        CompletableFuture<Bytes> reply = propose();
        process.host().await(reply, time.toNanos());
        return reply.isDone();
    }

    private CompletableFuture<Bytes> propose() {
        return replica.propose(Bytes.EMPTY);
    }

    private static <T> CompletableFuture<T> then(CompletableFuture<Bytes> request, Supplier<T> callback) {
        return request.handle((_, _) -> callback.get());
    }

    private <T> T await(Supplier<CompletableFuture<T>> call) {
        return cluster.await(process.call(call), LIMIT);
    }

    private void start() {
        cluster = SimulatedCluster.of(
                        simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, CoordinationMachine::new)
                .options(options.build())
                .host((_, host) -> new LateHost(host))
                .start();
        PeerId only = cluster.awaitLeader(LIMIT);
        process = cluster.node(only);
        replica = cluster.replica(only).orElseThrow();
        await(() -> then(propose(), () -> true));
        simulation.run(ofSeconds(1));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.SharedMap;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.MemoryBudget;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limit on the bytes of replies that wait for slow callbacks, where the state machine does not wait. */
class WaitingRepliesTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Bytes OWN = Bytes.ofUtf8("of the application");
    private static final Bytes LARGE = Bytes.wrap(new byte[60_000]);
    private static final long BUDGET_BYTES = 4_000_000;

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final List<Throwable> failures = new ArrayList<>();
    private final ReplicaOptions.Builder options = ReplicaOptions.builder();
    private SimulatedCluster<Mixed> cluster;
    private SimulatedNode process;
    private Replica replica;
    private int answers;

    enum Request {
        COMMAND,
        QUERY
    }

    private class Mixed extends ForwardingState {
        Mixed() {
            super(machine);
        }

        @Override
        public Bytes apply(Command command) {
            return command.payload().equals(OWN) ? LARGE : super.apply(command);
        }

        @Override
        protected Bytes query(Bytes query, UnaryOperator<Bytes> wrapped) {
            return query.equals(OWN) ? LARGE : wrapped.apply(query);
        }
    }

    private final class Viewable extends Mixed implements ViewableState {
        int computed;
        int waitingMax;

        @Override
        public StateView view(long index) {
            return _ -> {
                waitingMax = Math.max(waitingMax, ++computed - answers);
                return LARGE;
            };
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @EnumSource
    void aReplicaKeepsNoMoreThanItsBudget(Request request) {
        start(new Mixed(), BUDGET_BYTES);
        boolean isCommand = request == Request.COMMAND;
        Supplier<CompletableFuture<?>> call =
                () -> isCommand ? replica.propose(OWN) : replica.query(OWN, ReadMode.LOCAL);
        for (int round = 0; round < 2; round++) {
            submitBehindSlowCallback(100, call);
            assertThat((long) answers * LARGE.length()).isBetween(BUDGET_BYTES / 8, BUDGET_BYTES / 3);
            assertThat(failures)
                    .hasOnlyElementsOfType(
                            isCommand ? ConsensusException.OutcomeUnknown.class : ConsensusException.Overloaded.class)
                    .allMatch(failure -> failure.getMessage().contains("slow callbacks"));
        }
    }

    @Test
    void viewsWaitForRoom() {
        Viewable state = new Viewable();
        start(state, BUDGET_BYTES);
        submitBehindSlowCallback(100, () -> replica.query(OWN, ReadMode.LOCAL));
        assertThat(failures).isEmpty();
        assertThat((long) state.waitingMax * LARGE.length()).isBetween(BUDGET_BYTES / 8, BUDGET_BYTES / 2);
    }

    @Test
    void viewsDoNotWaitWhileAllCallbacksBlock() {
        Viewable state = new Viewable();
        start(state, BUDGET_BYTES);
        int count = 1_000;
        process.run(() -> replica.batch(() -> {
            for (int i = 0; i < count; i++) {
                var _ = replica.query(OWN, ReadMode.LOCAL).whenComplete((_, failure) -> {
                    if (failure == null) {
                        answers++;
                        process.takes(Duration.ofSeconds(3));
                    } else {
                        failures.add(failure);
                    }
                });
            }
        }));
        simulation.run(Duration.ofSeconds(2));
        assertThat(state.computed).isEqualTo(count);
        int begun = answers;
        simulation.run(Duration.ofSeconds(6));
        assertThat(answers + failures.size()).isEqualTo(count);
        assertThat((long) (answers - begun) * LARGE.length()).isLessThan(BUDGET_BYTES / 2);
        assertThat(failures).isNotEmpty().hasOnlyElementsOfType(ConsensusException.Overloaded.class);
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = {false, true})
    void aCoordinationAnswersMoreReadsThanFitItsShareOfTheHeap(boolean isOneSlow) {
        start(new Mixed(), 4L << 30);
        SharedMap map = await(() -> CompletableFuture.completedFuture(
                Coordination.on(replica, machine, CoordinationOptions.of(process.peer()), process.host())
                        .map("map")));
        await(() -> map.put("key", LARGE));
        int count = (int) (MemoryBudget.defaultBytes() / 4 / LARGE.length()) + 100;
        submit(count, () -> map.get("key"), isOneSlow);
        assertThat(failures).isEmpty();
    }

    @Test
    @Tag("long")
    void aReadOfACoordinationWaitsForRoomOnlyUntilTheRequestTimeout() {
        options.requestTimeout(Duration.ofMillis(500));
        start(new Mixed(), 4L << 30);
        SharedMap map = await(() -> CompletableFuture.completedFuture(
                Coordination.on(replica, machine, CoordinationOptions.of(process.peer()), process.host())
                        .map("map")));
        await(() -> map.put("key", LARGE));
        long count = MemoryBudget.defaultBytes() / 4 / LARGE.length() + 2_000;
        CompletableFuture<?> last = process.call(() -> {
            for (int i = 0; i < count; i++) {
                var _ = map.get("key").thenRun(() -> process.takes(Duration.ofMillis(20)));
            }
            return map.get("key");
        });
        simulation.run(Duration.ofMillis(490));
        assertThat(last).isNotDone();
        simulation.run(Duration.ofMillis(300));
        assertThat(last).isCompletedExceptionally();
    }

    private void submitBehindSlowCallback(int count, Supplier<CompletableFuture<?>> call) {
        submit(count, call, true);
    }

    /** Runs until all requests have ended. */
    private void submit(int count, Supplier<CompletableFuture<?>> call, boolean isFirstSlow) {
        answers = 0;
        failures.clear();
        process.run(() -> replica.batch(() -> {
            for (int i = 0; i < count; i++) {
                boolean isSlow = isFirstSlow && i == 0;
                var _ = call.get().whenComplete((_, failure) -> {
                    if (failure == null) {
                        answers++;
                    } else {
                        failures.add(failure);
                    }
                    if (isSlow) {
                        process.takes(Duration.ofSeconds(1));
                    }
                });
            }
        }));
        simulation.run(Duration.ofSeconds(2));
        assertThat(answers + failures.size()).isEqualTo(count);
    }

    private <T> T await(Supplier<CompletableFuture<T>> call) {
        return cluster.await(process.call(call), LIMIT);
    }

    private void start(Mixed state, long budgetBytes) {
        cluster = SimulatedCluster.of(simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, () -> state)
                .options(options.build())
                .nodeOptions(NodeOptions.builder().memoryBytesMax(budgetBytes).build())
                .start();
        process = cluster.node(cluster.awaitLeader(LIMIT));
        replica = cluster.replica(process.peer()).orElseThrow();
    }
}

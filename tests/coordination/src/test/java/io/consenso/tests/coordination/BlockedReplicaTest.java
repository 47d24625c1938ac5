// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that no callback of a replica costs a lease that the replica renews. */
class BlockedReplicaTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final Bytes OWN = Bytes.ofUtf8("of the application");
    private static final Bytes SLOW = Bytes.ofUtf8("takes a millisecond");
    private static final Bytes FAILING = Bytes.ofUtf8("fails");

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final ReplicaOptions.Builder options = ReplicaOptions.builder().servesClients(true);
    private SimulatedCluster<StateMachine> cluster;
    private SimulatedNode process;
    private Replica replica;
    private int applied;
    private int begun;

    enum Request {
        COMMAND,
        REJECTED_COMMAND,
        QUERY,
        LOCAL_QUERY,
        FAILED_QUERY,
        TIMERS
    }

    /** Has commands of its own, and does not offer the features of the machine for coordination. */
    private final class Mixed implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            applied++;
            return answer(command.payload(), () -> machine.apply(command));
        }

        @Override
        public Bytes query(Bytes query) {
            return answer(query, () -> machine.query(query));
        }

        private Bytes answer(Bytes request, Supplier<Bytes> ofCoordination) {
            if (request.equals(FAILING)) {
                throw new IllegalArgumentException("expected by the test");
            } else if (request.equals(SLOW)) {
                process.takes(Duration.ofMillis(1));
                return SLOW;
            }
            return request.equals(OWN) ? OWN : ofCoordination.get();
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

    @ParameterizedTest
    @EnumSource
    void aCallbackThatNeverReturnsCostsNoGrant(Request request) {
        start(new Mixed());
        Grant held = lockOnReplica();
        submit(1, () -> send(request), FOR_EVER);
        assertIsKept(held);
        assertThat(begun).isOne();
        assertThat(cluster.await(process.call(() -> replica.propose(OWN)), Duration.ofMillis(50)))
                .isEqualTo(OWN);
    }

    @Test
    void repliesThatWaitForTheirSealsCostNoGrant() {
        options.replyAfterSeal(true);
        start(new Mixed());
        Grant held = lockOnReplica();
        submit(1, () -> replica.propose(OWN), FOR_EVER);
        assertIsKept(held);
        assertThat(begun).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"COMMAND", "LOCAL_QUERY"})
    void slowCallbacksDoNotAddUp(Request request) {
        start(new Mixed());
        Grant held = lockOnReplica();
        submit(40, () -> send(request), Duration.ofMillis(90));
        assertIsKept(held);
        assertThat(begun).isEqualTo(40);
    }

    @Test
    void callbacksThatQueryAgainAndAgainCostNoGrant() {
        start(new Mixed());
        Grant held = lockOnReplica();
        process.run(() -> IntStream.range(0, 8).forEach(_ -> queryForEver()));
        assertIsKept(held);
        assertThat(begun).isGreaterThan(1_000);
    }

    @Test
    void callbacksThatQueryAgainAndAgainStopNoCommandOfAReplicaWithoutLeases() {
        start(new Mixed());
        process.run(this::queryForEver);
        simulation.run(Duration.ofMillis(50));
        assertThat(cluster.await(process.call(() -> replica.propose(OWN)), Duration.ofMillis(50)))
                .isEqualTo(OWN);
    }

    private void queryForEver() {
        var _ = replica.query(SLOW, ReadMode.LOCAL).thenRun(() -> {
            begun++;
            queryForEver();
        });
    }

    @Test
    @Tag("long")
    void callbacksThatBlockAllLanesCostNoGrant() {
        start(new Mixed());
        Grant held = lockOnReplica();
        submit(300, () -> replica.propose(OWN), FOR_EVER);
        assertIsKept(held);
        assertThat(replica.health().problem().orElseThrow()).contains("256 callbacks");
    }

    @Test
    void aListenerThatNeverReturnsCostsNoGrant() {
        start(new Mixed(), peer -> new ReplicaListener() {
            @Override
            public void onLeader(Optional<PeerId> leader, long epoch) {
                begun++;
                cluster.node(peer).takes(FOR_EVER);
            }
        });
        assertIsKept(lockOnReplica());
        assertThat(begun).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCallbackOfAMemberCostsNoGrantOfARemoteClient(boolean isWrapped) {
        start(isWrapped ? new Mixed() : machine);
        Grant held = lockRemotely();
        submit(1, () -> replica.propose(OWN), FOR_EVER);
        assertIsKept(held);
        assertThat(begun).isOne();
    }

    @ParameterizedTest
    @CsvSource({"true, 99", "false, 99", "true, 10", "false, 10"})
    void aBacklogThatOutlastsTheLeaseCostsNoGrant(boolean isRemote, int millis) {
        start(new Mixed());
        Grant held = isRemote ? lockRemotely() : lockOnReplica();
        int count = 5_000 / millis;
        submit(count, () -> replica.propose(OWN), Duration.ofMillis(millis));
        assertIsKept(held);
        assertThat(begun).isBetween(count / 2, count - 1);
    }

    @Test
    void shortCallbacksStillTakeTurnsWithTheStateMachineAndKeepTheirOrder() {
        start(new Mixed());
        assertThat(lockOnReplica().isHeld()).isTrue();
        List<Integer> order = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            int first = 2 * round;
            process.run(() ->
                    replica.batch(() -> IntStream.range(first, first + 2).forEach(i -> {
                        var _ = replica.propose(OWN).thenRun(() -> {
                            if (isAloneFor(Duration.ofMillis(30))) {
                                order.add(i);
                            }
                        });
                    })));
            simulation.run(Duration.ofMillis(150));
        }
        assertThat(order).isEqualTo(IntStream.range(0, 20).boxed().toList());
    }

    @Test
    void aReplicaWithoutLeasesAppliesNothingWhileACallbackRuns() {
        start(new Mixed());
        CompletableFuture<Boolean> wasAlone =
                process.call(() -> replica.propose(OWN).thenApply(_ -> isAloneFor(Duration.ofSeconds(3))));
        assertThat(cluster.await(wasAlone, LIMIT)).isTrue();
    }

    @Test
    void aCallbackMayCloseItsReplica() {
        start(machine);
        CompletableFuture<Void> closed = process.call(() -> replica.propose(OWN).thenRun(replica::close));
        simulation.run(Duration.ofSeconds(1));
        assertThat(closed).isCompleted();
    }

    /** Proposes a command, takes this long, and returns whether no command or other callback has run meanwhile. */
    private boolean isAloneFor(Duration time) {
        int before = applied + ++begun;
        var _ = replica.propose(OWN);
        process.takes(time);
        return applied + begun == before;
    }

    private void start(StateMachine state) {
        start(state, _ -> new ReplicaListener() {});
    }

    private void start(StateMachine state, Function<PeerId, ReplicaListener> listeners) {
        cluster = SimulatedCluster.<StateMachine>ofEach(
                        simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, _ -> state)
                .options(options.build());
        cluster.listener(listeners);
        cluster.start();
        PeerId only = cluster.awaitLeader(LIMIT);
        process = cluster.node(only);
        replica = cluster.replica(only).orElseThrow();
    }

    private Grant lockRemotely() {
        SimulatedNode remote = cluster.node(PeerId.of("remote"));
        remote.start();
        simulation.run(Duration.ofMillis(1));
        return cluster.await(
                remote.call(() -> Coordination.on(
                                Client.open(remote.transport(), "default", ClientOptions.defaults(), remote.host()),
                                CoordinationOptions.of(remote.peer()).withLease(LEASE),
                                remote.host())
                        .lock("lock")
                        .acquire(LIMIT)),
                LIMIT);
    }

    private Grant lockOnReplica() {
        CoordinationOptions own = CoordinationOptions.of(process.peer()).withLease(LEASE);
        return cluster.await(
                process.call(() -> Coordination.on(replica, machine, own, process.host())
                        .lock("lock")
                        .acquire(LIMIT)),
                LIMIT);
    }

    private CompletableFuture<?> send(Request request) {
        return switch (request) {
            case COMMAND -> replica.propose(OWN);
            case REJECTED_COMMAND -> replica.propose(FAILING);
            case QUERY -> replica.query(OWN);
            case LOCAL_QUERY -> replica.query(OWN, ReadMode.LOCAL);
            case FAILED_QUERY -> replica.query(FAILING);
            case TIMERS -> replica.timers("", null);
        };
    }

    private void submit(int count, Supplier<CompletableFuture<?>> call, Duration eachCallback) {
        process.run(() -> IntStream.range(0, count).forEach(_ -> {
            var _ = call.get().whenComplete((_, _) -> {
                begun++;
                process.takes(eachCallback);
            });
        }));
    }

    private void assertIsKept(Grant held) {
        simulation.run(LEASE.multipliedBy(2));
        assertThat(held.lost()).isNotDone();
        assertThat(held.isHeld()).isTrue();
    }
}

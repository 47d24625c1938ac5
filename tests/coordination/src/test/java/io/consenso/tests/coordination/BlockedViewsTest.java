// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests leases on a replica with views. A remote client needs a query to learn that its lease is renewed. */
class BlockedViewsTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final int LANES = 2;
    private static final Bytes BLOCKING = Bytes.ofUtf8("never returns");
    private static final Bytes FAILING = Bytes.ofUtf8("is no query of the coordination service");

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final SimulatedCluster<Viewable> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, Viewable::new)
            .options(ReplicaOptions.builder()
                    .servesClients(true)
                    .parallelQueriesMax(LANES)
                    .build())
            .start();
    private final SimulatedNode member = cluster.node(cluster.awaitLeader(LIMIT));
    private final Replica replica = cluster.replica(member.peer()).orElseThrow();
    private int blocked;
    private boolean doAllBlock;

    private final class Viewable extends ForwardingState implements ViewableState {
        Viewable() {
            super(machine);
        }

        @Override
        public StateView view(long index) {
            return query -> {
                if (doAllBlock || query.equals(BLOCKING)) {
                    block();
                }
                return machine.query(query);
            };
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void callbacksOfQueriesCostNoGrantOfARemoteClient(boolean fails) {
        Grant held = cluster.await(acquireRemotely(), LIMIT);
        queryOnAllLanes(fails ? FAILING : Bytes.EMPTY);
        assertIsKept(held);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void queriesThatBlockCostNoGrant(boolean isRemote) {
        Grant held = cluster.await(isRemote ? acquireRemotely() : acquireOnMember(), LIMIT);
        queryOnAllLanes(BLOCKING);
        assertIsKept(held);
    }

    @Test
    void aRenewalThatBlocksEndsTheGrantOfARemoteClientBeforeTheNextBegins() {
        Grant held = cluster.await(acquireRemotely(), LIMIT);
        doAllBlock = true;
        CompletableFuture<Boolean> wasHeldTwice = acquireOnMember().thenApply(_ -> held.isHeld());
        assertThat(cluster.await(wasHeldTwice, LIMIT)).isFalse();
        simulation.run(Duration.ofMillis(10));
        assertThat(held.lost()).isDone();
    }

    private CompletableFuture<Grant> acquireOnMember() {
        return member.call(() -> Coordination.on(replica, machine, optionsOf(member), member.host())
                .lock("lock")
                .acquire(LIMIT));
    }

    private CompletableFuture<Grant> acquireRemotely() {
        SimulatedNode remote = cluster.node(PeerId.of("remote"));
        remote.start();
        simulation.run(Duration.ofMillis(1));
        return remote.call(() -> Coordination.on(
                        Client.open(remote.transport(), "default", ClientOptions.defaults(), remote.host()),
                        optionsOf(remote),
                        remote.host())
                .lock("lock")
                .acquire(LIMIT));
    }

    private static CoordinationOptions optionsOf(SimulatedNode node) {
        return CoordinationOptions.of(node.peer()).withLease(LEASE);
    }

    private void queryOnAllLanes(Bytes query) {
        member.run(() -> IntStream.range(0, LANES).forEach(_ -> {
            var _ = replica.query(query).whenComplete((_, _) -> block());
        }));
        assertThat(simulation.runUntil(() -> blocked == LANES, LIMIT)).isTrue();
    }

    private void block() {
        blocked++;
        member.takes(FOR_EVER);
    }

    private void assertIsKept(Grant held) {
        simulation.run(LEASE.multipliedBy(2));
        assertThat(held.lost()).isNotDone();
        assertThat(held.isHeld()).isTrue();
    }
}

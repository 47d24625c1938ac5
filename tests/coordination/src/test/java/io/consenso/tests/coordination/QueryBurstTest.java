// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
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
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests bursts of queries that together keep the apply lane busy for longer than a lease. */
class QueryBurstTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Duration QUERY_TIME = Duration.ofMillis(10);
    private static final int COUNT = 200;
    private static final Bytes SLOW = Bytes.ofUtf8("slow");

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final SimulatedCluster<Slow> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, Slow::new)
            .options(ReplicaOptions.builder().servesClients(true).build())
            .start();
    private final SimulatedNode member = cluster.node(cluster.awaitLeader(LIMIT));
    private final Replica replica = cluster.replica(member.peer()).orElseThrow();
    private final List<CompletableFuture<Bytes>> futures = new ArrayList<>();
    private int computed;

    private final class Slow extends ForwardingState {
        Slow() {
            super(machine);
        }

        @Override
        protected Bytes query(Bytes query, UnaryOperator<Bytes> wrapped) {
            if (!query.equals(SLOW)) {
                return wrapped.apply(query);
            }
            member.takes(QUERY_TIME);
            return Bytes.ofUtf8(Integer.toString(computed++));
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLocalHolderKeepsItsLock(boolean isLinearizable) {
        Grant held = acquire(member, () -> Coordination.on(replica, machine, optionsOf(member), member.host()));
        burst(member, () -> replica.query(SLOW, isLinearizable ? ReadMode.LINEARIZABLE : ReadMode.LOCAL));
        assertOutlastsBurst(held);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemoteHolderKeepsItsLock(boolean isOwnBurst) {
        SimulatedNode remote = cluster.node(PeerId.of("remote"));
        remote.start();
        simulation.run(Duration.ofMillis(1));
        Client client = cluster.await(
                remote.call(() -> CompletableFuture.completedFuture(
                        Client.open(remote.transport(), "default", ClientOptions.defaults(), remote.host()))),
                LIMIT);
        Grant held = acquire(remote, () -> Coordination.on(client, optionsOf(remote), remote.host()));
        if (isOwnBurst) {
            burst(remote, () -> client.query(SLOW));
        } else {
            burst(member, () -> replica.query(SLOW));
        }
        assertOutlastsBurst(held);
    }

    @Test
    void closeEndsTheRestOfABurst() {
        burst(member, () -> replica.query(SLOW));
        simulation.run(Duration.ofMillis(200));
        member.run(replica::close);
        simulation.run(Duration.ofMillis(200));
        assertThat(futures).allMatch(CompletableFuture::isDone);
        assertThat(computed).isBetween(1, COUNT / 2);
    }

    private static CoordinationOptions optionsOf(SimulatedNode node) {
        return CoordinationOptions.of(node.peer()).withLease(LEASE);
    }

    private Grant acquire(SimulatedNode node, Supplier<Coordination> coordination) {
        return cluster.await(node.call(() -> coordination.get().lock("lock").acquire(LIMIT)), LIMIT);
    }

    private void assertOutlastsBurst(Grant held) {
        simulation.run(QUERY_TIME.multipliedBy(COUNT).plusMillis(100));
        assertThat(held.lost()).isNotDone();
        for (int i = 0; i < COUNT; i++) {
            assertThat(futures.get(i)).isCompletedWithValue(Bytes.ofUtf8(Integer.toString(i)));
        }
    }

    private void burst(SimulatedNode node, Supplier<CompletableFuture<Bytes>> query) {
        node.run(() -> {
            for (int i = 0; i < COUNT; i++) {
                futures.add(query.get());
            }
        });
    }
}

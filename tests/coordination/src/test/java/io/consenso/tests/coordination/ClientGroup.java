// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Three simulated processes with one client each, without random faults. */
final class ClientGroup implements AutoCloseable {
    static final Duration LEASE = Duration.ofSeconds(2);
    static final Duration SOON = Duration.ofSeconds(1);
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    final Simulation simulation = new Simulation(1);
    final SimulatedCluster<CoordinationMachine> cluster;
    private final Map<PeerId, Coordination> clients = new HashMap<>();

    ClientGroup(Protocol protocol) {
        cluster = SimulatedCluster.of(
                        simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), 3, CoordinationMachine::new)
                .start();
        cluster.awaitLeader(REQUEST_TIMEOUT);
        cluster.peers().forEach(this::open);
    }

    /** Creates the client of a process that has just started. */
    void open(PeerId peer) {
        cluster.node(peer)
                .run(() -> clients.put(
                        peer,
                        Coordination.on(
                                cluster.replica(peer).orElseThrow(),
                                cluster.machine(peer),
                                CoordinationOptions.of(peer).withLease(LEASE),
                                cluster.node(peer).host())));
    }

    PeerId leader() {
        return cluster.awaitLeader(REQUEST_TIMEOUT);
    }

    List<PeerId> followers() {
        PeerId leader = leader();
        return cluster.peers().stream().filter(peer -> !peer.equals(leader)).toList();
    }

    Coordination client(PeerId peer) {
        return Optional.ofNullable(clients.get(peer)).orElseThrow();
    }

    /** Calls the process. */
    <T> CompletableFuture<T> at(PeerId peer, Function<Coordination, CompletableFuture<T>> request) {
        return cluster.node(peer).call(() -> request.apply(client(peer)));
    }

    <T> T await(CompletableFuture<T> answer) {
        return cluster.await(answer, REQUEST_TIMEOUT);
    }

    /** Waits until the future is complete and returns it. */
    <T> CompletableFuture<T> done(CompletableFuture<T> answer) {
        assertThat(simulation.runUntil(answer::isDone, REQUEST_TIMEOUT)).isTrue();
        return answer;
    }

    @Override
    public void close() {
        simulation.close();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.Work;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Remote clients hold locks while they overload a group that applies 20 commands per second. */
@Tag("slow")
class OverloadedHolderTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final int HOLDERS = 8;

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<CoordinationMachine> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 3, CoordinationMachine::new)
            .options(ReplicaOptions.builder().servesClients(true).build())
            .start();
    private final List<Remote> remotes = new ArrayList<>();

    private record Remote(SimulatedNode node, Client client) {}

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @CsvSource({"8,25", "8,30", "8,60", "10,30", "12,50", "20,30", "20,60", "30,100", "8,40", "8,200", "15,40", "40,200"
    })
    void noLockIsLost(int clients, int perSecond) {
        cluster.awaitLeader(LIMIT);
        IntStream.range(0, clients).forEach(this::connect);
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, Duration.ofMillis(50)));
        List<Grant> held = remotes.stream().limit(HOLDERS).map(this::acquire).toList();
        List<CompletableFuture<Bytes>> calls = new ArrayList<>();
        for (int i = 0; i < 25 * perSecond; i++) {
            Remote remote = remotes.get(i % clients);
            calls.add(remote.node().call(() -> remote.client().propose(Bytes.EMPTY)));
            simulation.run(Duration.ofSeconds(1).dividedBy(perSecond));
        }
        assertThat(calls).anyMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(held).as("lost grants").noneMatch(grant -> grant.lost().isDone());
    }

    private void connect(int number) {
        SimulatedNode node = cluster.node(PeerId.of("client" + number));
        node.start();
        simulation.run(Duration.ofMillis(1));
        Transport toMembers = new ForwardingTransport(node.transport()) {
            @Override
            public Set<PeerId> peers() {
                return Set.copyOf(cluster.peers());
            }
        };
        node.run(() -> remotes.add(
                new Remote(node, Client.open(toMembers, cluster.name(), ClientOptions.defaults(), node.host()))));
    }

    private Grant acquire(Remote remote) {
        SimulatedNode node = remote.node();
        return cluster.await(
                node.call(() -> Coordination.on(remote.client(), CoordinationOptions.of(node.peer()), node.host())
                        .lock(node.peer().value())
                        .acquire(LIMIT)),
                LIMIT);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Transport;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests addresses that the application gives, also with a transport that has only the required methods. */
class GivenAddressTest extends EngineTest {
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final PeerId D = PeerId.of("d");
    private static final Map<PeerId, String> FOUNDERS = new TreeMap<>(Map.of(A, "a1", B, "b1", C, "c1"));

    private final Simulation simulation = new Simulation(1);
    private final Map<PeerId, AddressedTransport> transports = new HashMap<>();
    private final Map<PeerId, Node> nodes = new HashMap<>();
    private final Map<String, Map<PeerId, Replica>> groups = new HashMap<>();
    private boolean hasAlternatives = true;
    private boolean returnsAddresses = true;

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @Test
    void anInvalidAddressIsRefusedIfTheTransportReturnsNoAddresses() {
        hasAlternatives = false;
        returnsAddresses = false;
        startFounders("one");
        CompletableFuture<Membership> change = request("one", A, now -> now.withVoter(C, "no address"));
        runUntil(change::isDone);
        assertThat(change).isCompletedExceptionally();
    }

    @Test
    void aPeerThatTheApplicationGivesAfterItHasJoinedIsADefaultVoter() {
        startFounders("one");
        addD("one");
        transport(A).connect(D, "d2");
        assertThat(start("two", A).status().membership().voters()).containsExactly(A, B, C, D);
    }

    private void startFounders(String... names) {
        FOUNDERS.keySet().forEach(peer -> boot(peer, FOUNDERS));
        for (String name : names) {
            FOUNDERS.keySet().forEach(peer -> start(name, peer));
            awaitReady(name);
        }
    }

    private void addD(String group) {
        boot(D, Map.of(D, "d1"));
        start(group, D, Replica.Builder::join);
        change(group, A, now -> now.withVoter(D, "d1"));
    }

    /** Starts a process without replicas, in place of the one that runs. */
    private void boot(PeerId peer, Map<PeerId, String> configured) {
        SimulatedNode process = simulation.node(peer);
        if (nodes.containsKey(peer)) {
            if (process.isUp()) {
                process.kill();
            }
            process.restart();
        }
        groups.values().forEach(replicas -> replicas.remove(peer));
        AddressedTransport transport =
                new AddressedTransport(process.transport(), configured, hasAlternatives, transports);
        try {
            nodes.put(peer, Node.start(limited(transport), _ -> process.storage(), process.host()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Transport limited(Transport transport) {
        return new ForwardingTransport(transport) {
            @Override
            public Optional<String> addressOf(PeerId peer) {
                return returnsAddresses ? super.addressOf(peer) : Optional.empty();
            }
        };
    }

    private Replica start(String group, PeerId peer) {
        return start(group, peer, UnaryOperator.identity());
    }

    private Replica start(String group, PeerId peer, UnaryOperator<Replica.Builder> settings) {
        try {
            Replica replica = settings.apply(
                            Objects.requireNonNull(nodes.get(peer)).replica(group))
                    .engine(engine())
                    .stateMachine(new JournalMachine())
                    .start();
            group(group).put(peer, replica);
            return replica;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void change(String group, PeerId leader, UnaryOperator<Membership> change) {
        await(request(group, leader, change));
        simulation.run(Duration.ofSeconds(1));
    }

    private CompletableFuture<Membership> request(String group, PeerId leader, UnaryOperator<Membership> change) {
        lead(group, leader);
        Replica replica = replica(group, leader);
        return simulation
                .node(leader)
                .call(() -> LeaderCalls.of(replica)
                        .changeMembership(change.apply(replica.status().membership())));
    }

    private void lead(String group, PeerId peer) {
        await(simulation.node(peer).call(() -> replica(group, peer).propose(Bytes.ofUtf8("command"))));
        PeerId leader = replica(group, peer).status().leader().orElseThrow();
        await(simulation
                .node(leader)
                .call(() -> LeaderCalls.of(replica(group, leader)).transferLeadership(peer)));
        runUntil(() -> replica(group, peer).status().role() == Role.LEADER);
        await(simulation.node(peer).call(() -> replica(group, peer).propose(Bytes.ofUtf8("command"))));
    }

    private void await(CompletableFuture<?> future) {
        runUntil(future::isDone);
        future.join();
    }

    private void awaitReady(String group) {
        runUntil(() -> isReady(group));
    }

    private boolean isReady(String group) {
        return group(group).values().stream()
                .allMatch(replica -> replica.health().isReady());
    }

    private void runUntil(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, SOON)).isTrue();
    }

    private Map<PeerId, Replica> group(String name) {
        return groups.computeIfAbsent(name, _ -> new TreeMap<>());
    }

    private Replica replica(String group, PeerId peer) {
        return Objects.requireNonNull(group(group).get(peer));
    }

    private AddressedTransport transport(PeerId peer) {
        return Objects.requireNonNull(transports.get(peer));
    }
}

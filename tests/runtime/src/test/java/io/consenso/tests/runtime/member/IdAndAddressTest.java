// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Transport;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests long ids and mistyped addresses. A transport that accepts every address stores them as release 0.2 did. */
class IdAndAddressTest extends EngineTest {
    private static final String GROUP = "g";
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final PeerId LONG = PeerId.of("x".repeat(253));
    private static final List<PeerId> FOUNDERS = List.of(A, B, C);

    private final Simulation simulation = new Simulation(1);
    private final Map<PeerId, Replica> replicas = new TreeMap<>();
    private boolean isLenient;

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @Test
    void aMistypedAddressIsRefusedAndWhiteSpaceIsNotStored() {
        startFounders();
        assertRefused(change(now -> now.withVoter(B, "b=host:1")), "b: leave out the id");
        assertRefused(change(now -> now.withVoter(B, " ")), "b: the text is empty");
        assertThat(change(now -> now.withVoter(B, " host:1\r")).join().member(B).address())
                .isEqualTo("host:1");
    }

    @Test
    void storedMistypedAddressesAreCorrectedOneByOne() {
        storeMistypedAddresses();
        startFounders();
        for (PeerId peer : FOUNDERS) {
            Membership corrected = change(now -> now.withVoter(peer, "host:1")).join();
            assertThat(corrected.member(peer).address()).isEqualTo("host:1");
        }
    }

    @Test
    void aMemberIsNotRemovedForANewDiskIfItsAddressCannotBeStoredAgain() {
        storeMistypedAddresses();
        startFounders();
        assertRefused(onLeader(leader -> LeaderCalls.of(leader).replaceStorage(B)), "b: leave out the id");
        assertThat(replica(A).status().membership().voters()).containsExactly(A, B, C);
    }

    @Test
    void aGroupWithStoredMistypedAddressesCanBeRecovered() {
        storeMistypedAddresses();
        FOUNDERS.forEach(peer -> simulation.node(peer).kill());
        SimulatedNode survivor = simulation.node(A);
        survivor.restart();
        CompletableFuture<SurvivingReplica.Report> report = survivor.call(() -> {
            try (Node node = open(survivor)) {
                return CompletableFuture.completedFuture(new SurvivingReplica(node, GROUP, engine()).check());
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        runUntil(report::isDone);
        assertThat(report.join().refusal()).isEmpty();
    }

    @Test
    void aProcessWithTheLongestIdBecomesAVoter() {
        startFounders();
        start(LONG, Replica.Builder::join);
        assertThat(change(now -> now.withVoter(LONG, "")).join().voters()).contains(LONG);
    }

    private void storeMistypedAddresses() {
        isLenient = true;
        startFounders();
        FOUNDERS.forEach(
                peer -> change(now -> now.withVoter(peer, peer + "=host:1")).join());
        simulation.run(Duration.ofSeconds(1));
        isLenient = false;
    }

    private void startFounders() {
        FOUNDERS.forEach(peer -> start(peer, builder -> builder.voters(FOUNDERS)));
    }

    /** Starts a process, in place of the one that runs. */
    private void start(PeerId peer, UnaryOperator<Replica.Builder> settings) {
        SimulatedNode process = simulation.node(peer);
        if (replicas.containsKey(peer)) {
            if (process.isUp()) {
                process.kill();
            }
            process.restart();
        }
        try {
            replicas.put(
                    peer,
                    settings.apply(open(process).replica(GROUP))
                            .engine(engine())
                            .stateMachine(new JournalMachine())
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Node open(SimulatedNode process) throws IOException {
        Transport transport = new ForwardingTransport(process.transport()) {
            @Override
            public void connect(PeerId peer, String address) {
                if (!isLenient && !address.equals(peer.value())) {
                    Addresses.parse(address);
                }
            }
        };
        return Node.start(transport, _ -> process.storage(), process.host());
    }

    private CompletableFuture<Membership> change(UnaryOperator<Membership> change) {
        return onLeader(leader -> LeaderCalls.of(leader)
                .changeMembership(change.apply(leader.status().membership())));
    }

    /** Makes {@link #A} the leader, calls it, and waits for the outcome. */
    private CompletableFuture<Membership> onLeader(Function<Replica, CompletableFuture<Membership>> call) {
        simulation.run(Duration.ofSeconds(5));
        runUntil(() -> leader().isPresent());
        on(leader().orElseThrow(), leader -> LeaderCalls.of(leader).transferLeadership(A))
                .join();
        on(A, leader -> leader.propose(Bytes.ofUtf8("command"))).join();
        simulation.run(Duration.ofSeconds(1));
        return on(A, call);
    }

    private Optional<PeerId> leader() {
        return replicas.keySet().stream()
                .filter(peer ->
                        simulation.node(peer).isUp() && replica(peer).status().role() == Role.LEADER)
                .findFirst();
    }

    private <T> CompletableFuture<T> on(PeerId peer, Function<Replica, CompletableFuture<T>> call) {
        CompletableFuture<T> outcome = simulation.node(peer).call(() -> call.apply(replica(peer)));
        runUntil(outcome::isDone);
        return outcome;
    }

    private Replica replica(PeerId peer) {
        return Objects.requireNonNull(replicas.get(peer));
    }

    private void runUntil(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, Duration.ofSeconds(30))).isTrue();
    }

    private static void assertRefused(CompletableFuture<?> outcome, String cause) {
        assertThat(outcome)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOf(ConsensusException.ChangeRefused.class)
                .withMessageContaining(cause);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests which addresses a node gives its transport, and which peers are voters by default. */
class NodeAddressTest extends EngineTest {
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

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOldSnapshotTakesNoAddressFromAnotherGroup(boolean withAlternatives) {
        hasAlternatives = withAlternatives;
        startFounders("one", "two");
        change("two", A, now -> now.withVoter(C, "old"));
        await(simulation.node(A).call(() -> replica("two", A).checkpoint()));
        change("two", A, now -> now.without(C));
        change("one", A, now -> now.withVoter(C, "c2"));

        boot(A, FOUNDERS);
        start("one", A);
        simulation.run(Duration.ofSeconds(2));
        start("two", A);
        assertThat(transport(A).tried(C)).contains("c2").doesNotContain("old");
        simulation.run(Duration.ofSeconds(2));
        assertThat(transport(A).tried(C)).contains("c2").doesNotContain("old");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWrongAddressInOneGroupTakesNoAddressFromAnother(boolean withAlternatives) {
        hasAlternatives = withAlternatives;
        startFounders("one", "two");
        change("two", A, now -> now.withVoter(C, "typo"));
        assertThat(transport(A).tried(C)).contains("c1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRefusedChangeLeavesTheAddressesAsTheyWere(boolean withAlternatives) {
        hasAlternatives = withAlternatives;
        startFounders("one");
        CompletableFuture<Membership> refused =
                request("one", A, now -> now.withVoter(C, "typo").withVoter(D, "nowhere"));
        simulation.run(Duration.ofSeconds(1));
        assertThat(transport(A).tried(C)).contains("c1");
        runUntil(refused::isCompletedExceptionally);
        assertThat(transport(A).tried(C)).containsExactly("c1");

        refused = request("one", A, now -> now.withVoter(B, "typo").withVoter(C, "no address"));
        runUntil(refused::isCompletedExceptionally);
        assertThat(transport(A).tried(B)).containsExactly("b1");
        assertThat(transport(A).tried(C)).containsExactly("c1");
    }

    @Test
    void aTransportWithOneAddressFollowsAMove() {
        hasAlternatives = false;
        startFounders("one", "two");
        change("one", A, now -> now.withVoter(C, "c2"));
        change("two", A, now -> now.withVoter(C, "c2"));
        assertThat(transport(A).tried(C)).containsExactly("c2");
        change("two", A, now -> now.withVoter(C, "c3"));
        assertThat(transport(A).tried(C)).containsExactly("c3");
    }

    @Test
    void aTransportWithOneAddressFindsAMemberThatMovedInOneGroup() {
        hasAlternatives = false;
        startFounders("one", "two");
        change("one", A, now -> now.withVoter(C, "c2"));

        // Only the others can open the connections.
        boot(C, Map.of(A, "unreachable", B, "unreachable", C, "c2"));
        start("one", C);
        start("two", C);

        awaitReady("one");
        awaitReady("two");
        for (int second = 0; second < 20; second++) {
            simulation.run(Duration.ofSeconds(1));
            assertThat(transport(A).tried(C)).containsExactly("c2");
        }
    }

    @Test
    void aTransportWithOneAddressReturnsToTheConfiguredOneAfterAnOutage() {
        hasAlternatives = false;
        startFounders("one", "two");
        change("two", A, now -> now.withVoter(C, "typo"));
        simulation.node(C).kill();
        runUntil(() -> transport(A).tried(C).contains("typo"));

        boot(C, Map.of(A, "unreachable", B, "unreachable", C, "c1"));
        start("one", C);
        start("two", C);

        awaitReady("one");
        awaitReady("two");
    }

    @Test
    void membersThatAllRestartAtNewAddressesMeetAndReportTheStoredOnes() {
        startFounders("one");
        change("one", A, now -> now.withVoter(A, "a1").withVoter(B, "b1").withVoter(C, "c1"));
        Logger logger = (Logger) LoggerFactory.getLogger("io.consenso.runtime");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            Map<PeerId, String> moved = Map.of(A, "a2", B, "b2", C, "c2");
            FOUNDERS.keySet().forEach(peer -> boot(peer, moved));
            FOUNDERS.keySet().forEach(peer -> start("one", peer));
            lead("one", A);
            awaitReady("one");
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .filteredOn(line -> line.startsWith("a: ") && line.contains("c1"))
                .singleElement()
                .asString()
                .contains("group one", "c2");
    }

    @Test
    void aSurvivorFindsTheMajorityAtTheConfiguredAddresses() {
        startFounders("one");
        change("one", A, now -> now.withVoter(A, "a1").withVoter(B, "b1").withVoter(C, "c1"));
        await(simulation.node(C).call(() -> replica("one", C).checkpoint()));
        for (PeerId peer : List.of(A, B)) {
            boot(peer, Map.of(A, "a2", B, "b2", C, "c1"));
            start("one", peer);
        }
        simulation.node(C).kill();
        simulation.run(Duration.ofSeconds(1));
        // The others do not know the new address of c, so c must reach them.
        boot(C, Map.of(A, "a2", B, "b2", C, "c2"));
        SurvivingReplica survivor = new SurvivingReplica(Objects.requireNonNull(nodes.get(C)), "one", engine());
        CompletableFuture<SurvivingReplica.Report> report = simulation.node(C).call(() -> {
            try {
                return CompletableFuture.completedFuture(survivor.check());
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        await(report);
        assertThat(report.join().refusal())
                .hasValueSatisfying(reason -> assertThat(reason).contains("the group is not lost"));
        assertThat(transport(C).tried(A)).containsExactly("a2");
    }

    @Test
    void anAddressThatTheApplicationSetsCountsAsConfigured() {
        startFounders("one");
        transport(A).connect(C, "c2");
        transport(A).connect(D, "d1");
        change("one", A, now -> now.withVoter(C, "c3"));
        assertThat(transport(A).tried(C)).containsExactlyInAnyOrder("c2", "c3");
        assertThat(start("two", A).status().membership().voters()).containsExactly(A, B, C, D);
    }

    @Test
    void aPeerThatJoinedAGroupIsNoDefaultVoter() {
        startFounders("one", "two");
        addD("one");
        FOUNDERS.keySet().forEach(peer -> start("three", peer));
        assertThat(replica("three", A).status().membership().voters()).containsExactly(A, B, C);
        awaitReady("three");

        boot(A, FOUNDERS);
        start("one", A);
        runUntil(() -> transport(A).peers().contains(D));
        start("two", A);
        awaitReady("two");
    }

    /** Builds of storage format 2 count a peer that has joined another group among the default voters. */
    @Test
    void aStoredGroupKeepsItsFoundersByDefault() {
        startFounders("one");
        addD("one");
        for (PeerId peer : List.of(A, B, C, D)) {
            start("two", peer, builder -> builder.voters(List.of(A, B, C, D)));
        }
        awaitReady("two");
        boot(A, FOUNDERS);
        start("one", A);
        assertThat(start("two", A).status().membership().voters()).containsExactly(A, B, C, D);
        awaitReady("two");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLeaderThatJoinedLaterReplacesTheDiskOfAFounder(boolean restartsMeanwhile) {
        startFounders("one");
        addD("one");
        simulation.node(B).kill();
        simulation.node(B).disk().wipe();
        group("one").remove(B);
        if (restartsMeanwhile) {
            boot(D, Map.of(D, "d1"));
            start("one", D, Replica.Builder::join);
            awaitReady("one");
        }
        lead("one", D);
        boot(B, FOUNDERS);
        start("one", B);
        await(simulation.node(D).call(() -> LeaderCalls.of(replica("one", D)).replaceStorage(B)));
        awaitReady("one");
        assertThat(start("two", D).status().membership().voters()).containsExactly(D);
    }

    @Test
    void foundersThatConnectLateIntroduceThemselvesAtOnce() {
        Map<PeerId, String> two = Map.of(A, "a1", B, "b1");
        List.of(A, B).forEach(peer -> boot(peer, two));
        simulation.network().cut(A, B);
        List.of(A, B).forEach(peer -> start("one", peer));
        // The last introductions were sent after 7.5 s, and the next ones are due after 15.5 s.
        simulation.run(Duration.ofSeconds(8));
        simulation.network().heal();
        simulation.node(A).run(() -> transport(A).reportConnection(B));
        simulation.node(B).run(() -> transport(B).reportConnection(A));
        assertThat(simulation.runUntil(() -> isReady("one"), Duration.ofSeconds(5)))
                .isTrue();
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
            nodes.put(peer, Node.start(transport, _ -> process.storage(), process.host()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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

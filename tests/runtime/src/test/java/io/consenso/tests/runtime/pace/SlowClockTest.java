// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.pace;

import static io.consenso.runtime.internal.wire.Envelope.Kind.ENGINE;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the outages of a group whose clocks are as slow as on nodes with more than 4,096 awake groups. The other groups
 * have one voter each, so they send nothing. The election timeout is one second.
 */
class SlowClockTest extends EngineTest {
    private static final List<PeerId> PEERS = List.of(PeerId.of("n1"), PeerId.of("n2"), PeerId.of("n3"));
    private static final int OTHER_GROUPS = 32;
    private static final Duration TWO_TIMEOUTS = Duration.ofSeconds(2);
    private static final ReplicaOptions OPTIONS = ReplicaOptions.builder()
            .groupsAtFullSpeed(1)
            .sleepAfter(Duration.ofDays(1))
            .requestTimeout(Duration.ofMinutes(5))
            .build();

    private final Simulation simulation = new Simulation(1);
    private final Map<PeerId, Replica> replicas = new HashMap<>();
    private final Map<PeerId, HookedMachine.Hooks> hooks = new HashMap<>();
    private List<PeerId> witnesses = List.of();

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @Test
    void aHaltedLeaderIsReplacedWithinTwoElectionTimeouts() {
        PeerId leader = start();
        halt(leader);
        assertServesWithin(otherThan(leader), TWO_TIMEOUTS);
    }

    @Test
    void aWitnessHelpsToReplaceAHaltedLeader() {
        witnesses = List.of(PEERS.get(2));
        PeerId leader = start();
        halt(leader);
        assertServesWithin(otherThan(leader), TWO_TIMEOUTS);
    }

    @Test
    void aHaltedLeaderRepeatsItsNotice() {
        PeerId leader = start();
        simulation.network().filter((_, _, _, frame) -> ENGINE.isOf(frame) ? Verdict.DELIVER : Verdict.DROP);
        halt(leader);
        simulation.run(Duration.ofMillis(100));
        simulation.network().unfilter();
        assertServesWithin(otherThan(leader), TWO_TIMEOUTS);
    }

    @Test
    void aLeaderThatClosesWithoutASuccessorIsReplacedWithinTwoElectionTimeouts() {
        PeerId leader = start();
        simulation
                .network()
                .filter((from, _, _, frame) ->
                        from.equals(leader) && ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        // For the leader, the others are too quiet to take over, but it does not step down yet.
        simulation.run(Duration.ofSeconds(40));
        simulation.node(leader).run(replica(leader)::close);
        assertThat(replica(otherThan(leader)).status().leader()).contains(leader);
        assertServesWithin(otherThan(leader), TWO_TIMEOUTS);
    }

    @Test
    void aLeaderThatStepsDownIsReplacedAtOnce() {
        PeerId leader = start();
        PEERS.stream()
                .filter(peer -> !peer.equals(leader))
                .forEach(peer -> simulation.network().cutOneWay(peer, leader));
        simulation.runUntil(() -> replica(leader).status().role() != Role.LEADER, Duration.ofMinutes(2));
        assertServesWithin(otherThan(leader), TWO_TIMEOUTS);
    }

    @Test
    void aLeaderWhoseDiskHangsHandsOverWithinTwoElectionTimeouts() {
        PeerId leader = start();
        simulation.node(leader).disk().stall(Duration.ofMinutes(1));
        assertServesWithin(otherThan(leader), TWO_TIMEOUTS);
        simulation.run(TWO_TIMEOUTS);
        assertThat(replica(otherThan(leader)).status().leader()).isPresent().isNotEqualTo(Optional.of(leader));
    }

    @Test
    void aPauseOfTheProcessIsNotTakenForAHangingDisk() {
        PeerId leader = start();
        simulation.node(leader).disk().stall(Duration.ofMillis(5_200));
        assertServesWithin(leader, Duration.ofMillis(50));
        simulation.node(leader).pause(Duration.ofSeconds(5));
        simulation.run(Duration.ofSeconds(10));
        assertThat(replica(otherThan(leader)).status().leader()).contains(leader);
    }

    @Test
    void aColdStartIsNotSlowedDown() {
        start();
        PEERS.forEach(peer -> simulation.node(peer).kill());
        PEERS.forEach(peer -> simulation.node(peer).restart());
        assertServesWithin(PEERS.getFirst(), Duration.ofSeconds(3));
    }

    /** Thousands of elections at once delay all frames by seconds. */
    @Test
    void aLeaderThatWasElectedAtFullSpeedSurvivesTheElectionsOfOtherGroups() {
        start();
        PEERS.forEach(peer -> simulation.node(peer).kill());
        PEERS.forEach(peer -> simulation.node(peer).restart());
        simulation.run(Duration.ofMillis(10));
        simulation.runUntil(() -> replica(PEERS.getFirst()).status().leader().isPresent(), Duration.ofSeconds(5));
        PeerId leader = replica(PEERS.getFirst()).status().leader().orElseThrow();
        long epoch = replica(leader).status().epoch();
        simulation.run(Duration.ofMillis(20));

        PEERS.forEach(peer -> simulation.node(peer).pause(Duration.ofSeconds(6)));
        simulation.run(Duration.ofSeconds(30));

        assertThat(replica(leader).status().role()).isEqualTo(Role.LEADER);
        assertThat(replica(leader).status().epoch()).isEqualTo(epoch);
    }

    @Test
    void aColdStartSucceedsIfAllFramesTakeSeconds() {
        start();
        PEERS.forEach(peer -> simulation.node(peer).kill());
        simulation.network().options(LinkOptions.reliable().withDelay(Duration.ofSeconds(1), Duration.ofMillis(500)));
        PEERS.forEach(peer -> simulation.node(peer).restart());
        assertServesWithin(PEERS.getFirst(), Duration.ofMinutes(2));
    }

    @Test
    void aReplicaWithoutAMajoritySlowsDownUntilAnotherOneStarts() {
        PeerId first = start();
        PeerId second = otherThan(first);
        // Only the first replica will be able to win with Raft.
        simulation.node(second).kill();
        assertServesWithin(first, TWO_TIMEOUTS);
        PEERS.forEach(peer -> simulation.node(peer).kill());
        simulation.node(first).restart();
        simulation.run(Duration.ofSeconds(30));
        long sent = simulation.network().sent();
        simulation.run(Duration.ofSeconds(20));
        assertThat(simulation.network().sent() - sent).isLessThanOrEqualTo(22);

        simulation.node(second).restart();
        assertServesWithin(first, Duration.ofSeconds(3));
    }

    @Test
    void aRestartedFollowerDoesNotWaitForTheNextHeartbeat() {
        PeerId leader = start();
        long epoch = replica(leader).status().epoch();
        PeerId follower = otherThan(leader);
        simulation.node(follower).kill();
        simulation.run(Duration.ofSeconds(20));
        long sent = simulation.network().sent();
        simulation.runUntil(() -> simulation.network().sent() > sent, Duration.ofSeconds(10));
        simulation.run(Duration.ofMillis(10));

        simulation.node(follower).restart();

        assertServesWithin(follower, Duration.ofMillis(2_500));
        assertThat(replica(leader).status().epoch()).isEqualTo(epoch);
    }

    /** Starts all nodes, waits until the clocks are slow, and returns the leader. */
    private PeerId start() {
        simulation.network().disconnectHints(1);
        for (PeerId peer : PEERS) {
            simulation.node(peer).program(this::startNode);
            simulation.node(peer).start();
        }
        simulation.run(Duration.ofSeconds(60));
        assertServesWithin(PEERS.getFirst(), TWO_TIMEOUTS);
        simulation.run(Duration.ofSeconds(30));
        long sent = simulation.network().sent();
        simulation.run(Duration.ofSeconds(12));
        assertThat(simulation.network().sent() - sent).isLessThanOrEqualTo(8);
        return replica(PEERS.getFirst()).status().leader().orElseThrow();
    }

    private void startNode(SimulatedNode process) {
        PeerId self = process.peer();
        try {
            Node node = Node.start(process.transport(), _ -> process.storage(), process.host());
            for (int i = 0; i < OTHER_GROUPS; i++) {
                builder(node, self + "-" + i, new HookedMachine.Hooks())
                        .voters(List.of(self))
                        .start();
            }
            hooks.put(self, new HookedMachine.Hooks());
            replicas.put(
                    self,
                    builder(node, "tested", hooks(self))
                            .voters(PEERS)
                            .witnesses(witnesses)
                            .start());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Replica.Builder builder(Node node, String group, HookedMachine.Hooks ofMachine) {
        return node.replica(group)
                .engine(engine())
                .stateMachine(new HookedMachine(ofMachine))
                .options(OPTIONS);
    }

    private void halt(PeerId peer) {
        hooks(peer).apply = _ -> {
            throw new AssertionError("expected by the test");
        };
        var _ = write(peer);
        assertThat(simulation.runUntil(() -> replica(peer).status().fault().isPresent(), TWO_TIMEOUTS))
                .isTrue();
    }

    private void assertServesWithin(PeerId peer, Duration limit) {
        simulation.run(Duration.ofMillis(10));
        CompletableFuture<Bytes> reply = write(peer);
        simulation.runUntil(reply::isDone, limit.minusMillis(10));
        assertThat(reply).isCompleted();
    }

    private CompletableFuture<Bytes> write(PeerId peer) {
        return simulation.node(peer).call(() -> replica(peer).propose(Bytes.ofUtf8("a")));
    }

    private static PeerId otherThan(PeerId peer) {
        return PEERS.get(PEERS.indexOf(peer) == 0 ? 1 : 0);
    }

    private Replica replica(PeerId peer) {
        return Objects.requireNonNull(replicas.get(peer));
    }

    private HookedMachine.Hooks hooks(PeerId peer) {
        return Objects.requireNonNull(hooks.get(peer));
    }
}

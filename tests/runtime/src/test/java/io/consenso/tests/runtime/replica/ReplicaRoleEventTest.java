// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.runtime.ReplicaListener;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that each way out of a role reaches the listeners and the status, from which the metrics are read. */
class ReplicaRoleEventTest extends ReplicaTest {
    private final Map<PeerId, List<String>> events = new HashMap<>();

    @Test
    void aLeaderHandsOver() {
        PeerId leader = startListening(3);
        PeerId next = others(leader).getFirst();
        cluster.await(cluster.transferLeadership(leader, next), SOON);
        assertEndsAs(leader, Role.FOLLOWER, Optional.of(next));
        assertEndsAs(next, Role.LEADER, Optional.of(next));
    }

    @Test
    void aLeaderLosesItsMajority() {
        PeerId leader = startListening(3);
        simulation.network().isolate(leader);
        run(4_000);
        assertThat(eventsOf(leader)).startsWith("role FOLLOWER", "leader none");
        assertEndsAs(leader, Role.CANDIDATE, Optional.empty());
    }

    @Test
    void aSleepingLeaderLosesItsConnections() {
        PeerId leader = startListening(3);
        run(20_000);
        others(leader).forEach(peer -> simulation.network().reset(leader, peer));
        simulation.network().isolate(leader);
        run(4_000);
        assertEndsAs(leader, Role.CANDIDATE, Optional.empty());
    }

    @Test
    void aLeaderIsReplacedWhileItsProcessPauses() {
        PeerId leader = startListening(3);
        node(leader).pause(Duration.ofSeconds(4));
        run(5_000);
        assertEndsAs(leader, Role.FOLLOWER, cluster.leader());
    }

    @Test
    void aLeaderMakesWayBecauseItsDiskHangs() {
        PeerId leader = startListening(3);
        node(leader).disk().stall(Duration.ofMinutes(1));
        propose(leader, "b");
        run(4_000);
        assertEndsAs(leader, Role.FOLLOWER, cluster.leader());
    }

    @Test
    void aLeaderMakesWayBecauseItsDiskIsNearlyFull() {
        PeerId leader = startListening(3);
        node(leader).disk().lowOnSpace(true);
        propose(leader, "b");
        run(2_000);
        assertEndsAs(leader, Role.FOLLOWER, cluster.leader());
    }

    @Test
    void aLeaderAndAFollowerAreRemoved() {
        PeerId leader = startListening(4);
        PeerId follower = others(leader).getFirst();
        cluster.await(
                cluster.changeMembership(leader, now -> now.without(leader).without(follower)), SOON);
        run(4_000);
        for (PeerId removed : List.of(leader, follower)) {
            assertEndsAs(removed, Role.LEARNER, cluster.status(removed).leader());
        }
        assertThat(cluster.status(leader).leader()).isNotEqualTo(Optional.of(leader));
    }

    @Test
    void aLeaderHalts() {
        PeerId leader = startListening(3);
        halt(leader);
        assertThat(eventsOf(leader)).containsExactly("role FOLLOWER", "leader none", "halted");
        assertEndsAs(leader, Role.FOLLOWER, Optional.empty());
        close(leader);
        assertThat(eventsOf(leader)).containsExactly("role FOLLOWER", "leader none", "halted", "closed");
    }

    @Test
    void aLeaderHaltsAfterAFailedWrite() {
        for (int size : new int[] {1, 3}) {
            PeerId leader = startListening(size);
            node(leader).disk().failNextWrite(new IOException("expected by the test"));
            var _ = send(leader, "b");
            runUntil(() -> cluster.isHalted(leader));
            assertEndsAs(leader, Role.FOLLOWER, Optional.empty());
            assertThat(eventsOf(leader)).endsWith("halted");
        }
    }

    @Test
    void aFollowerHalts() {
        PeerId follower = others(startListening(3)).getFirst();
        halt(follower);
        assertThat(eventsOf(follower)).containsExactly("leader none", "halted");
    }

    @Test
    void aLeaderClosesWithOrWithoutASuccessor() {
        for (int size : new int[] {1, 3}) {
            PeerId leader = startListening(size);
            close(leader);
            assertEndsAs(leader, Role.FOLLOWER, Optional.empty());
            assertThat(eventsOf(leader)).endsWith("leader none", "closed");
        }
    }

    @Test
    void aCandidateCloses() {
        PeerId peer = others(startListening(3)).getFirst();
        simulation.network().isolate(peer);
        run(3_000);
        close(peer);
        assertThat(eventsOf(peer)).containsExactly("role CANDIDATE", "leader none", "role FOLLOWER", "closed");
    }

    @Test
    void aWitnessCloses() {
        prepare(3, 1);
        PeerId witness = cluster.peer(3);
        cluster.witnesses(witness);
        listen();
        close(witness);
        assertThat(eventsOf(witness)).containsExactly("leader none", "closed");
        assertThat(cluster.status(witness).role()).isEqualTo(Role.WITNESS);
    }

    /** Checks the status, and that the last events agree with it. */
    private void assertEndsAs(PeerId peer, Role role, Optional<PeerId> leader) {
        run(50);
        Status status = cluster.status(peer);
        assertThat(status.role()).isEqualTo(role);
        assertThat(status.leader()).isEqualTo(leader);
        assertThat(eventsOf(peer)).filteredOn(event -> event.startsWith("role")).endsWith("role " + role);
        Optional<String> lastLeader = eventsOf(peer).stream()
                .filter(event -> event.startsWith("leader"))
                .reduce((_, later) -> later);
        lastLeader.ifPresent(event -> assertThat(event).isEqualTo(leaderEvent(leader)));
    }

    private void halt(PeerId peer) {
        hooks(peer).apply = _ -> {
            throw new AssertionError("expected by the test");
        };
        var _ = send(peer, "b");
        runUntil(() -> cluster.isHalted(peer));
        run(10);
    }

    private void close(PeerId peer) {
        node(peer).run(() -> replica(peer).close());
    }

    private PeerId startListening(int size) {
        prepare(size, 1);
        return listen();
    }

    /** Starts the cluster, and records the events after its first command. */
    private PeerId listen() {
        PeerId leader = cluster.listener(Recorder::new).start().awaitLeader(SOON);
        propose(leader, "a");
        run(500);
        events.clear();
        return leader;
    }

    private List<String> eventsOf(PeerId peer) {
        return events.computeIfAbsent(peer, _ -> new ArrayList<>());
    }

    private static String leaderEvent(Optional<PeerId> leader) {
        return "leader " + leader.map(PeerId::value).orElse("none");
    }

    private final class Recorder implements ReplicaListener {
        private final PeerId peer;

        Recorder(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void onRole(Role role, long epoch) {
            eventsOf(peer).add("role " + role);
        }

        @Override
        public void onLeader(Optional<PeerId> leader, long epoch) {
            eventsOf(peer).add(leaderEvent(leader));
        }

        @Override
        public void onHalted(Throwable cause) {
            eventsOf(peer).add("halted");
        }

        @Override
        public void onClosed() {
            eventsOf(peer).add("closed");
        }
    }
}

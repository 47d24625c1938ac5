// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class QuorumFormationTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    /**
     * Five replicas restart one after the other with different quorum sizes. Otherwise replicas with old and new sizes
     * could each choose entries on their own.
     */
    @Test
    void aReplicaDoesNotStartWithOtherQuorumsThanItsGroupHas() {
        var simulation = new Simulation(1);
        SimulatedCluster<JournalMachine> cluster =
                SimulatedCluster.of(simulation, Paxos.engine(), 5, JournalMachine::new);
        cluster.start();
        cluster.awaitLeader(Duration.ofSeconds(20));
        cluster.engine(_ -> Paxos.engine(PaxosOptions.builder().quorums(4, 2).build()));
        PeerId first = cluster.peers().getFirst();
        cluster.crash(first);
        cluster.restart(first);
        simulation.run(Duration.ofMillis(1));
        assertThat(cluster.halted().get(first))
                .hasMessageContaining("quorums of 3 for elections and 3 for writes")
                .hasMessageContaining("quorums of 4 for elections and 2 for writes");
        simulation.close();
    }

    @Test
    void aReplicaThatHasJoinedDoesNotRestartWithOtherQuorums() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<JournalMachine> cluster =
                    SimulatedCluster.of(simulation, Paxos.engine(), 4, JournalMachine::new);
            PeerId added = cluster.peers().get(3);
            cluster.voters(_ -> cluster.peers().subList(0, 3))
                    .joining(List.of(added))
                    .start();
            PeerId leader = cluster.awaitLeader(SOON);
            PeerId removed = cluster.peers().get(leader.equals(cluster.peers().getFirst()) ? 1 : 0);
            cluster.await(
                    cluster.changeMembership(
                            leader, members -> members.withVoter(added, "").without(removed)),
                    SOON);
            cluster.engine(
                    _ -> Paxos.engine(PaxosOptions.builder().quorums(3, 1).build()));

            cluster.crash(added);
            cluster.restart(added);
            simulation.run(Duration.ofMillis(1));

            assertThat(cluster.halted().get(added))
                    .hasMessageContaining("quorums of 2 for elections and 2 for writes")
                    .hasMessageContaining("quorums of 3 for elections and 1 for writes");
        }
    }

    @Test
    void aChangeToVotersThatTheQuorumsDoNotFitIsRefused() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(
                    simulation,
                    Paxos.engine(PaxosOptions.builder().quorums(3, 1).build()),
                    3,
                    JournalMachine::new);
            PeerId leader = cluster.start().awaitLeader(SOON);

            var change = cluster.changeMembership(leader, members -> members.without(leader));

            assertThatThrownBy(() -> cluster.await(change, SOON))
                    .isInstanceOf(ConsensusException.ChangeRefused.class)
                    .hasMessageContaining("with 2 voters, quorums of 3");
            assertThat(cluster.halted()).isEmpty();
        }
    }

    /**
     * Two of five replicas acknowledge a write. One of them loses its disk while the other one is down. The rest must
     * not elect a leader with the vote of the empty disk.
     */
    @Test
    @Tag("slow")
    void aReplacedStorageDoesNotVoteWhileAllThatHoldAWriteMayBeDown() {
        var simulation = new Simulation(1);
        SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(
                simulation, Paxos.engine(PaxosOptions.builder().quorums(4, 2).build()), 5, JournalMachine::new);
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.awaitConverged(SOON);
        PeerId other = cluster.peers().get(leader.equals(cluster.peers().getFirst()) ? 1 : 0);
        simulation.network().partition(List.of(leader, other));
        cluster.await(cluster.propose(leader, Bytes.ofUtf8("acknowledged")), SOON);
        cluster.crash(leader);
        cluster.crash(other);
        simulation.network().heal();
        cluster.replaceDisk(leader);
        simulation.run(Duration.ofMinutes(1));
        assertThat(cluster.leader()).isEmpty();
        cluster.restart(other);
        cluster.awaitLeader(SOON);
        cluster.awaitConverged(SOON);
        assertThat(cluster.machine(leader).commands())
                .extracting(command -> command.payload().toUtf8())
                .containsExactly("acknowledged");
        simulation.close();
    }
}

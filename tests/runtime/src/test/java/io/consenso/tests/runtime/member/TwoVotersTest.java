// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.testkit.simulation.SimulatedDisk;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the loss of a disk where no leader can remove the voter, so that the group needs a recovery. */
class TwoVotersTest extends HistoryTest {
    private Optional<EngineFactory<?>> fixed = Optional.empty();

    @Override
    public EngineFactory<?> engine() {
        return fixed.orElse(super.engine());
    }

    @Test
    void theAdviceNamesARecoveryThatKeepsEveryCommand() {
        for (PeerId lost : List.of(N1, N2)) {
            propose(start(2), "a");
            PeerId survivor = others(lost).getFirst();
            assertThat(propose(lost, "b")).isEqualTo(2);

            cluster.loseDisk(lost);
            run(30_000);

            assertThat(cluster.leader()).isEmpty();
            assertThat(problemOf(lost)).contains("run consenso recover");
            cluster.peers().forEach(cluster::crash);
            recover(survivor);
            cluster.joinWithEmptyDisk(lost);
            cluster.await(cluster.changeMembership(leader(), now -> now.withVoter(lost, "")), SOON);
            assertThat(propose(lost, "c")).isEqualTo(3);
            assertThat(texts(lost)).containsExactly("a", "b", "c");
        }
    }

    @Test
    void theGroupContinuesIfTheRightDirectoryReturns() {
        propose(start(2), "a");
        cluster.crash(N2);
        SimulatedDisk.Image right = node(N2).disk().image();

        cluster.loseDisk(N2);
        run(30_000);

        assertThat(cluster.leader()).isEmpty();
        cluster.crash(N2);
        node(N2).disk().rollBack(right);
        restart(N2);
        assertThat(propose(cluster.awaitLeader(SOON), "b")).isEqualTo(2);
    }

    @Test
    void aRecoveryKeepsTheFixedQuorums() {
        fixed = Optional.of(Paxos.engine(PaxosOptions.builder().quorums(2, 3).build()));
        propose(start(3), "a");
        cluster.peers().forEach(cluster::crash);

        recover(N1);
        cluster.joinWithEmptyDisk(N2);
        cluster.joinWithEmptyDisk(N3);

        cluster.await(
                cluster.changeMembership(leader(), now -> now.withVoter(N2, "").withVoter(N3, "")), SOON);
        assertThat(propose(N3, "b")).isEqualTo(2);
        cluster.crash(N2);
        assertThat(failureOf(send(N1, "needs all three"))).isInstanceOf(ConsensusException.class);
    }

    private PeerId leader() {
        runUntil(() -> cluster.leader().isPresent());
        return cluster.leader().orElseThrow();
    }

    private String problemOf(PeerId peer) {
        return replica(peer).health().problem().orElseThrow();
    }
}

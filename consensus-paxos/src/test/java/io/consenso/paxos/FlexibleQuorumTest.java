// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import org.junit.jupiter.api.Test;

/**
 * Tests flexible quorums (Howard, Malkhi, Spiegelman, 2016) with five voters: four elect a leader, and two choose an
 * entry.
 */
class FlexibleQuorumTest {
    private static EngineCluster<Message> led() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        5, 1, PaxosClusters.OPTIONS.toBuilder().quorums(4, 2).build())
                .start();
        cluster.elect(cluster.n(1));
        return cluster;
    }

    @Test
    void twoOfFiveChooseThoughTheOthersAreSlow() {
        EngineCluster<Message> cluster = led();
        for (int slow = 3; slow <= 5; slow++) {
            cluster.n(slow).diskInstant(false);
        }
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        assertThat(cluster.n(3).writesInFlight()).isPositive();
    }

    @Test
    void aLeaderAndOneFollowerChooseEntries() {
        EngineCluster<Message> cluster = led();
        for (int gone = 3; gone <= 5; gone++) {
            cluster.n(gone).crash(0);
        }
        cluster.run(5 * T);
        cluster.n(1).propose("a");
        cluster.run(T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        assertThat(cluster.n(2).appliedPayloads()).containsExactly("a");
    }

    @Test
    void anIsolatedLeaderChoosesNothingAndStepsDown() {
        EngineCluster<Message> cluster = led();
        cluster.isolate(cluster.n(1));
        cluster.n(1).propose("a");
        cluster.run(3 * T);
        assertThat(cluster.n(1).appliedPayloads()).isEmpty();
        assertThat(cluster.n(1).isLeader()).isFalse();
    }

    /** Any four promises include one from a voter that accepted the entry. */
    @Test
    void fourOfFiveElectALeaderThatFindsTheChosenEntries() {
        EngineCluster<Message> cluster = led();
        cluster.n(1).propose("a");
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Accept.class);
        cluster.deliver(cluster.n(2), cluster.n(1), Message.Accepted.class);
        assertThat(cluster.n(1).appliedPayloads()).containsExactly("a");
        cluster.drop(_ -> true);
        cluster.n(1).crash(0);
        cluster.elect(cluster.n(5));
        cluster.run(T);
        assertThat(cluster.n(5).appliedPayloads()).containsExactly("a");
    }

    @Test
    void threeOfFiveDoNotElect() {
        EngineCluster<Message> cluster = led();
        cluster.n(1).crash(0);
        cluster.n(2).crash(0);
        cluster.run(20 * T);
        assertThat(cluster.leaders()).isEmpty();
        cluster.n(2).start();
        cluster.runUntil(() -> !cluster.leaders().isEmpty());
    }

    /** Source: Howard, Malkhi and Spiegelman, Flexible Paxos, 2016. */
    @Test
    void quorumsWithoutACommonVoterAreRefusedAtTheStart() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                5, 1, PaxosClusters.OPTIONS.toBuilder().quorums(3, 2).build());
        EngineReplica<Message> replica = cluster.n(1);
        assertThatThrownBy(replica::start)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no voter in common");
    }

    @Test
    void aLeaderWhoseDiskHangsStaysIfNoOtherCanBeElected() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        3, 1, PaxosClusters.OPTIONS.toBuilder().quorums(3, 2).build())
                .start();
        cluster.elect(cluster.n(1));
        cluster.n(1).diskInstant(false);
        cluster.n(1).input(engine -> engine.blockedByDisk(2 * PaxosClusters.T));
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(2).appliedPayloads()).containsExactly("a");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests groups whose disks are nearly full. */
class ReplicaSpaceTest extends ReplicaTest {
    @Test
    void aLeaderWithoutSpaceHandsOverStopsWritingAndCatchesUpLater() {
        PeerId full = start(3);
        PeerId other = others(full).get(0);
        node(full).disk().lowOnSpace(true);
        for (int i = 0; i < 200; i++) {
            propose(other, "a");
        }
        run(5_000);

        assertThat(cluster.leader().orElseThrow()).isNotEqualTo(full);
        assertThat(log(full).lastIndex()).isLessThan(60);
        assertThat(failureOf(send(full, "b"))).isInstanceOf(ConsensusException.NoSpace.class);
        assertThat(replica(full).health().problem()).contains("the disk is nearly full");

        node(full).disk().lowOnSpace(false);
        run(1_000);
        assertThat(propose(full, "c")).isEqualTo(201);
        assertAllAgree();
    }

    @Test
    void withoutSpaceOnAMajorityCommandsAreRefusedAndQueriesContinue() {
        for (int healthy = 0; healthy <= 3; healthy++) {
            PeerId leader = start(3);
            propose(leader, "a");
            List<PeerId> full = healthy == 0 ? cluster.peers() : others(cluster.peer(healthy));
            full.forEach(peer -> node(peer).disk().lowOnSpace(true));
            propose(leader, "in the reserve");
            run(60_000);

            for (PeerId peer : cluster.peers()) {
                assertThat(failureOf(send(peer, "b"))).isInstanceOf(ConsensusException.NoSpace.class);
                assertThat(cluster.await(ask(peer), SOON).toLong()).isEqualTo(2);
            }

            full.forEach(peer -> node(peer).disk().lowOnSpace(false));
            run(1_000);
            cluster.peers().forEach(peer -> propose(peer, "c"));
            assertAllAgree();
            assertThat(texts(leader)).hasSize(5);
        }
    }

    @Test
    void aSingleReplicaContinuesWhenSpaceReturns() {
        PeerId only = start(1);
        propose(only, "a");
        node(only).disk().lowOnSpace(true);
        propose(only, "in the reserve");
        assertThat(failureOf(send(only, "b"))).isInstanceOf(ConsensusException.NoSpace.class);

        node(only).disk().lowOnSpace(false);
        run(1_000);
        assertThat(propose(only, "c")).isEqualTo(3);
    }
}

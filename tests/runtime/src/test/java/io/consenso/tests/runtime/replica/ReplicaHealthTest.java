// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.testkit.simulation.Work;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when a replica is live and when it is ready. */
class ReplicaHealthTest extends ReplicaTest {
    private void assertLiveButNotReady(PeerId peer, String problem) {
        assertThat(replica(peer).health()).isEqualTo(new Health(true, Optional.of(problem)));
    }

    @Test
    void aReplicaWhoseDiskOrStateMachineHangsIsLiveAndNotReady() {
        PeerId leader = start(3);
        List<PeerId> followers = others(leader);
        node(followers.get(0)).disk().stall(Duration.ofSeconds(5));
        node(followers.get(1)).workTakes(Work.APPLY, Duration.ofSeconds(5));
        propose(leader, "a");

        run(3_000);
        assertLiveButNotReady(followers.get(0), "the disk hangs");
        assertLiveButNotReady(followers.get(1), "the state machine or a callback hangs");

        run(3_000);
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).health().isReady());
    }

    @Test
    void aLongReplayOfShortCommandsIsNoHang() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        cluster.crash(follower);
        for (int i = 0; i < 20; i++) {
            propose(leader, "a" + i);
            run(50);
        }
        node(follower).workTakes(Work.APPLY, Duration.ofMillis(500));
        cluster.restart(follower);

        run(5_000);

        assertLiveButNotReady(follower, "catches up with the leader");
    }

    @Test
    void aReplicaWithoutALeaderIsNotReadyAndAHaltedOneIsNotLive() {
        PeerId leader = start(3);
        List<PeerId> followers = others(leader);
        node(followers.get(0)).disk().full(true);
        propose(leader, "a");
        cluster.crash(leader);
        run(5_000);

        assertThat(replica(followers.get(0)).health().isLive()).isFalse();
        assertLiveButNotReady(followers.get(1), "no leader is known");
    }

    @Test
    void aWitnessThatHasMissedItsRemovalIsTold() {
        prepare(3, 1);
        PeerId witness = cluster.peer(3);
        PeerId leader = cluster.witnesses(witness).start().awaitLeader(SOON);
        propose(leader, "a");
        cluster.crash(witness);
        cluster.await(cluster.changeMembership(leader, members -> members.without(witness)), SOON);
        run(10_000);

        restart(witness);
        run(10_000);

        assertLiveButNotReady(witness, "not a member of the group");
    }
}

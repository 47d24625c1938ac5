// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how many more failures the leader says that its group tolerates. */
class ToleratedFailuresTest extends ReplicaTest {
    /** Checks the number after it had time to settle, and that it stays. */
    private void assertTolerates(int failures, PeerId leader) {
        run(7_000);
        for (int i = 0; i < 10; i++) {
            assertThat(replica(leader).toleratedFailures()).hasValue(failures);
            run(300);
        }
    }

    @Test
    void votersThatAreDownDeafOrWithoutTheirStorageDoNotCount() {
        PeerId leader = start(5);
        List<PeerId> followers = others(leader);
        assertTolerates(2, leader);
        assertThat(replica(followers.get(0)).toleratedFailures()).isEmpty();

        cluster.crash(followers.get(0));
        assertTolerates(1, leader);
        deafen(followers.get(1));
        assertTolerates(0, leader);

        simulation.network().heal();
        cluster.loseDisk(followers.get(0));
        assertTolerates(1, leader);
        cluster.await(cluster.replaceStorage(leader, followers.get(0)), SOON);
        assertTolerates(2, leader);
    }

    @Test
    void votersWhoseDiskHangsFailsOrIsFullDoNotCount() {
        PeerId leader = start(5);
        List<PeerId> followers = others(leader);
        node(followers.get(0)).disk().stall(Duration.ofSeconds(11));
        propose(leader, "a");
        assertTolerates(1, leader);
        assertTolerates(2, leader);

        node(followers.get(1)).disk().lowOnSpace(true);
        node(followers.get(2)).disk().full(true);
        propose(leader, "b");
        assertTolerates(0, leader);
    }

    @Test
    void aVoterThatFetchesASnapshotDoesNotCount() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        cluster.crash(follower);
        proposeMany(leader, 10, "a");
        others(follower).forEach(this::checkpoint);
        simulation
                .network()
                .filter((_, _, _, frame) -> Envelope.Kind.SNAPSHOT_CHUNK.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        restart(follower);
        assertTolerates(0, leader);

        simulation.network().unfilter();
        assertTolerates(1, leader);
    }

    @Test
    void commandsThroughOneFollowerDoNotHideTheOther() {
        PeerId leader = start(3);
        run(1_000);

        for (int i = 0; i < 80; i++) {
            propose(others(leader).getFirst(), "a");
            run(100);
            assertThat(replica(leader).toleratedFailures()).hasValue(1);
        }
    }

    @Test
    void aSleepingGroupWithAWitnessKeepsItsNumberAndSendsNothing() {
        options.sleepAfter(Duration.ofMillis(100));
        prepare(3, 1);
        PeerId witness = cluster.peer(3);
        PeerId leader = cluster.witnesses(witness).start().awaitLeader(SOON);
        propose(leader, "a");
        run(5_000);
        long sent = simulation.network().sent();
        assertTolerates(1, leader);
        assertThat(simulation.network().sent()).isEqualTo(sent);

        simulation.network().disconnectHints(0);
        cluster.crash(witness);
        propose(leader, "b");
        assertTolerates(0, leader);
        restart(witness);
        assertTolerates(1, leader);
    }

    @Test
    void theLargerQuorumCountsAndALearnerDoesNot() {
        prepare(6, 1, Paxos.engine(PaxosOptions.builder().quorums(4, 2).build()));
        PeerId learner = cluster.peer(6);
        List<PeerId> founders = others(learner);
        cluster.voters(_ -> founders).joining(List.of(learner)).start();
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        cluster.await(cluster.changeMembership(leader, members -> members.withLearner(learner, "")), SOON);

        assertTolerates(1, leader);
    }

    @Test
    void duringAChangeTheWeakerVotersCount() {
        PeerId leader = start(5);
        List<PeerId> followers = others(leader);
        assertTolerates(2, leader);

        var _ = cluster.changeMembership(
                leader, members -> members.without(followers.get(0)).without(followers.get(1)));
        runUntil(() -> cluster.status(leader)
                .membership()
                .change()
                .filter(Membership.Change::isDecided)
                .isPresent());

        assertThat(replica(leader).toleratedFailures()).hasValue(1);
    }
}

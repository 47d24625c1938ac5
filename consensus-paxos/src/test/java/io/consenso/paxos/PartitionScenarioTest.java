// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.paxos.internal.log.HardState;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.tests.fixtures.Seeds;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests elections when links fail in one or both directions, or when several replicas start elections at the same time.
 */
class PartitionScenarioTest {
    private static void cutAllBut(EngineCluster<Message> cluster, int hub) {
        int size = cluster.replicas().size();
        for (int i = 1; i <= size; i++) {
            for (int j = i + 1; j <= size; j++) {
                if (i != hub && j != hub) {
                    cluster.cutBoth(cluster.n(i), cluster.n(j));
                }
            }
        }
    }

    /**
     * Quorum loss: the leader reaches only the hub. The hub reaches all replicas. Source: Ng, Haridi and Carbone,
     * Omni-Paxos, 2023.
     */
    @Test
    void p23_s09_theHubOfAStarBecomesLeader() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(5);
        cutAllBut(cluster, 3);
        cluster.runUntil(() -> cluster.n(3).isLeader());
        cluster.n(3).propose("a");
        cluster.run(T);
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("a"));
        assertThat(cluster.leaders()).containsExactly(cluster.n(3));
    }

    /**
     * Constrained election: the only replica that reaches a quorum lacks chosen entries. In Paxos it learns them and
     * becomes the leader.
     */
    @Test
    void p23_s10_theOnlyReplicaWithAQuorumLeadsWithAStaleLog() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(5);
        cluster.isolate(cluster.n(3));
        cluster.n(1).propose("a", "b");
        cluster.settle();
        cluster.run(T / 2);
        assertThat(cluster.n(3).appliedPayloads()).isEmpty();
        cluster.heal();
        cutAllBut(cluster, 3);
        cluster.runUntil(() -> cluster.n(3).isLeader());
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a", "b");
        cluster.n(3).propose("c");
        cluster.run(T);
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("a", "b", "c"));
    }

    /** As above, but the other replicas have compacted the entries that it lacks. */
    @Test
    void p23_s10_theOnlyReplicaWithAQuorumLeadsAfterItFetchedASnapshot() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(5);
        cluster.isolate(cluster.n(3));
        cluster.n(1).propose("a", "b");
        cluster.settle();
        cluster.run(T / 2);
        cluster.replicas().forEach(replica -> replica.takeSnapshot(replica.applied()));
        cluster.settle();
        cluster.heal();
        cutAllBut(cluster, 3);
        cluster.runUntil(() -> cluster.n(3).isLeader());
        assertThat(cluster.n(3).snapshot()).isPresent();
        cluster.n(3).propose("c");
        cluster.run(T);
        assertThat(cluster.n(5).appliedPayloads()).containsExactly("a", "b", "c");
    }

    /** n1 and n3 do not reach each other. n2 receives heartbeats of the leader, so it refuses n3. */
    @Test
    void p23_s11_theEndsOfAChainDoNotAlternate() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        long ballot = cluster.n(1).epoch();
        cluster.cutBoth(cluster.n(1), cluster.n(3));
        cluster.run(20 * T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        assertThat(cluster.n(1).epoch()).isEqualTo(ballot);
        cluster.n(1).propose("a");
        cluster.settle();
        assertThat(cluster.n(2).appliedPayloads()).containsExactly("a");
    }

    @Test
    void p23_aLeaderThatReceivesNothingStepsDown() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        cluster.cut(cluster.n(2), cluster.n(1));
        cluster.cut(cluster.n(3), cluster.n(1));
        cluster.run(6 * T);
        assertThat(cluster.leaders()).hasSize(1).doesNotContain(cluster.n(1));
    }

    @Test
    void p23_aFollowerThatReceivesNothingDoesNotDeposeTheLeader() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        long ballot = cluster.n(1).epoch();
        cluster.cut(cluster.n(1), cluster.n(3));
        cluster.cut(cluster.n(2), cluster.n(3));
        cluster.run(6 * T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        assertThat(cluster.n(1).epoch()).isEqualTo(ballot);
    }

    @Test
    void p23_aReplicaThatReturnsFromAPartitionDoesNotDeposeTheLeader() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        long ballot = cluster.n(1).epoch();
        cluster.isolate(cluster.n(3));
        cluster.run(20 * T);
        cluster.runUntil(() -> cluster.n(3).wakeAt() - cluster.now() < T / 20);
        cluster.heal();
        cluster.now(cluster.n(3).wakeAt());
        cluster.n(3).tick();
        cluster.settle();
        cluster.n(1).propose("a");
        cluster.run(3 * T);
        assertThat(cluster.replicas()).allMatch(replica -> replica.epoch() == ballot);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a");
    }

    /**
     * The replica has a much higher ballot. The leader, which still reaches a quorum, prepares a higher ballot once and
     * remains the leader. Source: a test of TigerBeetle for a partitioned replica with a higher view.
     */
    @Test
    void p24_aReplicaWithAMuchHigherBallotRejoinsTheGroup() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.settle();
        inflate(cluster.n(3), 50);
        cluster.run(6 * T);
        assertThat(cluster.leaders()).containsExactly(cluster.n(1));
        assertThat(cluster.replicas())
                .allMatch(replica -> Ballot.round(replica.epoch()) == 51)
                .allMatch(replica -> Ballot.member(replica.epoch()) == 1);
        cluster.n(1).propose("b");
        cluster.run(T);
        assertThat(cluster.n(3).appliedPayloads()).containsExactly("a", "b");
    }

    /** The leader proposes its earlier proposals again, so its clients notice nothing. */
    @Test
    void p24_earlierProposalsAreChosenUnderTheHigherBallot() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        inflate(cluster.n(3), 50);
        cluster.drop(_ -> true);
        cluster.n(1).propose("a");
        cluster.drop(envelope -> envelope.to().equals(EngineHarness.N2));
        cluster.run(3 * T);
        assertThat(Ballot.round(cluster.n(1).epoch())).isEqualTo(51);
        assertThat(cluster.n(1).refused()).isEmpty();
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("a"));
    }

    private static void inflate(EngineReplica<Message> replica, long round) {
        replica.crash(0);
        HardState before = HardState.decode(replica.disk().hardState().orElseThrow());
        HardState inflated =
                new HardState(Ballot.of(round, 3, before.incarnation()), before.watermark(), before.incarnation());
        replica.having(Optional.of(inflated.encode()), List.of());
        replica.start();
    }

    /**
     * All replicas start elections at the same time, repeatedly. All phase 1 requests are delivered before any answer,
     * which is the worst order. Source: Paxos Made Simple, section 2.4; OmniPaxos issue 154.
     */
    @Test
    void p22_simultaneousCandidatesElectOneLeader() {
        EngineCluster<Message> cluster = PaxosClusters.started(5);
        cluster.replicas().forEach(EngineReplica::timeOut);
        deliverAll(cluster, Message.Poll.class);
        deliverAll(cluster, Message.PollReply.class);
        assertThat(cluster.replicas())
                .filteredOn(replica -> replica.role() == Role.CANDIDATE)
                .hasSizeGreaterThan(1);
        deliverAll(cluster, Message.Prepare.class);
        cluster.settle();
        cluster.run(10 * T);
        assertThat(cluster.leaders()).hasSize(1);
        long ballot = cluster.leaders().getFirst().epoch();
        assertThat(Ballot.round(ballot)).isLessThan(10);
        cluster.run(10 * T);
        assertThat(cluster.leaders()).hasSize(1);
        assertThat(cluster.leaders().getFirst().epoch()).isEqualTo(ballot);
    }

    private static void deliverAll(EngineCluster<Message> cluster, Class<? extends Message> kind) {
        List.copyOf(cluster.network()).stream()
                .filter(envelope -> kind.isInstance(envelope.message()))
                .forEach(cluster::deliver);
    }

    /** A candidate that receives no promises asks for a new poll. It does not increase its ballot. */
    @Test
    void p22_aCandidateWithoutAQuorumDoesNotIncreaseItsBallot() {
        EngineCluster<Message> cluster = PaxosClusters.started(3);
        cluster.isolate(cluster.n(1));
        cluster.run(30 * T);
        assertThat(cluster.n(1).epoch()).isEqualTo(Ballot.ZERO);
    }

    /**
     * n1 proposed "a" in a slot, and only n2 voted for it. n1 and n2 must learn what is chosen there, whichever replica
     * leads.
     */
    @Test
    void p15_theFollowersOfADeposedLeaderLearnTheChosenValue() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(5);
        cluster.n(1).propose("lost");
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Accept.class);
        cluster.drop(_ -> true);
        cluster.isolate(List.of(cluster.n(1), cluster.n(2)));
        cluster.elect(cluster.n(3));
        cluster.n(3).propose("won");
        cluster.settle();
        assertThat(cluster.n(4).appliedPayloads()).containsExactly("won");
        cluster.heal();
        cluster.run(4 * T);
        assertThat(cluster.replicas())
                .allSatisfy(replica -> assertThat(replica.appliedPayloads()).containsExactly("won"));
    }

    /**
     * The candidate may be the only replica that can lead, so it continues to fetch. But another replica must be able
     * to lead if the fetch takes long or never ends.
     */
    @Test
    void aCandidateThatFetchesASnapshotDoesNotKeepOthersFromLeading() {
        for (long seed = 1; seed <= Seeds.share(100); seed++) {
            boolean hearsLeaderToTheEnd = seed % 2 == 0;
            EngineCluster<Message> cluster = PaxosClusters.of(3, seed).start();
            cluster.elect(cluster.n(1));
            cluster.isolate(cluster.n(3));
            cluster.n(1).propose("a", "b");
            cluster.settle();
            cluster.run(T / 2);
            cluster.n(1).takeSnapshot(cluster.n(1).applied());
            cluster.n(2).takeSnapshot(cluster.n(2).applied());
            if (hearsLeaderToTheEnd) {
                cluster.heal();
                passWithoutSnapshots(cluster, T);
            }
            cluster.n(1).crash(0);
            cluster.heal();
            long start = cluster.now();
            while (cluster.leaders().isEmpty() && cluster.now() < start + 60 * T) {
                passWithoutSnapshots(cluster, T / 50);
            }
            assertThat(cluster.now() - start).as("seed %d", seed).isLessThan(5 * T);
        }
    }

    /** Advances the time. Unlike {@link EngineCluster#run}, this delivers no snapshots. */
    private static void passWithoutSnapshots(EngineCluster<Message> cluster, long nanos) {
        for (long end = cluster.now() + nanos; cluster.now() < end; ) {
            cluster.advance(T / 50);
            cluster.tickDue();
            cluster.settle();
        }
    }

    /** A voter that has promised the ballot of the successor refuses the heartbeat of the leader. */
    @Test
    void p22_aLeaderDoesNotCompeteWithItsSuccessor() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        cluster.n(1).input(engine -> engine.transferLeadership(cluster.n(3).id()));
        cluster.deliver(cluster.n(1), cluster.n(3), Message.TakeOver.class);
        cluster.deliver(cluster.n(3), cluster.n(2), Message.Prepare.class);
        cluster.n(1).read();
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Heartbeat.class);
        cluster.deliver(cluster.n(2), cluster.n(1), Message.Nack.class);
        assertThat(cluster.n(1).role()).isEqualTo(Role.FOLLOWER);
        cluster.settle();
        assertThat(cluster.leaders()).containsExactly(cluster.n(3));
    }
}

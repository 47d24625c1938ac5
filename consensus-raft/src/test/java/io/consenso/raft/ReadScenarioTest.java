// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests linearizable reads (6.4) with scenarios in which other implementations had bugs. */
class ReadScenarioTest {
    @Test
    void r07_aDeposedLeaderServesNoRead() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        EngineReplica<Message> deposed = cluster.n(1);
        long soonEnough = cluster.now() + T / 2;
        cluster.isolate(deposed);
        cluster.elect(cluster.n(2));
        cluster.n(2).propose("new");
        cluster.settle();
        // The clock of the old leader is behind, so check-quorum does not depose it.
        long now = cluster.now();
        cluster.now(soonEnough);
        long readId = deposed.read();
        assertThat(deposed.role()).isEqualTo(Role.LEADER);
        cluster.now(now);
        cluster.heal();
        cluster.run(4 * T);
        assertThat(deposed.granted()).isEmpty();
        assertThat(deposed.readsRefused()).containsExactly(readId);
    }

    /** The answer of the old leader arrives after the follower has a new leader. */
    @Test
    void r30_aReadIndexOfAnEarlierLeaderGrantsNoRead() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        EngineReplica<Message> asking = cluster.n(3);
        asking.read();
        cluster.deliver(asking, cluster.n(1), Message.ReadIndexRequest.class);
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Heartbeat.class);
        cluster.deliver(cluster.n(2), cluster.n(1), Message.HeartbeatReply.class);
        Envelope<Message> late =
                cluster.find(cluster.n(1), asking, Message.ReadIndexReply.class).orElseThrow();
        cluster.drop(_ -> true);
        cluster.n(1).crash(0);
        cluster.elect(cluster.n(2));
        cluster.n(2).propose("new");
        cluster.settle();
        asking.read();
        cluster.deliverCopy(late);
        assertThat(asking.granted()).isEmpty();
        assertThat(asking.readsRefused()).hasSize(1);
        cluster.settle();
        assertThat(asking.granted())
                .singleElement()
                .extracting(ReadGrant::atIndex)
                .isEqualTo(cluster.n(2).commit());
    }

    /**
     * The read ids start again after a restart. An answer to a request from before the restart must not answer a new
     * one.
     */
    @Test
    void r30_anAnswerFromBeforeARestartGrantsNoRead() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        EngineReplica<Message> asking = cluster.n(3);
        asking.read();
        cluster.deliver(asking, cluster.n(1), Message.ReadIndexRequest.class);
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Heartbeat.class);
        cluster.deliver(cluster.n(2), cluster.n(1), Message.HeartbeatReply.class);
        Envelope<Message> late =
                cluster.find(cluster.n(1), asking, Message.ReadIndexReply.class).orElseThrow();
        cluster.drop(_ -> true);
        asking.crash(0);
        asking.start();
        cluster.run(T / 5);
        cluster.n(1).propose("new");
        cluster.settle();
        asking.read();
        cluster.deliverCopy(late);
        assertThat(asking.granted()).isEmpty();
    }

    /**
     * One follower answers round 1 and another one round 2. With the leader, three of five have confirmed round 1, but
     * only two round 2.
     */
    @Test
    void r30_answersToDifferentRoundsAreCountedSeparately() {
        EngineHarness harness = new EngineHarness(RaftClusters.started(5).membership()).leadCommittedByFive();
        harness.engine().read(1);
        harness.poll();
        harness.engine().read(2);
        harness.poll();
        harness.receive(N2, new Message.HeartbeatReply(1, 1)).receive(N3, new Message.HeartbeatReply(1, 2));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 1));
        harness.receive(N2, new Message.HeartbeatReply(1, 2));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(2, 1));
    }

    /** No peer answers the open rounds any more. */
    @Test
    void aLeaderThatBecomesTheOnlyVoterAnswersTheWaitingReads() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(2);
        EngineReplica<Message> leader = cluster.n(1);
        leader.changeMembership(now -> now.without(cluster.n(2).id()));
        List<Long> reads = List.of(leader.read(), leader.read(), leader.read());
        while (leader.progress().membership().contains(cluster.n(2).id())) {
            cluster.drop(envelope -> envelope.message() instanceof Message.Heartbeat);
            cluster.deliver(cluster.network().getFirst());
        }
        // Any further answer would confirm the reads.
        cluster.isolate(leader);
        cluster.run(T);
        assertThat(leader.granted()).extracting(ReadGrant::readId).containsExactlyElementsOf(reads);
    }
}

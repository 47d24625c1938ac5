// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.testkit.engine.EngineCluster;
import org.junit.jupiter.api.Test;

/** Tests reads (dissertation 6.4): gives one engine an input and checks its output. */
class ReadTest {
    @Test
    void aReadWaitsForTheNoopOfTheTerm() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        harness.engine().read(1);
        Ready<Message> ready = harness.poll();
        assertThat(ready.sendNow()).isEmpty();
        ready = harness.receive(N2, new Message.AppendAccepted(1, 1)).poll();
        assertThat(ready.sendNow())
                .contains(to(N2, new Message.Heartbeat(1, 1, 1)), to(N3, new Message.Heartbeat(1, 0, 1)));
        ready = harness.receive(N3, new Message.HeartbeatReply(1, 1)).poll();
        assertThat(ready.progress().reads()).containsExactly(new ReadGrant(1, 1));
    }

    @Test
    void oneRoundServesAllReadsThatWait() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.engine().read(1);
        harness.engine().read(2);
        assertThat(harness.poll().sendNow()).hasSize(2);
        Ready<Message> ready =
                harness.receive(N3, new Message.HeartbeatReply(1, 1)).poll();
        assertThat(ready.progress().reads()).containsExactly(new ReadGrant(1, 1), new ReadGrant(2, 1));
    }

    @Test
    void answersToAnEarlierRoundDoNotCount() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.engine().read(1);
        harness.poll();
        assertThat(harness.receive(N2, new Message.HeartbeatReply(1, 0))
                        .poll()
                        .progress()
                        .reads())
                .isEmpty();
    }

    @Test
    void onlyAnEntryFromAfterAReadConfirmsIt() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.propose("before").pollAndPersist();
        harness.engine().read(1);
        harness.poll();
        harness.propose("after").pollAndPersist();
        Ready<Message> ready =
                harness.receive(N2, new Message.AppendAccepted(1, 2)).poll();
        assertThat(ready.progress().reads()).isEmpty();
        ready = harness.receive(N2, new Message.AppendAccepted(1, 3)).poll();
        assertThat(ready.progress().reads()).containsExactly(new ReadGrant(1, 1));
    }

    @Test
    void steppingDownRefusesReads() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.engine().read(1);
        harness.poll();
        assertThat(harness.passTime(2 * T).poll().progress().readsRefused()).containsExactly(1L);
    }

    @Test
    void aFollowerAsksTheLeaderOnceForAllReadsOfARound() {
        EngineHarness harness = new EngineHarness().having(1).start().receive(N2, new Message.Heartbeat(1, 0, 0));
        harness.poll();
        harness.engine().read(1);
        harness.engine().read(2);
        Ready<Message> ready = harness.poll();
        assertThat(ready.sendNow()).hasSize(1);
        Message.ReadIndexRequest request =
                (Message.ReadIndexRequest) ready.sendNow().getFirst().message();
        ready = harness.receive(N2, new Message.ReadIndexReply(1, request.request(), 7))
                .poll();
        assertThat(ready.progress().reads()).containsExactly(new ReadGrant(1, 7), new ReadGrant(2, 7));
        ready = harness.receive(N2, new Message.ReadIndexReply(1, request.request(), 7))
                .poll();
        assertThat(ready.progress().reads()).isEmpty();
    }

    @Test
    void aFollowerWithoutALeaderRefuses() {
        EngineHarness harness = new EngineHarness().start();
        harness.engine().read(1);
        assertThat(harness.poll().progress().readsRefused()).containsExactly(1L);
    }

    @Test
    void aFollowerRefusesForwardedReads() {
        EngineHarness harness = new EngineHarness().start().receive(N2, new Message.ReadIndexRequest(0, 42));
        assertThat(harness.poll().sendNow()).containsExactly(to(N2, new Message.ReadIndexRefused(0, 42)));
    }

    @Test
    void aReadWhoseAnswerIsLostIsRefused() {
        EngineHarness harness = new EngineHarness().having(1).start().receive(N2, new Message.Heartbeat(1, 0, 0));
        harness.engine().read(1);
        harness.poll();
        for (int i = 0; i < 21; i++) {
            harness.passTime(T / 10).receive(N2, new Message.Heartbeat(1, 0, 0));
        }
        assertThat(harness.poll().progress().readsRefused()).containsExactly(1L);
    }

    @Test
    void aReadOnAFollowerSeesEarlierCommits() {
        EngineCluster<Message> cluster = RaftClusters.ledByFirst(3);
        cluster.n(1).propose("a");
        cluster.settle();
        long readId = cluster.n(3).read();
        cluster.settle();
        assertThat(cluster.n(3).granted())
                .containsExactly(new ReadGrant(readId, cluster.n(1).commit()));
        assertThat(cluster.n(3).progress().leader()).contains(N1);
    }
}

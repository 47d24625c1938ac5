// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnReply;
import static io.consenso.paxos.EngineHarness.sent;
import static io.consenso.paxos.PaxosClusters.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that linearizable reads are not stale, through the leader and through a quorum. */
class ReadScenarioTest {
    private static EngineHarness quorumReader() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().quorumReads(true).build();
        return harness;
    }

    private static Message.ReadProbe probe(Ready<Message> ready) {
        return sent(ready, N2, Message.ReadProbe.class).getFirst();
    }

    /**
     * One voter has voted for an entry that may or may not be chosen. A reader that sees the vote must wait, because
     * the next reader may not see it. Source: CASSANDRA-12126.
     */
    @Test
    void p20_aQuorumReadWaitsUntilTheVotesThatItSawAreChosen() {
        EngineHarness harness = quorumReader().start();
        harness.engine().read(7);
        Message.ReadProbe probe = probe(harness.poll());
        harness.receive(N2, new Message.ReadProbeReply(probe.probe(), 0, 2));
        assertThat(harness.poll().progress().reads()).isEmpty();
        harness.receive(N3, learnReply(1, entry(1, ballot(1, 3), "a")));
        assertThat(harness.poll().progress().reads()).isEmpty();
        harness.receive(N3, learnReply(2, entry(2, ballot(1, 3), "b")));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(7, 2));
    }

    @Test
    void p20_aQuorumReadCountsItsOwnVoteAsSeen() {
        EngineHarness harness = quorumReader();
        harness.having(ballot(1, 2), entry(1, ballot(1, 2), "a")).start();
        harness.engine().read(7);
        Message.ReadProbe probe = probe(harness.poll());
        harness.receive(N2, new Message.ReadProbeReply(probe.probe(), 0, 0));
        assertThat(harness.poll().progress().reads()).isEmpty();
    }

    /**
     * Of five voters, three must answer, because nothing can have been chosen without one of them. A repeated answer
     * counts once.
     */
    @Test
    void p20_aQuorumReadNeedsAnAnswerOfEveryWriteQuorum() {
        EngineHarness harness = EngineHarness.ofFive();
        harness.options = harness.options.toBuilder().quorumReads(true).build();
        harness.start().engine().read(7);
        Message.ReadProbe probe = probe(harness.poll());
        Message.ReadProbeReply answer = new Message.ReadProbeReply(probe.probe(), 0, 0);
        harness.receive(N2, answer).receive(N2, answer);
        assertThat(harness.poll().progress().reads()).isEmpty();
        harness.receive(N3, new Message.ReadProbeReply(probe.probe() - 1, 0, 0));
        assertThat(harness.poll().progress().reads()).isEmpty();
        harness.receive(N3, answer);
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(7, 0));
    }

    /** The vote is not on disk yet. After a crash, the next reader would not see it. */
    @Test
    void p20_anAnswerToAQuorumReadWaitsForTheVotesThatItTellsOf() {
        EngineHarness harness = quorumReader().start();
        harness.receive(N3, EngineHarness.accept(ballot(1, 3), 0, entry(1, ballot(1, 3), "a")));
        Ready<Message> ready = harness.receive(N2, new Message.ReadProbe(5)).poll();
        assertThat(ready.sendNow()).isEmpty();
        assertThat(ready.sendAfterPersist()).contains(new Ready.Send<>(N2, new Message.ReadProbeReply(5, 0, 1)));
    }

    /**
     * Only n2 has the vote, and its proposer is down. Two replicas read one after the other. The second one must see at
     * least as much.
     */
    @Test
    void p20_aQuorumReadSeesAtLeastAsMuchAsThePreviousOne() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        3,
                        1,
                        PaxosClusters.OPTIONS.toBuilder().quorumReads(true).build())
                .start();
        cluster.elect(cluster.n(1));
        cluster.n(1).propose("a");
        cluster.deliver(cluster.n(1), cluster.n(2), Message.Accept.class);
        cluster.drop(_ -> true);
        cluster.n(1).crash(0);
        EngineReplica<Message> reader = cluster.n(3);
        reader.read();
        cluster.settle();
        assertThat(reader.granted()).isEmpty();
        cluster.runUntil(
                () -> reader.granted().size() == 1 || reader.readsRefused().size() == 1);
        cluster.runUntil(() -> !cluster.leaders().isEmpty());
        reader.read();
        cluster.runUntil(() -> reader.granted().size() + reader.readsRefused().size() == 2);
        assertThat(reader.granted())
                .isNotEmpty()
                .allSatisfy(read -> assertThat(read.atIndex()).isPositive());
        assertThat(reader.appliedPayloads()).containsExactly("a");
    }

    @Test
    void p20_aQuorumReadWithoutAnswersIsRefused() {
        EngineHarness harness = quorumReader().start();
        harness.engine().read(7);
        harness.poll();
        Progress progress = harness.passTime(2 * T).poll().progress();
        assertThat(progress.reads()).isEmpty();
        assertThat(progress.readsRefused()).containsExactly(7L);
    }

    /**
     * The promises may report a vote for an entry that was chosen and acknowledged. The leader must wait until this
     * entry is committed. Source: PhxPaxos issue 112.
     */
    @Test
    void p21_aNewLeaderServesNoReadBeforeEarlierProposalsAreChosen() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        harness.promised(N2, 0, entry(1, ballot(1, 2), "a"));
        // A heartbeat for a read would have a round above 0.
        harness.engine().read(7);
        harness.pollAndPersist();
        long own = harness.ballot();
        for (long round = 0; round < 5; round++) {
            harness.receive(N2, new Message.HeartbeatReply(own, round, 0, 1));
        }
        assertThat(harness.poll().progress().reads()).isEmpty();
        assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void p21_aNewLeaderServesReadsWhenEarlierProposalsAreChosen() {
        EngineHarness harness = new EngineHarness().having(ballot(1, 2)).start();
        harness.prepare();
        harness.promised(N2, 0, entry(1, ballot(1, 2), "a"));
        harness.engine().read(7);
        harness.pollAndPersist();
        long own = harness.ballot();
        Ready<Message> asking = harness.receive(N2, accepted(own, 1)).poll();
        Message.Heartbeat heartbeat = sent(asking, N2, Message.Heartbeat.class).getFirst();
        assertThat(asking.progress().reads()).isEmpty();
        harness.receive(N2, new Message.HeartbeatReply(own, heartbeat.round(), 1, 1));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(7, 1));
    }

    /** The leader's clock does not advance, so it does not notice that no peer answers. */
    @Test
    void p21_aDeposedLeaderServesNoRead() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
        EngineReplica<Message> deposed = cluster.n(1);
        long soonEnough = cluster.now();
        cluster.isolate(deposed);
        cluster.elect(cluster.n(2));
        cluster.n(2).propose("new");
        cluster.settle();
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

    /** One of five answers round 1 and another one round 2. With the leader, that is a quorum only for round 1. */
    @Test
    void p21_answersToDifferentRoundsAreCountedSeparately() {
        EngineHarness harness = EngineHarness.ofFive().lead();
        harness.pollAndPersist();
        harness.engine().read(1);
        long first =
                sent(harness.poll(), N2, Message.Heartbeat.class).getFirst().round();
        harness.engine().read(2);
        long second = sent(harness.passTime(T / 10).poll(), N2, Message.Heartbeat.class).stream()
                .mapToLong(Message.Heartbeat::round)
                .max()
                .orElseThrow();
        assertThat(second).isGreaterThan(first);
        long own = harness.ballot();
        harness.receive(N2, new Message.HeartbeatReply(own, first, 0, 0))
                .receive(N3, new Message.HeartbeatReply(own, second, 0, 0));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 0));
        harness.receive(N2, new Message.HeartbeatReply(own, second, 0, 0));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(2, 0));
    }

    @Test
    void onlyAProposalFromAfterAReadConfirmsIt() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("before").pollAndPersist();
        harness.engine().read(1);
        harness.poll();
        harness.propose("after").pollAndPersist();
        Ready<Message> ready =
                harness.receive(N2, accepted(harness.ballot(), 1)).poll();
        assertThat(ready.progress().reads()).isEmpty();
        ready = harness.receive(N2, accepted(harness.ballot(), 2)).poll();
        assertThat(ready.progress().reads()).containsExactly(new ReadGrant(1, 0));
    }

    @Test
    void p21_answersUnderAnEarlierBallotConfirmNoRead() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        long before = harness.ballot();
        harness.receive(N3, new Message.Nack(before, ballot(5, 3), 0)).pollAndPersist();
        harness.promised(N2, 0).pollAndPersist();
        harness.engine().read(1);
        harness.poll();
        harness.receive(N2, new Message.HeartbeatReply(before, Long.MAX_VALUE, 0, 0));
        assertThat(harness.poll().progress().reads()).isEqualTo(List.of());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import io.consenso.testkit.engine.EngineCluster;
import io.consenso.testkit.engine.EngineReplica;
import io.consenso.testkit.engine.Envelope;
import io.consenso.testkit.engine.MemoryLog;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests rules that random runs rarely or never violate. */
class PaxosRareScenarioTest {
    private static final long OLD = ballot(1, 2);

    /**
     * The window moves and commands arrive before the next poll. The leader has not proposed the remaining entries of
     * earlier leaders yet.
     */
    @Test
    void commandsAreRefusedUntilEarlierProposalsAreRecovered() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.having(OLD).start().prepare();
        harness.promised(N2, 0, entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"));
        harness.pollAndPersist();
        long own = harness.ballot();
        Ready<Message> ready =
                harness.receive(N2, accepted(own, 1, 2)).propose("new").pollAndPersist();
        assertThat(ready.progress().refused()).hasSize(1);
        assertThat(proposed(ready, N3)).containsExactly(entry(3, own, "c"));
    }

    /** No replica remembers which ballots the replica used before it lost its storage. */
    @Test
    void aReplicaThatLostItsStorageIssuesOtherBallots() {
        assertThat(firstBallot(1)).isNotEqualTo(firstBallot(2));
    }

    private static long firstBallot(long seed) {
        Engine<Message> engine = new Paxos.Factory(PaxosClusters.OPTIONS)
                .create(new EngineFactory.Boot(
                        N1,
                        EngineHarness.THREE,
                        Optional.empty(),
                        Optional.empty(),
                        new MemoryLog(),
                        new SplittableRandom(seed),
                        0));
        engine.tick(2 * T);
        Message.Poll poll = sent(engine.poll(), N2, Message.Poll.class).getFirst();
        engine.receive(N2, new Message.PollReply(poll.ballot(), poll.attempt(), true, 0));
        return sent(engine.poll(), N2, Message.Prepare.class).getFirst().ballot();
    }

    /** Without the lost promise, the leader no longer has a quorum. */
    @Test
    void aLeaderAsksForPromisesAgainWhenAPeerHasLostItsStorage() {
        EngineHarness harness = new EngineHarness().lead();
        harness.pollAndPersist();
        long before = harness.ballot();
        harness.engine().forgotten(N2);
        Ready<Message> ready = harness.propose("a").pollAndPersist();
        assertThat(ready.progress().role()).isEqualTo(Role.CANDIDATE);
        assertThat(ready.progress().refused()).hasSize(1);
        assertThat(sent(ready, N2, Message.Prepare.class))
                .singleElement()
                .satisfies(prepare -> assertThat(prepare.ballot()).isGreaterThan(before));
    }

    /** The same peer reported a higher watermark before it crashed. */
    @Test
    void aVoteIsNotReportedAsChosen() {
        EngineHarness harness = new EngineHarness()
                .knowing(OLD, 1, entry(1, OLD, "a"), entry(2, OLD, "b"))
                .start();
        Ready<Message> ready = harness.receive(N3, learnRequest(1, 2)).poll();
        assertThat(sent(ready, N3, Message.LearnReply.class))
                .containsExactly(new Message.LearnReply(1, List.of(), List.of(entry(1, OLD, "a")), false));
    }

    @Test
    void aVoteIsNotReportedAsEqualToAChosenValue() {
        EngineHarness harness = new EngineHarness()
                .knowing(OLD, 1, entry(1, OLD, "a"), entry(2, OLD, "b"))
                .start();
        Ready<Message> ready = harness.receive(N3, learnRequest(1, 2, new Message.Run(1, 2, OLD)))
                .poll();
        assertThat(sent(ready, N3, Message.LearnReply.class))
                .containsExactly(new Message.LearnReply(1, List.of(new Message.Run(1, 1, OLD)), List.of(), false));
    }

    /** A replica that holds a record has promised its ballot, even if the record was learned. */
    @Test
    void aRecordCountsAsAPromiseAfterARestart() {
        long high = ballot(3, 2);
        EngineHarness harness =
                new EngineHarness().having(OLD, entry(1, high, "a")).start();
        Ready<Message> ready =
                harness.receive(N3, new Message.Prepare(ballot(2, 3), 1)).poll();
        assertThat(sent(ready)).containsExactly(new Ready.Send<>(N3, new Message.Nack(ballot(2, 3), high, 0)));
    }

    @Test
    void anAnswerFromBeforeARestartGrantsNoQuorumRead() {
        EngineCluster<Message> cluster = PaxosClusters.of(
                        3,
                        1,
                        PaxosClusters.OPTIONS.toBuilder().quorumReads(true).build())
                .start();
        cluster.elect(cluster.n(1));
        EngineReplica<Message> asking = cluster.n(3);
        asking.read();
        cluster.deliver(asking, cluster.n(2), Message.ReadProbe.class);
        Envelope<Message> late =
                cluster.find(cluster.n(2), asking, Message.ReadProbeReply.class).orElseThrow();
        cluster.drop(_ -> true);
        asking.crash(0);
        cluster.n(1).propose("new");
        cluster.settle();
        asking.start();
        asking.read();
        cluster.deliverCopy(late);
        assertThat(asking.granted()).isEmpty();
    }

    @Test
    void anAnswerFromBeforeARestartOfAFollowerGrantsNoRead() {
        EngineCluster<Message> cluster = PaxosClusters.ledByFirst(3);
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
     * The ballots of the entries in a snapshot are unknown, so the leader's own proposals in these slots may have lost.
     */
    @Test
    void aLeaderStepsDownAfterASnapshotOfALowerBallot() {
        EngineHarness harness = new EngineHarness().having(ballot(4, 3)).lead();
        harness.propose("a", "b").pollAndPersist();
        assertThat(harness.ballot()).isGreaterThan(OLD);
        harness.engine().snapshotInstalled(EngineHarness.meta(2, OLD));
        Ready<Message> ready = harness.poll();
        assertThat(ready.progress().role()).isEqualTo(Role.FOLLOWER);
        assertThat(sent(ready)).isEmpty();
    }

    /** Only the dead replica knows what was chosen in these slots, but a quorum of the others still has the votes. */
    @Test
    void aLeaderPreparesAgainWhenTheOnlyReplicaWithTheChosenEntriesCrashes() {
        EngineHarness harness = new EngineHarness();
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.having(OLD).start().prepare();
        Entry[] votes = {entry(1, OLD, "a"), entry(2, OLD, "b"), entry(3, OLD, "c"), entry(4, OLD, "d")};
        harness.promised(N2, 0, votes).pollAndPersist();
        long first = harness.ballot();
        // From here on, n3 does not answer.
        harness.promised(N3, 4).receive(N2, accepted(first, 1, 2));
        assertThat(harness.chosen()).isEqualTo(2);
        List<Message.Prepare> again = List.of();
        for (int i = 0; i < 50 && again.isEmpty(); i++) {
            harness.passTime(T / 10).receive(N2, new Message.HeartbeatReply(first, 0, 2, 4));
            again = sent(harness.pollAndPersist(), N2, Message.Prepare.class);
        }
        assertThat(again).extracting(Message.Prepare::from).containsExactly(3L);
        long second = harness.ballot();
        harness.receive(N2, new Message.Promise(second, 2, 3, Long.MAX_VALUE, List.of(votes[2], votes[3]), List.of()));
        assertThat(proposed(harness.pollAndPersist(), N2))
                .containsExactly(entry(3, second, "c"), entry(4, second, "d"));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.assertNothingDue;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Ready;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.spi.Entry;
import io.consenso.spi.Storage;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests rules that random schedules rarely violate. Each test is one scenario. */
final class RareScenarioTest {
    /** Section 9.6: a candidate that cannot win learns this before it increases its term. */
    @Test
    void aWorseLogGetsNoPreVote() {
        EngineHarness harness = new EngineHarness().having(2, 1, 2).start();
        Ready<Message> ready = harness.receive(N2, new Message.RequestPreVote(2, at(7, 1)))
                .receive(N2, new Message.RequestPreVote(2, at(1, 2)))
                .receive(N3, new Message.RequestPreVote(2, at(2, 2)))
                .poll();
        assertThat(ready.sendNow())
                .containsExactly(
                        to(N2, new Message.PreVoteReply(2, false)),
                        to(N2, new Message.PreVoteReply(2, false)),
                        to(N3, new Message.PreVoteReply(2, true)));
    }

    /**
     * Section 10.2.1: the candidate has one vote of another server, and its own is not on disk yet. That is no majority
     * of three.
     */
    @Test
    void aCandidatesOwnVoteCountsOnlyWhenItIsDurable() {
        EngineHarness harness = new EngineHarness().start();
        harness.passTime(2 * EngineHarness.T).receive(N2, new Message.PreVoteReply(0, true));
        Ready<Message> standing = harness.poll();
        harness.receive(N2, new Message.VoteReply(1, true));
        assertThat(harness.poll().progress().role()).isEqualTo(Role.CANDIDATE);
        harness.engine().persisted(standing.batch());
        assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
    }

    /**
     * Section 6.4: rounds are numbered within a term. So an answer of an earlier term may have the number of a current
     * round.
     */
    @Test
    void anAnswerOfAnEarlierTermConfirmsNoRead() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        harness.engine().read(7);
        harness.poll();
        harness.receive(N2, new Message.HeartbeatReply(harness.term() - 1, 1));
        assertThat(harness.poll().progress().reads()).isEmpty();
        harness.receive(N2, new Message.HeartbeatReply(harness.term(), 1));
        assertThat(harness.poll().progress().reads()).hasSize(1);
    }

    /**
     * The snapshot was fetched, but the replica has taken a newer one meanwhile and compacted its log beyond the
     * fetched one.
     */
    @Test
    void anInstalledSnapshotBelowTheFloorOfTheLogChangesNothing() {
        EngineHarness harness = new EngineHarness().having(1, 1, 1, 1).start();
        harness.receive(N2, new Message.Heartbeat(1, 3, 1)).poll();
        harness.engine().snapshotTaken(new SnapshotMeta(3, 1, EngineHarness.THREE), 3);
        harness.poll();
        harness.passTime(2 * EngineHarness.T).poll();
        harness.engine().snapshotInstalled(new SnapshotMeta(2, 1, EngineHarness.THREE));
        Ready<Message> ready = harness.poll();
        assertNothingDue(ready);
        assertThat(ready.progress().commitIndex()).isEqualTo(3);
    }

    /** Followers commit without the leader's disk, so the leader's writes accumulate and are written together. */
    @Test
    void writesThatShareAnFsyncTakeEffectInTheirOrder() {
        List<List<Storage.GroupBatch>> writes = new ArrayList<>();
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<JournalMachine> cluster = SimulatedCluster.of(
                            simulation, Raft.engine(), 3, JournalMachine::new)
                    .storage((_, storage) -> new Recording(storage, writes))
                    .start();
            PeerId leader = cluster.awaitLeader(Duration.ofSeconds(10));
            cluster.await(cluster.propose(leader, Bytes.ofLong(0)), Duration.ofSeconds(10));
            cluster.node(leader).disk().stall(Duration.ofMillis(300));
            for (long i = 1; i <= 20; i++) {
                var _ = cluster.propose(leader, Bytes.ofLong(i));
                simulation.run(Duration.ofMillis(10));
            }
            simulation.run(Duration.ofSeconds(1));
        }
        assertThat(writes).anySatisfy(write -> assertThat(indexes(write)).hasSizeGreaterThan(2));
        assertThat(writes).allSatisfy(write -> assertThat(indexes(write)).isSorted());
    }

    private static List<Long> indexes(List<Storage.GroupBatch> write) {
        return write.stream()
                .flatMap(batch -> batch.batch().entries().stream())
                .map(Entry::index)
                .toList();
    }

    private static final class Recording extends ForwardingStorage {
        private final List<List<Storage.GroupBatch>> writes;

        Recording(Storage storage, List<List<Storage.GroupBatch>> writes) {
            super(storage);
            this.writes = writes;
        }

        @Override
        public void write(List<GroupBatch> batches) throws IOException {
            writes.add(batches);
            super.write(batches);
        }
    }
}

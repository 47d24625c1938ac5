// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.testkit.LeaseContract;
import io.consenso.testkit.engine.EngineCluster;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests reads with a lease. */
class LeaseScenarioTest extends LeaseContract<Message> {
    private static final RaftOptions OPTIONS =
            RaftClusters.OPTIONS.toBuilder().leaseReads(0.1).build();

    LeaseScenarioTest() {
        super(new EngineCluster<>(new Raft.Factory(OPTIONS), 3, 1, RaftInvariants::new), OPTIONS.electionTimeout());
    }

    @Override
    protected Class<Message.TimeoutNow> handOver() {
        return Message.TimeoutNow.class;
    }

    /** The reply arrives late. The voter may have sent it just after the entry was sent. */
    @Test
    void r35_s46_aLeaseLastsFromTheTimeWhenTheEntryWasSent() {
        EngineHarness harness = leased().leadCommitted().passTime(T / 10);
        harness.propose("a").pollAndPersist();
        harness.passTime(T / 2).receive(N2, new Message.AppendAccepted(1, 2));

        harness.passTime(T * 4 / 10 - 1).engine().readByLease(1);
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 2));
        harness.passTime(1).engine().readByLease(2);
        assertThat(harness.poll().progress().reads()).isEmpty();
        assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aNewLeaderCommitsWhenTheLastEntryOfItsPredecessorIsOld() {
        EngineHarness harness = leased().start().passTime(T / 2);
        harness.receive(N3, new Message.Append(1, at(0, 0), 0, List.of(entry(1, 1))))
                .pollAndPersist();

        assertCommitsAfterOneLease(harness);
    }

    @Test
    void afterARestartAllEntriesCountAsNew() {
        EngineHarness harness = leased().having(1, 1);
        harness.now = 10 * T;

        assertCommitsAfterOneLease(harness.start());
    }

    @Test
    void theEntriesOfAFetchedSnapshotCountAsNew() {
        EngineHarness harness = leased().start().passTime(T / 2);
        SnapshotMeta snapshot = new SnapshotMeta(1, 1, EngineHarness.THREE);
        harness.receive(N3, new Message.SnapshotOffer(1, snapshot)).pollAndPersist();
        harness.engine().snapshotInstalled(snapshot);

        assertCommitsAfterOneLease(harness);
    }

    @Test
    void readsRenewTheLeaseOfAnIdleLeader() {
        EngineHarness harness = leased().leadCommitted().passTime(T / 2);
        assertThat(harness.poll().persist().entries()).isEmpty();

        for (long read = 1; read <= 5; read++) {
            harness.engine().readByLease(read);
            assertThat(harness.pollAndPersist().progress().reads()).containsExactly(new ReadGrant(read, read));
            harness.receive(N2, new Message.AppendAccepted(1, read + 1)).passTime(T / 2);
        }
    }

    private static EngineHarness leased() {
        EngineHarness harness = new EngineHarness();
        harness.options = OPTIONS;
        return harness;
    }

    /** Elects the replica, which has just received entry 1, and acknowledges its no-op. */
    private static void assertCommitsAfterOneLease(EngineHarness harness) {
        long endsAt = harness.now + T;
        harness.receive(N3, new Message.Heartbeat(1, 1, 0)).pollAndPersist();
        harness.engine().disconnected(N3);
        harness.passTime(T * 9 / 10)
                .receive(N2, new Message.PreVoteReply(1, true))
                .pollAndPersist();
        harness.receive(N2, new Message.VoteReply(2, true)).pollAndPersist();
        harness.receive(N2, new Message.AppendAccepted(2, 2));

        Ready<Message> waiting = harness.passTime(endsAt - 1 - harness.now).poll();
        assertThat(waiting.progress().role()).isEqualTo(Role.LEADER);
        assertThat(waiting.progress().commitIndex()).isEqualTo(1);
        assertThat(waiting.wakeAtNanos()).isEqualTo(endsAt);
        assertThat(harness.passTime(1).poll().progress().commitIndex()).isEqualTo(2);
    }
}

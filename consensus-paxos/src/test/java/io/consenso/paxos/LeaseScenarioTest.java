// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.LeaseContract;
import io.consenso.testkit.engine.EngineCluster;
import org.junit.jupiter.api.Test;

/** Tests reads with a lease. */
class LeaseScenarioTest extends LeaseContract<Message> {
    private static final PaxosOptions OPTIONS =
            PaxosClusters.OPTIONS.toBuilder().leaseReads(0.1).build();

    LeaseScenarioTest() {
        super(
                new EngineCluster<>(
                        new Paxos.Factory(OPTIONS),
                        3,
                        1,
                        durable -> PaxosQuorums.watchingLeases(durable, OPTIONS.slotsMax())),
                OPTIONS.electionTimeout());
    }

    @Override
    protected Class<Message.TakeOver> handOver() {
        return Message.TakeOver.class;
    }

    /**
     * The reply arrives late. The voter may have sent it just after the heartbeat was sent. Source: etcd issue 6005;
     * TiKV issue 964.
     */
    @Test
    void p19_aLeaseLastsFromTheTimeWhenTheHeartbeatWasSent() {
        EngineHarness harness = new EngineHarness();
        harness.options = OPTIONS;
        harness.lead().pollAndPersist();
        long round = EngineHarness.sent(harness.passTime(T / 10).poll(), N2, Message.Heartbeat.class)
                .getFirst()
                .round();
        harness.passTime(T / 2).receive(N2, new Message.HeartbeatReply(harness.ballot(), round, 0, 0));
        harness.passTime(T * 4 / 10 - 1).engine().readByLease(1);
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 0));
        harness.passTime(1).engine().readByLease(2);
        assertThat(harness.poll().progress().reads()).isEmpty();
        assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
    }

    /** Only a heartbeat keeps a voter from helping another replica to lead. */
    @Test
    void aVoteConfirmsAReadButGivesNoLease() {
        EngineHarness harness = new EngineHarness();
        harness.options = OPTIONS;
        harness.lead().pollAndPersist();
        harness.engine().readByLease(1);
        harness.poll();
        harness.propose("after").pollAndPersist();
        harness.receive(N2, EngineHarness.accepted(harness.ballot(), 1));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 0));
        harness.engine().readByLease(2);
        assertThat(harness.poll().progress().reads()).isEmpty();
    }
}

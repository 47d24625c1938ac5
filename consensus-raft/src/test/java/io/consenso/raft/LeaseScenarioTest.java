// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.testkit.LeaseContract;
import io.consenso.testkit.engine.EngineCluster;
import org.junit.jupiter.api.Test;

/** Tests reads with a lease (6.4.1). */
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

    /** The reply arrives late. The voter may have sent it just after the heartbeat was sent. */
    @Test
    void r35_s46_aLeaseLastsFromTheTimeWhenTheHeartbeatWasSent() {
        EngineHarness harness = new EngineHarness();
        harness.options = OPTIONS;
        harness.leadCommitted().passTime(T / 10);
        long round = harness.poll().sendNow().stream()
                .map(Ready.Send::message)
                .filter(Message.Heartbeat.class::isInstance)
                .mapToLong(heartbeat -> ((Message.Heartbeat) heartbeat).round())
                .max()
                .orElseThrow();
        harness.passTime(T / 2).receive(N2, new Message.HeartbeatReply(1, round));
        harness.passTime(T * 4 / 10 - 1).engine().readByLease(1);
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 1));
        harness.passTime(1).engine().readByLease(2);
        assertThat(harness.poll().progress().reads()).isEmpty();
        assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
    }
}

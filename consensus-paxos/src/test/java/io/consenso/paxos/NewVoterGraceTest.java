// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.N5;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.THREE;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.MembershipChange;
import io.consenso.paxos.internal.wire.Message;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests a change that adds n4 with data and the witness n5. The old voters decide up to slot 4. */
class NewVoterGraceTest {
    private static final long OLD = ballot(1, 2);

    private final EngineHarness harness = new EngineHarness();

    @Test
    void aNewVoterHasNotFailedBecauseItDidNotVoteAsALearner() {
        Membership wanted =
                THREE.withVoter(N4, "").withWitness(N5, "").without(N2).without(N3);
        Membership begun = MembershipChange.begin(THREE, wanted, 1);
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.knowing(OLD, 1, step(OLD, THREE, begun)).start().prepare();
        harness.promised(N2, 1, step(OLD, begun, MembershipChange.decide(begun, 2)));
        harness.pollAndPersist();
        for (int i = 0; i < 12; i++) {
            harness.passTime(T / 10).pollAndPersist();
            for (PeerId peer : List.of(N2, N4, N5)) {
                harness.receive(peer, new Message.HeartbeatReply(harness.ballot(), 0, 1, 1));
            }
        }
        harness.receive(N2, accepted(harness.ballot(), 2)).pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), 3, 4)).pollAndPersist();
        harness.promised(N4, 1).promised(N5, 1).pollAndPersist();

        assertThat(isCompleteWithTheWitnessAfter(T / 4)).isFalse();
        assertThat(isCompleteWithTheWitnessAfter(2 * T)).isTrue();
    }

    private boolean isCompleteWithTheWitnessAfter(long nanos) {
        for (long passed = 0; passed < nanos; passed += T / 20) {
            harness.passTime(T / 20).pollAndPersist();
            List<Message.Slots> slots = List.of(new Message.Slots(5, harness.log.lastIndex()));
            harness.receive(N5, new Message.Accepted(harness.ballot(), 4, slots));
        }
        return harness.pollAndPersist().progress().membership().change().isEmpty();
    }
}

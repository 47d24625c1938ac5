// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.N5;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.THREE;
import static io.consenso.paxos.EngineHarness.accepted;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.sent;
import static io.consenso.paxos.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the end of a change that adds n4 with data and the witness n5. The old voters decide up to slot 4. */
class ChangeWithWitnessTest {
    private static final long OLD = ballot(1, 2);
    private static final Membership WITH_LEADER =
            THREE.withVoter(N4, "").withWitness(N5, "").without(N2).without(N3);

    private final EngineHarness harness = new EngineHarness();
    private long toldWitness;
    private boolean isComplete;

    private void lead(Membership wanted) {
        Membership begun = MembershipChange.begin(THREE, wanted, 1);
        harness.options = harness.options.toBuilder().slotsMax(2).build();
        harness.knowing(OLD, 1, step(OLD, THREE, begun)).start().prepare();
        harness.promised(N2, 1, step(OLD, begun, MembershipChange.decide(begun, 2)));
        harness.pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), 2)).pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), 3, 4)).pollAndPersist();
        harness.promised(N4, 0).promised(N5, 0).pollAndPersist();
    }

    /** Lets these voters vote for all proposals. Each of them reports that it knows the log up to the given slot. */
    private void run(long nanos, Map<PeerId, Long> known) {
        for (long passed = 0; passed < nanos && !isComplete; passed += T / 20) {
            Ready<Message> ready = harness.passTime(T / 20).pollAndPersist();
            isComplete = ready.progress().membership().change().isEmpty();
            sent(ready, N5, Message.FromLeader.class)
                    .forEach(message -> toldWitness = Math.max(toldWitness, message.watermark()));
            List<Message.Slots> slots = List.of(new Message.Slots(5, harness.log.lastIndex()));
            known.forEach((voter, slot) -> harness.receive(voter, new Message.Accepted(harness.ballot(), slot, slots)));
        }
    }

    @Test
    void aWitnessThatKnowsTheOldSlotsDoesNotCompleteTheChange() {
        lead(WITH_LEADER.without(N1));
        run(3 * T, Map.of(N4, 3L, N5, 4L));
        assertThat(isComplete).isFalse();
        run(T, Map.of(N4, 4L, N5, 4L));
        assertThat(isComplete).isTrue();
    }

    /** The late votes of n4 could choose the step. */
    @Test
    void theLastStepIsNotProposedWhileNoNewVoterWithDataKnowsTheOldSlots() {
        lead(WITH_LEADER.without(N1));
        for (int i = 0; i < 8; i++) {
            harness.receive(N4, new Message.HeartbeatReply(harness.ballot(), 0, 3, 0));
            run(T / 4, Map.of(N5, 4L));
        }
        run(T, Map.of(N4, 3L, N5, 4L));
        assertThat(isComplete).isFalse();
    }

    /** Otherwise n4 could not take over with the witness when the old voters are switched off and the leader fails. */
    @Test
    void theChangeWaitsForAVoterWithDataThatVotes() {
        lead(WITH_LEADER);
        run(3 * T, Map.of(N4, 3L, N5, 4L));
        assertThat(isComplete).isFalse();
        run(T, Map.of(N4, 4L, N5, 4L));
        assertThat(isComplete).isTrue();
    }

    /** A failed voter can only be replaced after the change. */
    @Test
    void theChangeDoesNotWaitForAVoterWithDataThatHasFailed() {
        lead(WITH_LEADER);
        run(3 * T, Map.of(N5, 4L));
        assertThat(isComplete).isTrue();
    }

    /** Otherwise n4 would have to learn these slots before it leads, and only the leader may know them. */
    @Test
    void aLeaderThatLeavesTellsTheWitnessOnlyWhatANewVoterWithDataKnows() {
        lead(WITH_LEADER.without(N1));
        run(T / 2, Map.of(N5, 0L));
        assertThat(toldWitness).isZero();
    }
}

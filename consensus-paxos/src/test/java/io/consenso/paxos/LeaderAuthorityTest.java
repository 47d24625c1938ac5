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
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnReply;
import static io.consenso.paxos.EngineHarness.noop;
import static io.consenso.paxos.EngineHarness.sent;
import static io.consenso.paxos.EngineHarness.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.Progress.ReadGrant;
import io.consenso.engine.Ready;
import io.consenso.paxos.internal.wire.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests a leader that only n1 and n2 have elected. It then learns that n1, n4 and n5 decide from slot 5 on. Its
 * predecessor may have chosen further values with them.
 */
class LeaderAuthorityTest {
    private static final long OLD = ballot(1, 3);

    private final Membership begun = MembershipChange.begin(
            THREE, THREE.without(N2).without(N3).withVoter(N4, "").withVoter(N5, ""), 1);
    private final Membership decided = MembershipChange.decide(begun, 2);
    private final EngineHarness harness = new EngineHarness();
    private final List<ReadGrant> grants = new ArrayList<>();
    private final List<Message> toN4 = new ArrayList<>();

    private void elect(boolean hasLeases) {
        PaxosOptions.Builder options = harness.options.toBuilder().slotsMax(2);
        harness.options = (hasLeases ? options.leaseReads(0) : options).build();
        harness.knowing(OLD, 1, step(OLD, THREE, begun)).start().prepare();
        harness.promised(N2, 1, step(OLD, begun, decided)).pollAndPersist();
    }

    private void completeTheSlotsOfTheOldVoters(boolean hasLeases) {
        elect(hasLeases);
        harness.receive(N2, accepted(harness.ballot(), 2)).pollAndPersist();
        harness.receive(N2, accepted(harness.ballot(), 3, 4));
        assertThat(harness.chosen()).isEqualTo(4);
    }

    /** Runs for two heartbeat intervals, in which n4 answers heartbeats and nothing else. */
    private void run() {
        for (int i = 0; i < 4; i++) {
            Ready<Message> ready = harness.passTime(T / 20).pollAndPersist();
            grants.addAll(ready.progress().reads());
            toN4.addAll(sent(ready, N4, Message.class));
            for (Message.Heartbeat heartbeat : sent(ready, N4, Message.Heartbeat.class)) {
                harness.receive(N4, new Message.HeartbeatReply(harness.ballot(), heartbeat.round(), 0, 0));
            }
        }
    }

    @Test
    void aReadWaitsForThePromisesOfTheNewVotersAndForTheirVotes() {
        assertThatAReadWaitsForTheNewVoters(false);
    }

    @Test
    void aLeaseGrantsNoReadWithoutThePromisesOfTheNewVoters() {
        assertThatAReadWaitsForTheNewVoters(true);
    }

    private void assertThatAReadWaitsForTheNewVoters(boolean hasLeases) {
        completeTheSlotsOfTheOldVoters(hasLeases);
        run();
        harness.engine().readByLease(1);
        run();
        assertThat(grants).isEmpty();

        harness.promised(N4, 4, entry(5, OLD, "acknowledged"));
        run();
        assertThat(grants).isEmpty();

        harness.receive(N4, accepted(harness.ballot(), 5));
        run();
        assertThat(grants).containsExactly(new ReadGrant(1, 5));
    }

    @Test
    void aReadWaitsForTheSlotsThatTheNewVotersKnowToBeChosen() {
        completeTheSlotsOfTheOldVoters(false);
        harness.promised(N4, 5).engine().read(1);
        run();
        assertThat(grants).isEmpty();

        harness.receive(N4, learnReply(5, entry(5, OLD, "acknowledged")));
        run();
        assertThat(grants).containsExactly(new ReadGrant(1, 5));
    }

    /** The voters ignore the lease of the predecessor when they elect the successor. */
    @Test
    void aLeaderHandsOverOnlyWhenItKnowsWhatTheNewVotersHaveChosen() {
        completeTheSlotsOfTheOldVoters(true);
        run();
        harness.engine().transferLeadership(N4);
        run();
        harness.promised(N4, 5);
        run();
        assertThat(toN4).noneMatch(Message.TakeOver.class::isInstance);

        harness.receive(N4, learnReply(5, entry(5, OLD, "acknowledged")));
        run();
        assertThat(toN4).anyMatch(Message.TakeOver.class::isInstance);
    }

    @Test
    void aLeaderThatLearnsOfACompleteChangeRequestsThePromisesOfItsVoters() {
        elect(false);
        Membership complete = MembershipChange.complete(decided, 5);
        harness.receive(
                N4, learnReply(5, step(OLD, begun, decided), noop(3, OLD), noop(4, OLD), step(OLD, decided, complete)));
        run();
        assertThat(harness.poll().progress().membership()).isEqualTo(complete);
        assertThat(toN4).anyMatch(Message.Prepare.class::isInstance);
    }

    /** When n4 answers, only the old voters decide. They may have elected another leader without it. */
    @Test
    void anAnswerOfANewVoterCountsOnlyIfItDecidesWhenTheReadStarts() {
        elect(false);
        harness.receive(N2, accepted(harness.ballot(), 2)).pollAndPersist();
        harness.promised(N4, 0).engine().read(1);
        Message.Heartbeat early =
                sent(harness.pollAndPersist(), N4, Message.Heartbeat.class).getFirst();
        harness.receive(N2, accepted(harness.ballot(), 3, 4));
        Message.Heartbeat late =
                sent(harness.pollAndPersist(), N4, Message.Heartbeat.class).getFirst();
        harness.receive(N4, new Message.HeartbeatReply(harness.ballot(), early.round(), 0, 0));
        assertThat(harness.poll().progress().reads()).isEmpty();
        harness.receive(N4, new Message.HeartbeatReply(harness.ballot(), late.round(), 0, 0));
        assertThat(harness.poll().progress().reads()).containsExactly(new ReadGrant(1, 4));
    }

    /** The replica has joined with a new storage, and has not learned yet that the founder with its name is removed. */
    @Test
    void aQuorumReadDoesNotCountAReplicaThatOnlyHasTheNameOfAVoter() {
        harness.options = harness.options.toBuilder().quorumReads(true).build();
        harness.isSelf = member -> !member.equals(THREE.member(N1));
        harness.start().engine().read(1);
        long probe =
                sent(harness.poll(), N2, Message.ReadProbe.class).getFirst().probe();
        for (PeerId voter : List.of(N2, N3)) {
            assertThat(harness.poll().progress().reads()).isEmpty();
            harness.receive(voter, new Message.ReadProbeReply(probe, 0, 0));
        }
        assertThat(harness.poll().progress().reads()).hasSize(1);
    }
}

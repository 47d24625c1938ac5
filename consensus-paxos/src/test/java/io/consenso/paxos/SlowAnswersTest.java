// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.T;
import static io.consenso.paxos.EngineHarness.accept;
import static io.consenso.paxos.EngineHarness.ballot;
import static io.consenso.paxos.EngineHarness.entry;
import static io.consenso.paxos.EngineHarness.learnRequest;
import static io.consenso.paxos.EngineHarness.proposed;
import static io.consenso.paxos.EngineHarness.sent;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Role;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.spi.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests messages that are slow but not lost: entries are sent once, and elections back off and count late answers. */
class SlowAnswersTest {

    private static final long OLD = ballot(1, 3);
    private static final Entry LONG = entry(1, OLD, "x".repeat(2_000));

    @Test
    void aProposalIsRepeatedOnlyAfterALaterProbeIsAnswered() {
        EngineHarness harness = new EngineHarness().lead();
        harness.propose("a").pollAndPersist();
        for (int loss = 0; loss < 2; loss++) {
            for (int i = 0; i < 30; i++) {
                harness.passTime(T / 10).receive(N2, new Message.HeartbeatReply(harness.ballot(), 0, 0, 0));
                assertThat(proposed(harness.pollAndPersist(), N2)).isEmpty();
            }
            harness.passTime(T / 10).pollAndAnswerProbes(N2);
            assertThat(proposed(harness.passTime(T / 10).pollAndPersist(), N2)).hasSize(1);
        }
    }

    @Test
    void aLongPromiseIsRepeatedOnlyIfItIsLost() {
        assertRepeatedOnlyIfLost(
                new EngineHarness().having(OLD, LONG).start(),
                new Message.Prepare(ballot(2, 2), 1),
                Message.Promise.class);
    }

    @Test
    void chosenValuesAreRepeatedOnlyIfTheyAreLost() {
        assertRepeatedOnlyIfLost(
                new EngineHarness().knowing(OLD, 1, LONG).start(), learnRequest(1, 1), Message.LearnReply.class);
    }

    private static void assertRepeatedOnlyIfLost(
            EngineHarness harness, Message request, Class<? extends Message> answer) {
        for (int loss = 0; loss < 3; loss++) {
            assertThat(sent(harness.receive(N2, request).pollAndPersist(), N2, answer))
                    .hasSize(1);
            for (int i = 0; i < 20; i++) {
                harness.passTime(T / 4).receive(N2, request);
                assertThat(sent(harness.pollAndPersist(), N2, answer)).isEmpty();
            }
            harness.receive(N2, request).pollAndAnswerProbes(N2);
        }
    }

    @Test
    void repliesToProbesDoNotPileUpWhileTheDiskHangs() {
        EngineHarness harness = new EngineHarness().start();
        long batch = harness.receive(N3, accept(OLD, 0, LONG)).poll().batch();
        for (int i = 1; i < 1_000; i++) {
            harness.receive(N3, new Message.ReadProbe(-i));
        }
        assertThat(sent(harness.poll(), N3, Message.ReadProbeReply.class)).hasSizeLessThan(100);
        harness.engine().persisted(batch);
        harness.receive(N3, new Message.ReadProbe(-1_000));
        assertThat(sent(harness.poll(), N3, Message.ReadProbeReply.class)).hasSize(1);
    }

    @Test
    void anAnswerToAnEarlierPollCounts() {
        EngineHarness harness = new EngineHarness().start();
        Message.Poll first = nextPoll(harness);
        nextPoll(harness);
        harness.receive(N2, new Message.PollReply(0, first.attempt(), true, 0));
        assertThat(sent(harness.poll(), N2, Message.Prepare.class)).hasSize(1);
    }

    @Test
    void aPromiseCountsAfterTheTimeoutOfItsBallot() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        nextPoll(harness);
        assertThat(harness.promised(N2, 0).poll().progress().role()).isEqualTo(Role.LEADER);
    }

    @Test
    void aLatePromiseDoesNotCountAfterAHigherBallot() {
        EngineHarness harness = new EngineHarness().start();
        harness.prepare();
        long own = harness.ballot();
        nextPoll(harness);
        harness.receive(N3, EngineHarness.learnReply(1, entry(1, ballot(9, 3), "a")));
        harness.receive(N2, new Message.Promise(own, 0, 1, Long.MAX_VALUE, List.of(), List.of()));
        assertThat(harness.poll().progress().role()).isNotEqualTo(Role.LEADER);
    }

    @Test
    void pollsBackOffWhileAnswersAreLateUntilThereIsALeader() {
        EngineHarness harness = new EngineHarness().start();
        Message.Poll first = nextPoll(harness);
        for (int i = 0; i < 5; i++) {
            harness.receive(N2, new Message.PollReply(0, first.attempt(), false, 0));
            nextPoll(harness);
        }
        assertThat(harness.poll().wakeAtNanos() - harness.now).isBetween(T, 2 * T);
        harness.receive(N3, new Message.Heartbeat(OLD, 0, 0));
        nextPoll(harness);
        assertThat(harness.poll().wakeAtNanos() - harness.now).isLessThanOrEqualTo(T / 4);
    }

    @Test
    void aVeryLateAnswerStartsNoBallot() {
        EngineHarness harness = new EngineHarness().start();
        Message.Poll first = nextPoll(harness);
        for (int i = 0; i < 3; i++) {
            nextPoll(harness);
        }
        harness.receive(N2, new Message.PollReply(0, first.attempt(), true, 0));
        assertThat(sent(harness.poll(), N2, Message.Prepare.class)).isEmpty();
    }

    private static Message.Poll nextPoll(EngineHarness harness) {
        for (int i = 0; i < 300; i++) {
            List<Message.Poll> polls = sent(harness.passTime(T / 100).pollAndPersist(), N2, Message.Poll.class);
            if (!polls.isEmpty()) {
                return polls.getFirst();
            }
        }
        throw new AssertionError("no poll within three election timeouts");
    }
}

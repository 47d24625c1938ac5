// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.spi.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests messages that are slow but not lost: entries are sent once, and elections back off and count late answers. */
class SlowAnswersTest {

    @Test
    void aProbeIsRepeatedOnlyAfterALaterAppendIsAnswered() {
        EngineHarness harness = new EngineHarness().leadCommitted();
        for (int i = 0; i < 30; i++) {
            harness.passTime(T / 10).receive(N3, new Message.HeartbeatReply(harness.term(), 0));
            assertThat(entriesForN3(harness)).isEmpty();
        }
        Message lacksProbe = new Message.AppendAccepted(harness.term(), 0);
        assertThat(entriesForN3(harness.receive(N3, lacksProbe))).hasSize(1);
        assertThat(entriesForN3(harness.receive(N3, lacksProbe))).isEmpty();
    }

    private static List<Entry> entriesForN3(EngineHarness harness) {
        return harness.poll().sendNow().stream()
                .filter(send -> send.to().equals(N3) && send.message() instanceof Message.Append)
                .flatMap(send -> ((Message.Append) send.message()).entries().stream())
                .toList();
    }

    @Test
    void aVoteCountsAfterTheTimeoutOfItsElection() {
        EngineHarness harness = afterElectionTimeout(new EngineHarness());
        harness.receive(N2, new Message.VoteReply(1, true));
        assertThat(harness.poll().progress().role()).isEqualTo(Role.LEADER);
        assertThat(harness.term()).isEqualTo(1);
    }

    @Test
    void lateVotesAddUpNeitherWithPreVotesNorWithVotesOfALostStorage() {
        EngineHarness harness =
                afterElectionTimeout(new EngineHarness(Membership.of(List.of(N1, N2, N3, PeerId.of("n4")))));
        harness.receive(N2, new Message.VoteReply(1, true)).receive(N3, new Message.PreVoteReply(1, true));
        harness.engine().forgotten(N2);
        harness.receive(N3, new Message.VoteReply(1, true));
        assertThat(harness.poll().progress().role()).isEqualTo(Role.CANDIDATE);
        assertThat(harness.term()).isEqualTo(1);
    }

    private static EngineHarness afterElectionTimeout(EngineHarness harness) {
        harness.start().passTime(2 * T);
        harness.receive(N2, new Message.PreVoteReply(0, true)).receive(N3, new Message.PreVoteReply(0, true));
        harness.pollAndPersist();
        return harness.passTime(2 * T);
    }

    @Test
    void preVotesBackOffWhileAnswersAreLateButNotInSilence() {
        EngineHarness harness = new EngineHarness().start().passTime(2 * T);
        Message refusal = new Message.PreVoteReply(0, false);
        for (int i = 0; i < 5; i++) {
            harness.receive(N2, refusal).receive(N2, refusal).passTime(pause(harness));
        }
        assertThat(pause(harness)).isBetween(T, 2 * T);
        for (int i = 0; i < 30; i++) {
            harness.passTime(pause(harness));
        }
        assertThat(pause(harness)).isLessThanOrEqualTo(T / 4);
    }

    @Test
    void preVotesBackOffWhileTimersAreLate() {
        EngineHarness harness = new EngineHarness().start().passTime(2 * T);
        for (int i = 0; i < 5; i++) {
            harness.passTime(pause(harness) + T / 4);
        }
        assertThat(pause(harness)).isBetween(T, 2 * T);
    }

    @Test
    void preVotesBackOffWhileAnswersOfEarlierTermsArrive() {
        EngineHarness harness = new EngineHarness().having(2).start().passTime(2 * T);
        for (int i = 0; i < 5; i++) {
            harness.receive(N2, new Message.PreVoteReply(1, true)).passTime(pause(harness));
        }
        assertThat(pause(harness)).isBetween(T, 2 * T);
    }

    private static long pause(EngineHarness harness) {
        return harness.poll().wakeAtNanos() - harness.now;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.ReportedGroup.promise;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Makes each decision without a quorum and checks that the violation is reported. */
class PaxosQuorumsTest {
    private static final long B1 = Ballot.of(1, 1, 0);

    private final PaxosQuorums quorums = new PaxosQuorums();
    private final ReportedGroup group = ReportedGroup.to(quorums);

    private void assertFound(String invariant, ThrowingCallable lie) {
        assertThatThrownBy(lie).isInstanceOf(AssertionError.class).hasMessageStartingWith(invariant + ": ");
        assertThat(quorums.violations().first()).isPresent();
    }

    private static Message.Heartbeat heartbeat(long round) {
        return new Message.Heartbeat(B1, 0, round);
    }

    private static Message.HeartbeatReply reply(long ballot, long round) {
        return new Message.HeartbeatReply(ballot, round, 0, 0);
    }

    @Test
    void aCorrectGroupHasNoViolations() {
        group.elects(N1, B1, N2);
        quorums.readAsked(N1, 7);
        quorums.received(N1, N3, new Message.ReadIndexRequest(1));
        group.turn(N1).sendsNow(N2, heartbeat(1)).done();
        group.turn(N2).sendsNow(N1, reply(B1, 1)).done();
        quorums.readAsked(N3, 5);
        group.turn(N1)
                .grants(7, 0)
                .sendsNow(N3, new Message.ReadIndexReply(1, 0))
                .done();
        group.turn(N3).grants(5, 0).done();
        quorums.readAsked(N2, 3);
        group.turn(N2).sendsNow(N3, new Message.ReadProbe(9)).done();
        group.turn(N3).sendsNow(N2, new Message.ReadProbeReply(9, 0, 2)).done();
        group.turn(N2).grants(3, 2).done();
        assertThat(quorums.violations().first()).isEmpty();
    }

    @Test
    void aLeaderWithoutAQuorum() {
        group.prepares(N1, B1, 1, N2, N3);
        assertFound("election", () -> group.turn(N1).leads().poll());
    }

    @Test
    void aLeaderWithHalfAPromise() {
        group.prepares(N1, B1, 1, N2);
        group.turn(N2).promises(B1).sends(N1, promise(B1, 0, 1, 5)).done();
        assertFound("election", () -> group.turn(N1).leads().poll());
    }

    @Test
    void aLeaderWithFewerThanItsQuorumsTake() {
        quorums.quorums(_ -> 3, _ -> 1);
        assertFound("election", () -> group.elects(N1, B1, N2));
    }

    @Test
    void aReadByAnAnswerToAnEarlierHeartbeat() {
        group.elects(N1, B1, N2);
        group.turn(N1).sendsNow(N2, heartbeat(1)).done();
        quorums.readAsked(N1, 7);
        group.turn(N2).sendsNow(N1, reply(B1, 1)).done();
        assertFound("read round", () -> group.turn(N1).grants(7, 0).poll());
    }

    @Test
    void aReadByAVoteForAnEarlierProposal() {
        group.elects(N1, B1, N2);
        group.turn(N1)
                .sendsNow(N2, EngineHarness.accept(B1, 0, EngineHarness.noop(1, B1)))
                .done();
        quorums.readAsked(N1, 7);
        quorums.received(N1, N2, EngineHarness.accepted(B1, 1));
        assertFound("read round", () -> group.turn(N1).grants(7, 0).poll());
    }

    @Test
    void aReadByAnAnswerInAnotherBallot() {
        group.elects(N1, B1, N2);
        quorums.readAsked(N1, 7);
        group.turn(N1).sendsNow(N2, heartbeat(1)).done();
        group.turn(N2).sendsNow(N1, reply(Ballot.of(2, 1, 0), 1)).done();
        assertFound("read round", () -> group.turn(N1).grants(7, 0).poll());
    }

    @Test
    void aFollowersReadWithoutARound() {
        group.elects(N1, B1, N2);
        quorums.received(N1, N3, new Message.ReadIndexRequest(1));
        assertFound(
                "read round",
                () -> group.turn(N1)
                        .sendsNow(N3, new Message.ReadIndexReply(1, 0))
                        .poll());
    }

    @Test
    void aReadWithoutAProbe() {
        quorums.readAsked(N2, 3);
        assertFound("read probe", () -> group.turn(N2).grants(3, 0).poll());
    }

    @Test
    void aReadByAProbeThatIsOlder() {
        group.turn(N2).sendsNow(N3, new Message.ReadProbe(9)).done();
        quorums.readAsked(N2, 3);
        group.turn(N3).sendsNow(N2, new Message.ReadProbeReply(9, 0, 0)).done();
        assertFound("read probe", () -> group.turn(N2).grants(3, 0).poll());
    }

    @Test
    void aReadBelowTheLastSlotOfAVoter() {
        quorums.readAsked(N2, 3);
        group.turn(N2).sendsNow(N3, new Message.ReadProbe(9)).done();
        group.turn(N3).sendsNow(N2, new Message.ReadProbeReply(9, 0, 2)).done();
        assertFound("read probe", () -> group.turn(N2).grants(3, 1).poll());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N1;
import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.T;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.entry;
import static io.consenso.raft.EngineHarness.noop;
import static io.consenso.raft.EngineHarness.to;
import static io.consenso.raft.EngineHarness.writes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.engine.Ready;
import io.consenso.raft.proto.VoteReplyBody;
import io.consenso.spi.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a witness passes entries without commands on to a candidate. */
class MissingEntriesTest {
    private static final Message MISSING = new Message.MissingEntries(2, at(1, 1), List.of(noop(2, 2)));

    private static EngineHarness witnessWith(Entry... entries) {
        EngineHarness witness = new EngineHarness(Membership.of(List.of(N1, N2, N3), List.of(N1))).having(2);
        witness.log.apply(writes(entries));
        return witness.start();
    }

    private static List<Ready.Send<Message>> answer(EngineHarness voter, long lastIndex, long lastTerm) {
        return voter.receive(N2, new Message.RequestPreVote(2, at(lastIndex, lastTerm)))
                .poll()
                .sendNow();
    }

    private static EngineHarness candidateWith(long... entryTerms) {
        EngineHarness candidate =
                new EngineHarness().having(2, entryTerms).start().passTime(2 * T);
        candidate.pollAndPersist();
        return candidate;
    }

    @Test
    void aWitnessSendsTheEntriesAfterTheLogOfTheCandidate() {
        assertThat(answer(witnessWith(noop(1, 1), noop(2, 2)), 1, 1)).containsExactly(to(N2, MISSING));
    }

    @Test
    void aWitnessSendsNoEntriesIfTheCandidateLacksCommandsOrHasOtherEntries() {
        var refusal = to(N2, new Message.PreVoteReply(2, false));
        assertThat(answer(witnessWith(noop(1, 1), noop(2, 2), entry(3, 2).forWitness()), 1, 1))
                .containsExactly(refusal);
        assertThat(answer(witnessWith(noop(1, 1), noop(2, 2), noop(3, 2)), 2, 1))
                .containsExactly(refusal);
    }

    @Test
    void aCandidateAppendsTheEntriesAndAsksAgainWithoutCommittingThem() {
        Ready<Message> ready = candidateWith(1).receive(N3, MISSING).poll();
        assertThat(ready.persist()).isEqualTo(writes(noop(2, 2)));
        Message request = new Message.RequestPreVote(2, at(2, 2));
        assertThat(ready.sendNow()).containsExactly(to(N2, request), to(N3, request));
        assertThat(ready.progress().commitIndex()).isZero();
    }

    @Test
    void aCandidateWhoseLogEndsElsewhereKeepsIt() {
        assertThat(candidateWith(1, 1).receive(N3, MISSING).poll().persist().isEmpty())
                .isTrue();
    }

    @Test
    void lateVotesForTheShorterLogDoNotCount() {
        EngineHarness candidate = candidateWith(1).receive(N2, new Message.PreVoteReply(2, true));
        candidate.pollAndPersist();
        candidate.passTime(2 * T).receive(N3, new Message.MissingEntries(3, at(1, 1), List.of(noop(2, 2))));
        Ready<Message> ready =
                candidate.receive(N2, new Message.VoteReply(3, true)).poll();
        assertThat(ready.persist()).isEqualTo(writes(noop(2, 2)));
        assertThat(ready.progress().role()).isEqualTo(Role.CANDIDATE);
    }

    /** Release 0.8 parses the answer to a pre-vote as a {@link VoteReplyBody}. */
    @Test
    void anOlderBuildReadsARefusal() throws InvalidProtocolBufferException {
        byte[] body = HeaderWriter.header(MISSING).getPreVoteReply().toByteArray();
        assertThat(VoteReplyBody.parseFrom(body).getGranted()).isFalse();
        assertThat(RaftCodec.encodeAny(MISSING).parts())
                .as("no payload follows the header")
                .hasSize(1);
    }
}

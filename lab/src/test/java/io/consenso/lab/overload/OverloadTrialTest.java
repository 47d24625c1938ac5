// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.lab.overload.OpenLoad.Call;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OverloadTrialTest {
    private static final List<Call> CALLS = List.of(
            new Call(0, 0, 0, 0, null),
            new Call(1, 0, 0, 0, null),
            new Call(2, 0, 0, 0, new ConsensusException.OutcomeUnknown("")),
            new Call(3, 0, 0, 0, new ConsensusException.Overloaded("")),
            new Call(4, 0, 0, 0, new ConsensusException.NotLeader("", Optional.empty())));

    @Tag("slow")
    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "RAFT, 121, senders without an answer join an overload",
        "RAFT, 136, a steady load has gaps",
        "PAXOS, 17, the leader applies more slowly than its followers",
        "RAFT, 1154, a narrow link loses appends",
        "RAFT, 1811, several senders are far apart",
        "RAFT, 800391, a quick answer follows slow ones on a slow disk",
        "RAFT, 800743, followers send to a slow disk across regions",
        "RAFT, 2328, distant senders share a slow state machine",
        "PAXOS, 2445, two followers begin together on a narrow link",
        "PAXOS, 5614, a steady load has aged in the queues of its clients",
        "PAXOS, 1850, a new leader learns values behind its own proposals",
        "PAXOS, 115919794, the leader writes a committed entry together with a long one",
        "PAXOS, 810713, many distant senders know a slow disk only from lone commands",
        "RAFT, 810716, many distant senders know a narrow link only from lone commands",
        "RAFT, 198647033, each of many senders gets rare answers from slow disks",
        "PAXOS, 116316802, the windows of all senders shrink together, and each then gets a quick answer",
        "PAXOS, 174295210, answers on a narrow link take more than a tenth of the timeout"
    })
    void theGroupRecovers(Protocol protocol, long seed, String situation) {
        assertThatCode(() -> OverloadTrial.run(protocol.engine(Protocol.ELECTION_TIMEOUT), seed))
                .as(situation)
                .doesNotThrowAnyException();
    }

    @Test
    void onlyAnUnknownOutcomeMayGoEitherWay() {
        OverloadTrial.checkCalls(CALLS, List.of(0, 1));
        OverloadTrial.checkCalls(CALLS, List.of(0, 1, 2));
        assertFinds("acknowledged, but not applied", 0);
        assertFinds("refused, but applied", 0, 1, 3);
        assertFinds("refused, but applied", 0, 1, 4);
    }

    @Test
    void repeatedAndReorderedCommandsAreFound() {
        assertFinds("applied twice", 0, 1, 2, 2);
        assertFinds("applied after a later command", 1, 0);
    }

    @Test
    void onlyAPayloadOnTheSameLinkIsACopy() {
        PeerId from = PeerId.of("a");
        Bytes command = NumberedCommands.command(1, 100);
        PayloadCount count = new PayloadCount();
        count.add(from, PeerId.of("b"), command);
        count.add(from, PeerId.of("c"), command);
        assertThat(count.copies()).isEqualTo(1);
        count.add(
                from,
                PeerId.of("b"),
                Bytes.concat(List.of(Bytes.ofUtf8("head"), NumberedCommands.command(2, 200), command)));
        assertThat(count.copies()).isEqualTo(1.25);
    }

    private static void assertFinds(String problem, Integer... applied) {
        assertThatThrownBy(() -> OverloadTrial.checkCalls(CALLS, List.of(applied)))
                .hasMessageStartingWith(problem);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static io.consenso.raft.EngineHarness.N2;
import static io.consenso.raft.EngineHarness.N3;
import static io.consenso.raft.EngineHarness.at;
import static io.consenso.raft.EngineHarness.entry;
import static io.consenso.raft.EngineHarness.noop;
import static io.consenso.raft.EngineHarness.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a leader replicates to the one that has handed over to it (3.10), and whose disk may hang. */
class PredecessorTest {
    /** Returns a leader that n2 has handed over to. n3 has voted and has acknowledged the no-op; n2 is silent. */
    private static EngineHarness successorOfN2() {
        EngineHarness harness = new EngineHarness().having(1, 1, 1).start();
        harness.receive(N2, new Message.TimeoutNow(1, at(2, 1))).pollAndPersist();
        harness.receive(N3, new Message.VoteReply(2, true)).pollAndPersist();
        harness.receive(N3, new Message.AppendAccepted(2, 3)).poll();
        return harness;
    }

    @Test
    void thePredecessorGetsEntriesAndTheCommitIndexBeforeItAnswers() {
        Entry command = new Entry(4, 2, Entry.Kind.COMMANDS, Bytes.ofUtf8("a"));
        assertThat(successorOfN2().propose("a").poll().sendNow())
                .contains(to(N2, new Message.Append(2, at(3, 2), 3, List.of(command))));
    }

    @Test
    void aSilentPredecessorCannotTakeOver() {
        EngineHarness harness = successorOfN2();
        harness.engine().transferLeadership(N2);
        assertThat(harness.poll().progress().successor()).isEmpty();
    }

    @Test
    void aPredecessorThatStopsIsProbedAtTheStartOfTheTerm() {
        EngineHarness harness = successorOfN2();
        harness.engine().disconnected(N2);
        assertThat(harness.poll().sendNow())
                .containsExactly(to(N2, new Message.Append(2, at(2, 1), 3, List.of(noop(3, 2)))));
    }

    @Test
    void aPredecessorThatRestartsWithAShorterLogGetsTheRest() {
        EngineHarness harness = successorOfN2();
        harness.receive(N2, new Message.AppendRejected(2, 2, at(1, 1)));
        assertThat(harness.poll().sendNow())
                .containsExactly(to(N2, new Message.Append(2, at(1, 1), 3, List.of(entry(2, 1), noop(3, 2)))));
    }

    @Test
    void aPredecessorThatNeedsCompactedEntriesGetsASnapshot() {
        EngineHarness harness = successorOfN2();
        SnapshotMeta meta = new SnapshotMeta(2, 1, EngineHarness.THREE);
        harness.engine().snapshotTaken(meta, 2);
        harness.receive(N2, new Message.AppendRejected(2, 2, at(1, 1)));
        assertThat(harness.poll().sendNow()).containsExactly(to(N2, new Message.SnapshotOffer(2, meta)));
    }
}

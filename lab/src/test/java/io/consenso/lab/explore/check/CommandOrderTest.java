// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.lab.explore.check.Violation.Promise;
import io.consenso.lab.explore.fault.Nodes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CommandOrderTest {
    private static final PeerId PEER = Nodes.peer(1);

    private final List<Promise> broken = new ArrayList<>();
    private final Ledger ledger = new Ledger(violation -> broken.add(violation.promise()));

    @BeforeEach
    void acknowledgeOneCommand() {
        ledger.applied(PEER, 1, 70);
        ledger.applied(Nodes.peer(2), 1, 70);
        ledger.written(PEER, 70, 0, 1);
        ledger.read(PEER, "linearizable", ledger.seen(), 1);
        assertThat(broken).isEmpty();
    }

    @Test
    void anotherCommandAtTheSamePositionIsALoss() {
        ledger.applied(PEER, 1, 71);
        assertThat(broken).containsExactly(Promise.DURABILITY);
    }

    @Test
    void aCommandIsAppliedOnce() {
        ledger.applied(PEER, 2, 70);
        assertThat(broken).containsExactly(Promise.EXACTLY_ONCE);
    }

    @Test
    void aRefusedCommandIsNeverApplied() {
        ledger.refused(71);
        ledger.applied(PEER, 2, 71);
        assertThat(broken).containsExactly(Promise.EXACTLY_ONCE);
    }

    @Test
    void aReadSeesWhatAnEarlierReadHasSeen() {
        ledger.applied(PEER, 2, 71);
        ledger.read(PEER, "linearizable", ledger.seen(), 2);
        ledger.read(PEER, "lease", ledger.seen(), 1);
        assertThat(broken).containsExactly(Promise.LINEARIZABILITY);
    }

    @Test
    void aCommandGetsItsOwnReply() {
        ledger.applied(PEER, 2, 71);
        ledger.written(PEER, 72, 1, 2);
        assertThat(broken).containsExactly(Promise.LINEARIZABILITY);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.coordination.election.BullyElection;
import io.consenso.coordination.election.BullyElectionOptions;
import io.consenso.coordination.election.Election;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.util.List;

/** The bully election. */
public final class Bully implements ElectionKind {
    @Override
    public String title() {
        return "Bully election";
    }

    @Override
    public Election join(ProcessContext context) {
        return BullyElection.join(context.member(), options(context.timing()));
    }

    private static BullyElectionOptions options(Timing timing) {
        return new BullyElectionOptions(timing.delayMax(), timing.processingMax(), timing.heartbeatEvery());
    }

    @Override
    public String describe(Bytes frame) {
        return BullyElection.describe(frame);
    }

    @Override
    public long settledMillis(Timing timing) {
        return options(timing).answerTimeout().multipliedBy(3).toMillis();
    }

    @Override
    public List<Formula> formulas(Journal journal, int size, int live, boolean hasFaults) {
        long counted = journal.countOfLate("Election", "Answer", "Coordinator");
        // There is a formula only for a crash of the leader, not for simultaneous elections, resignations and restarts.
        if (live != size - 1 || counted == 0) {
            return List.of();
        }
        long worst = (long) size * size - size - 1;
        return List.of(Formula.between(counted, "N-1", size - 1, "N^2-N-1", worst));
    }
}

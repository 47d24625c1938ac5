// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.coordination.election.Election;
import io.consenso.coordination.election.RingElection;
import io.consenso.coordination.election.RingElectionOptions;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.List;

/** Leader election in a ring. */
public record Ring(int size) implements ElectionKind {
    @Override
    public String title() {
        return "Election on a ring (Chang and Roberts)";
    }

    @Override
    public Election join(ProcessContext context) {
        return RingElection.join(context.member(), options(context.timing()));
    }

    private RingElectionOptions options(Timing timing) {
        Duration hop = timing.delayMax().plus(timing.processingMax());
        Duration failure = timing.heartbeatEvery().plus(hop);
        return RingElectionOptions.of(timing.heartbeatEvery(), failure, failure.plus(hop.multipliedBy(3L * size)));
    }

    @Override
    public String describe(Bytes frame) {
        return RingElection.describe(frame);
    }

    /** All processes wait first. Then messages pass the ring at most three times. */
    @Override
    public long settledMillis(Timing timing) {
        return options(timing)
                .failureTimeout()
                .plus(timing.delayMax().multipliedBy(size))
                .toMillis();
    }

    @Override
    public List<Formula> formulas(Journal journal, int size, int live, boolean hasFaults) {
        long counted = journal.countOfLate("Election", "Elected");
        if (counted == 0) {
            return List.of();
        }
        String n = hasFaults ? "N processes that live: " : "";
        return List.of(Formula.between(counted, n + "2N", 2L * live, "3N-1", 3L * live - 1));
    }
}

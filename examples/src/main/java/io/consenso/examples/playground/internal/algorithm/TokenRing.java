// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.mutex.Mutex;
import io.consenso.coordination.mutex.TokenRingMutex;
import io.consenso.coordination.mutex.TokenRingOptions;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.List;

/** Mutual exclusion with a token that circulates in a ring. */
public record TokenRing(int size) implements MutexKind {
    private static final long HOLD_MAX_MILLIS = 50;
    private static final long REST_MILLIS = 5;

    @Override
    public String title() {
        return "Mutual exclusion by a token on a ring";
    }

    @Override
    public Mutex join(ProcessContext context) {
        Timing timing = context.timing();
        return TokenRingMutex.join(
                context.member(),
                new TokenRingOptions(
                        Duration.ofMillis(timing.millis(HOLD_MAX_MILLIS)),
                        timing.delayMax(),
                        Duration.ofMillis(timing.millis(REST_MILLIS))));
    }

    @Override
    public String describe(Bytes frame) {
        return TokenRingMutex.describe(frame);
    }

    @Override
    public String token(long token) {
        return MutexKind.epochToken(token);
    }

    /** At first the members find each other and create a token. */
    @Override
    public boolean isBeginningDrawn() {
        return false;
    }

    @Override
    public List<Formula> formulas(Journal journal, List<PeerId> granted, boolean hasFaults) {
        if (hasFaults) {
            return List.of();
        }
        // Each step is acknowledged. At the end, one more step passes the token on.
        long entries = granted.size();
        return List.of(Formula.between(
                journal.countOfLate("Token", "Receipt"),
                "2 x " + entries + " entries",
                2L * entries,
                "2N x " + entries + " entries and 2",
                2L * size * entries + 2));
    }
}

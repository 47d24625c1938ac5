// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.detector.HeartbeatDetector;
import io.consenso.coordination.mutex.Mutex;
import io.consenso.coordination.mutex.RicartAgrawalaMutex;
import io.consenso.coordination.mutex.RicartAgrawalaOptions;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Mutual exclusion with the permission of all others.
 *
 * @param skipsDead whether the permission of a process is not needed when a failure detector suspects it
 */
public record RicartAgrawala(int size, boolean skipsDead) implements MutexKind {
    private static final long HOLD_MAX_MILLIS = 200;

    @Override
    public String title() {
        return "Mutual exclusion by permission of all (Ricart and Agrawala)";
    }

    @Override
    public Mutex join(ProcessContext context) {
        Timing timing = context.timing();
        Duration every = timing.heartbeatEvery().multipliedBy(2);
        // Two heartbeats, a message and a margin.
        Duration silence = every.multipliedBy(3).plus(timing.delayMax());
        return RicartAgrawalaMutex.join(
                context.member(),
                new RicartAgrawalaOptions(
                        Duration.ofMillis(timing.millis(HOLD_MAX_MILLIS)),
                        every,
                        skipsDead ? Optional.of(new HeartbeatDetector(silence)) : Optional.empty()));
    }

    @Override
    public String describe(Bytes frame) {
        return RicartAgrawalaMutex.describe(frame);
    }

    @Override
    public Set<String> chatter() {
        return Set.of("Alive");
    }

    /** At first each process greets each other one. */
    @Override
    public boolean isBeginningDrawn() {
        return false;
    }

    @Override
    public List<Formula> formulas(Journal journal, List<PeerId> granted, boolean hasFaults) {
        if (hasFaults) {
            return List.of();
        }
        int entries = granted.size();
        return List.of(Formula.exactly(
                journal.count("Request", "Reply"),
                "2(N-1) x " + entries + " entries, plus notices to waiting processes",
                2L * (size - 1) * entries));
    }
}

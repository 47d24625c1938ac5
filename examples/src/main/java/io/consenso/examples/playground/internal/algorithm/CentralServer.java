// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.mutex.CentralServerMutex;
import io.consenso.coordination.mutex.CentralServerOptions;
import io.consenso.coordination.mutex.Mutex;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.time.Duration;
import java.util.List;

/** Mutual exclusion with a central server. */
public record CentralServer(PeerId server) implements MutexKind {
    private static final long HOLD_MAX_MILLIS = 100;

    @Override
    public String title() {
        return "Mutual exclusion by a central server, " + server;
    }

    @Override
    public Mutex join(ProcessContext context) {
        Timing timing = context.timing();
        return CentralServerMutex.join(
                context.member(),
                new CentralServerOptions(
                        server,
                        Duration.ofMillis(timing.millis(HOLD_MAX_MILLIS)),
                        timing.delayMax(),
                        timing.heartbeatEvery().multipliedBy(2)));
    }

    @Override
    public String describe(Bytes frame) {
        return CentralServerMutex.describe(frame);
    }

    @Override
    public String token(long token) {
        return MutexKind.epochToken(token);
    }

    @Override
    public List<Formula> formulas(Journal journal, List<PeerId> granted, boolean hasFaults) {
        if (hasFaults) {
            return List.of();
        }
        long remote = granted.stream().filter(peer -> !peer.equals(server)).count();
        long counted = journal.count("Request", "Grant", "Release");
        return List.of(
                Formula.exactly(counted, "3 x " + remote + " entries, plus notices to waiting processes", 3 * remote));
    }
}

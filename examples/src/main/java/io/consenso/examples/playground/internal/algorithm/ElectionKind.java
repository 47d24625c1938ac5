// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.coordination.election.Election;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import io.consenso.examples.playground.internal.run.Timing;
import java.util.List;
import java.util.Set;

/** An algorithm for leader election, adapted to {@link ElectionPlay}. */
public interface ElectionKind {
    /** Returns the title of the picture. */
    String title();

    /** Starts a process. */
    Election join(ProcessContext context);

    /** Returns the description of a message. */
    String describe(Bytes frame);

    /** Returns the names of heartbeat messages. */
    default Set<String> chatter() {
        return Set.of("Heartbeat");
    }

    /** Returns the time after which the first leader is known. */
    long settledMillis(Timing timing);

    /**
     * Returns the expected number of messages of the last election, for this number of processes and running processes.
     */
    List<Formula> formulas(Journal journal, int size, int live, boolean hasFaults);
}

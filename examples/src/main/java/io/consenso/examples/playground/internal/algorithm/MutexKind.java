// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.algorithm;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.mutex.Mutex;
import io.consenso.examples.playground.internal.run.Formula;
import io.consenso.examples.playground.internal.run.Journal;
import io.consenso.examples.playground.internal.run.ProcessContext;
import java.util.List;
import java.util.Set;

/** An algorithm for mutual exclusion, adapted to {@link MutexPlay}. */
public interface MutexKind {
    /** Returns the title of the picture. */
    String title();

    /** Starts a process. */
    Mutex join(ProcessContext context);

    /** Returns the description of a message. */
    String describe(Bytes frame);

    /** Returns the names of heartbeat messages. */
    default Set<String> chatter() {
        return Set.of();
    }

    /** Returns whether the picture shows the time before the first request. */
    default boolean isBeginningDrawn() {
        return true;
    }

    /** Returns a token as text for the user. */
    default String token(long token) {
        return "token " + token;
    }

    /** Returns a token whose upper 32 bits are an epoch as text for the user. */
    static String epochToken(long token) {
        return "token " + (token >> Integer.SIZE) + "." + (token & 0xFFFF_FFFFL);
    }

    /** Returns the expected number of messages for the grants. */
    List<Formula> formulas(Journal journal, List<PeerId> granted, boolean hasFaults);
}

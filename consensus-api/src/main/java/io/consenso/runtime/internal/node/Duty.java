// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.engine.Progress;
import java.time.Duration;

/**
 * Work of the loop besides commands and queries. The loop has one list of duties, from which it derives whether the
 * replica may sleep, whether a run may take the short path, and when its timer fires.
 *
 * <p>Only full runs ask a duty, unless it {@linkplain #isRoutine is routine}. If another thread gives it work, that thread
 * must wake the loop for a full run. The methods run on the loop lane, and change nothing.
 */
public interface Duty {
    long NEVER = Long.MAX_VALUE;

    /** How often the loop runs for a duty that cannot tell when its wait ends. */
    long POLL_NANOS = Duration.ofMillis(20).toNanos();

    /** What a duty needs from the loop. */
    enum State {
        /** Only a new input can give it work. */
        IDLE,

        /** Each run must be a full one, but the replica may sleep. */
        WATCHING,

        /** Each run must be a full one, and the replica must stay awake. */
        BUSY
    }

    /** Returns what this duty needs, given the state of the protocol after the last poll. */
    State state(Progress progress);

    /**
     * Returns when the loop must run for this duty even without an input, or {@link #NEVER}. That run may skip a duty that
     * is {@link State#IDLE}.
     */
    default long wakeAt(long nowNanos) {
        return NEVER;
    }

    /** Returns whether it also works on the short path. Every run then asks it, and no state of it demands a full run. */
    default boolean isRoutine() {
        return false;
    }

    /** Returns the result of {@link #wakeAt} for a duty that polls while the condition holds. */
    static long pollWhile(boolean condition, long nowNanos) {
        return condition ? nowNanos + POLL_NANOS : NEVER;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.check;

import java.util.Locale;

/** A broken promise. Two violations of the same promise count as the same failure when a case is reduced. */
public record Violation(Promise promise, String details) {
    public enum Promise {
        /** All replicas apply the same commands in the same order, so none that was acknowledged is lost. */
        DURABILITY,
        LINEARIZABILITY,
        /** All replicas count the same storage for one name and membership. */
        ONE_STORAGE,
        EXACTLY_ONCE,
        /** A client never continues with a restored backup as if nothing had happened. */
        ONE_HISTORY,
        /** A timer fires, but not before its time. */
        TIMERS,
        /** A subscriber gets every event once and in order. */
        FEED,
        NO_HALT,
        /** The number of frames per second is bounded. */
        TRAFFIC,
        /** The group serves while faults leave a connected majority. */
        AVAILABILITY,
        /** The group serves, and completes the script, after the faults have ended. */
        RECOVERY
    }

    @Override
    public String toString() {
        return promise.name().toLowerCase(Locale.ROOT).replace('_', ' ') + ": " + details;
    }
}

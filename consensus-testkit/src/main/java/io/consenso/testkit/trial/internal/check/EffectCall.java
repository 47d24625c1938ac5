// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.check;

import io.consenso.Bytes;
import io.consenso.Effects;

/** A call of {@link Effects} by a state machine, with its result. */
sealed interface EffectCall {
    /** Returns whether the call has changed the timers or the feed. */
    default boolean isChange() {
        return this instanceof Cancel cancel ? cancel.wasSet() : !(this instanceof Refused);
    }

    /** An event was emitted. */
    record Emit(Bytes event) implements EffectCall {}

    /**
     * A timer was set. Its command has this negative tag in place of the number of an operation.
     *
     * @param millis its time, or the length of a lease
     */
    record Schedule(String name, long millis, boolean isLease, Bytes command, long tag) implements EffectCall {}

    /** A timer was cancelled. */
    record Cancel(String name, boolean wasSet) implements EffectCall {}

    /** The call threw. */
    record Refused(RuntimeException thrown) implements EffectCall {
        @Override
        public boolean equals(Object other) {
            return other instanceof Refused;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }
}

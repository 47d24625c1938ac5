// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Collects violated invariants. A violation is thrown at once, which halts the replica. The runtime takes it for a
 * fault of that replica, so the first violation is also kept here, and {@link #verify()} throws it in the test.
 */
public final class Violations {
    private @Nullable AssertionError first;

    /** Creates an empty collection. */
    public Violations() {}

    /** Throws an {@link AssertionError} with the name of the invariant and what was observed, unless it holds. */
    public void check(boolean holds, String invariant, Supplier<String> seen) {
        if (!holds) {
            throw record(invariant, seen.get());
        }
    }

    /** Keeps a violation and returns it for the caller to throw. Unlike {@link #check}, it costs nothing until then. */
    AssertionError record(String invariant, String seen) {
        AssertionError violation = new AssertionError(invariant + ": " + seen);
        if (first == null) {
            first = violation;
        }
        return violation;
    }

    /** Returns the first violation. */
    public Optional<AssertionError> first() {
        return Optional.ofNullable(first);
    }

    /** Throws the first violation, if there is one. */
    public void verify() {
        if (first != null) {
            throw first;
        }
    }
}

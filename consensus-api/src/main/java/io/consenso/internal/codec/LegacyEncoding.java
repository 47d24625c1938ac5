// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.codec;

import io.consenso.spi.Surroundings;

/**
 * Makes the codecs for JSON behave as in version 4 of the library: they omit every empty field, and decode a singleton as
 * a new instance. That changes some values, but a replica must compute the same outcomes as older members and as its own
 * log. The mode belongs to a thread, because groups share codecs and applications call them directly.
 */
public final class LegacyEncoding {
    private static final ThreadLocal<Boolean> IS_ACTIVE = new ThreadLocal<>();
    private static final ThreadLocal<Boolean> IS_LOOKUP = new ThreadLocal<>();

    private static volatile boolean hasDiffered;

    private LegacyEncoding() {}

    public static boolean isActive() {
        return Boolean.TRUE.equals(IS_ACTIVE.get());
    }

    /** Runs the code, with the legacy encoding if the condition holds. */
    public static <T, E extends Exception> T callIf(boolean condition, Surroundings.Call<T, E> code) throws E {
        if (!condition || isActive()) {
            return code.call();
        }
        IS_ACTIVE.set(true);
        try {
            return code.call();
        } finally {
            IS_ACTIVE.set(false);
        }
    }

    /** Like {@link #callIf}, for code without a result. */
    public static <E extends Exception> void runIf(boolean condition, Surroundings.Action<E> code) throws E {
        var unused = callIf(condition, () -> {
            code.run();
            return true;
        });
    }

    /** Runs code that only looks for what the legacy encoding has stored, and so loses no value. */
    public static <T> T lookUp(Surroundings.Call<T, RuntimeException> code) {
        IS_LOOKUP.set(true);
        try {
            return callIf(true, code);
        } finally {
            IS_LOOKUP.set(false);
        }
    }

    public static boolean isLookup() {
        return Boolean.TRUE.equals(IS_LOOKUP.get());
    }

    /** A codec calls this before it returns other bytes than those of the legacy encoding. */
    public static void markDifference() {
        hasDiffered = true;
    }

    /** Returns false if every value so far has had the same bytes in both encodings. */
    public static boolean hasDiffered() {
        return hasDiffered;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells a client how long a request has waited in a router, so that the request keeps its deadline. */
public final class WaitedTime {
    private static final ThreadLocal<@Nullable Long> NANOS = new ThreadLocal<>();

    private WaitedTime() {}

    /** Deducts this time from the timeouts of the requests that the call makes on this thread. */
    public static <T> T deduct(long nanos, Supplier<T> call) {
        Long outer = NANOS.get();
        NANOS.set(nanos);
        try {
            return call.get();
        } finally {
            NANOS.set(outer);
        }
    }

    /** Returns what is left of a timeout for a request of this thread. */
    public static long remainingOf(long timeoutNanos) {
        Long waited = NANOS.get();
        return waited == null ? timeoutNanos : Math.max(0, timeoutNanos - waited);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import java.util.function.Supplier;

/** Tells a client how long a request has waited in a router, so that the request keeps its deadline. */
public final class WaitedTime {
    /** The router makes its requests through the public methods of the client, which have no argument for this. */
    private static final ScopedValue<Long> NANOS = ScopedValue.newInstance();

    private WaitedTime() {}

    /** Deducts this time from the timeouts of the requests that the call makes on this thread. */
    public static <T> T deduct(long nanos, Supplier<T> call) {
        return ScopedValue.where(NANOS, nanos).call(call::get);
    }

    /** Returns what is left of a timeout for a request of this thread. */
    public static long remainingOf(long timeoutNanos) {
        return NANOS.isBound() ? Math.max(0, timeoutNanos - NANOS.get()) : timeoutNanos;
    }
}

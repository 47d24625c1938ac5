// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.erasure;

import io.consenso.spi.Host;

/** Measures for how long some work has made no progress. Not thread-safe. */
final class Stall {
    private final Host host;
    private final long nanosMax;
    private boolean hasBegun;
    private long progress;
    private long sinceNanos;

    Stall(Host host, long nanosMax) {
        this.host = host;
        this.nanosMax = nanosMax;
    }

    /** Returns whether all calls for the maximum time have passed this same number. */
    boolean isTooLong(long reached) {
        if (!hasBegun || reached != progress) {
            hasBegun = true;
            progress = reached;
            sinceNanos = host.nanoTime();
        }
        return host.nanoTime() - sinceNanos >= nanosMax;
    }

    /** Begins to measure other work. */
    void reset() {
        hasBegun = false;
    }
}

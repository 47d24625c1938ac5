// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import java.time.Duration;

/**
 * The share of the recent time that was spent waiting, as an exponential moving average. It is above 1 if several threads
 * wait at once. Thread-safe.
 */
final class TimeShare {
    private final double memoryNanos;

    // Guarded by this.
    private double share;
    private long atNanos;

    /** @param memory the time after which a wait counts only about a third */
    TimeShare(Duration memory, long nowNanos) {
        memoryNanos = (double) memory.toNanos();
        atNanos = nowNanos;
    }

    /** Counts a wait that has just ended. */
    synchronized void add(long waitNanos, long nowNanos) {
        share = at(nowNanos) + waitNanos / memoryNanos;
        atNanos = nowNanos;
    }

    synchronized double at(long nowNanos) {
        return share * Math.exp(-Math.max(0, nowNanos - atNanos) / memoryNanos);
    }
}

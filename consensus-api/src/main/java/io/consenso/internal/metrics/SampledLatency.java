// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.metrics;

/** Sums up the durations of some requests, and keeps the recent maximum of all. Thread-safe. */
public final class SampledLatency {
    private static final int SAMPLE_EVERY = 16;
    private static final long MINUTE_NANOS = 60_000_000_000L;

    private long count;
    private long totalNanos;

    // The maximum of the minute that ends at this time, and that of the minute before.
    private volatile long endNanos = Long.MIN_VALUE;
    private volatile long maxNanos;
    private long previousMaxNanos;

    /** Returns whether the request with this number is measured. The first one, 1, is. */
    public static boolean isSampled(long number) {
        return number % SAMPLE_EVERY == 1;
    }

    public synchronized void record(long nanos) {
        count++;
        totalNanos += nanos;
    }

    /** Takes the lock only for a new maximum or a new minute. */
    public void raiseMax(long nanos, long nowNanos) {
        if (nowNanos >= endNanos || nanos > maxNanos) {
            synchronized (this) {
                advance(nowNanos);
                maxNanos = Math.max(maxNanos, nanos);
            }
        }
    }

    /** Returns the longest duration of the last one to two minutes. */
    public synchronized double maxSeconds(long nowNanos) {
        advance(nowNanos);
        return Math.max(maxNanos, previousMaxNanos) / 1e9;
    }

    private void advance(long nowNanos) {
        if (nowNanos >= endNanos) {
            boolean isNext = nowNanos < endNanos + MINUTE_NANOS;
            previousMaxNanos = isNext ? maxNanos : 0;
            maxNanos = 0;
            endNanos = (isNext ? endNanos : nowNanos) + MINUTE_NANOS;
        }
    }

    public synchronized long count() {
        return count;
    }

    public synchronized long totalNanos() {
        return totalNanos;
    }
}

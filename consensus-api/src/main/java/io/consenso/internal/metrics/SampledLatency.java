// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.metrics;

/** Sums up the durations of some requests, so that the others need not read the clock. Thread-safe. */
public final class SampledLatency {
    private static final int SAMPLE_EVERY = 16;

    private long count;
    private long totalNanos;

    /** Returns whether the request with this number is measured. The first one, 1, is. */
    public static boolean isSampled(long number) {
        return number % SAMPLE_EVERY == 1;
    }

    public synchronized void record(long nanos) {
        count++;
        totalNanos += nanos;
    }

    public synchronized long count() {
        return count;
    }

    public synchronized long totalNanos() {
        return totalNanos;
    }
}

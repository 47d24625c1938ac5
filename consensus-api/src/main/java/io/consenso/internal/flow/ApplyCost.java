// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

/** Estimates how long the state machine needs for one command of a sender. The apply lane writes, any thread reads. */
public final class ApplyCost {
    /** A block that takes longer is recorded in parts, so that its sender learns early that its commands are expensive. */
    public static final long PERIOD_NANOS = 200_000_000;

    private long periodEndNanos = Long.MIN_VALUE;
    private double commands;
    private double totalNanos;
    private volatile long nanos;

    /** Adds commands that were applied together. Halves the weight of the earlier ones once per period. */
    public void record(int count, long tookNanos, long nowNanos) {
        if (nowNanos >= periodEndNanos) {
            periodEndNanos = nowNanos + PERIOD_NANOS;
            commands /= 2;
            totalNanos /= 2;
        }
        commands += count;
        totalNanos += (double) tookNanos;
        nanos = (long) (totalNanos / commands);
    }

    /** Returns 0 before the first command. */
    public long nanos() {
        return nanos;
    }
}

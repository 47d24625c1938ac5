// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

/** Estimates how long the state machine needs for one command of a sender. The apply lane writes, any thread reads. */
public final class ApplyCost {
    private double commands;
    private double totalNanos;
    private volatile long nanos;

    /** Adds commands that were applied together. Each call halves the weight of the earlier ones. */
    public void record(int count, long tookNanos) {
        commands = commands / 2 + count;
        totalNanos = totalNanos / 2 + (double) tookNanos;
        nanos = (long) (totalNanos / commands);
    }

    /** Returns 0 before the first command. */
    public long nanos() {
        return nanos;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** Allows a minimum number of runs, and then more until the time is up. */
final class TimedSearch {
    private final long runsMin;
    private final LongSupplier clockNanos;
    private final long deadlineNanos;
    private final AtomicLong runs = new AtomicLong();

    TimedSearch(long runsMin, Duration time, LongSupplier clockNanos) {
        this.runsMin = runsMin;
        this.clockNanos = clockNanos;
        deadlineNanos = clockNanos.getAsLong() + time.toNanos();
    }

    /** Counts a run, and returns whether it may start. Called once before each run, on any thread. */
    boolean tryStart() {
        return runs.getAndIncrement() < runsMin || clockNanos.getAsLong() - deadlineNanos < 0;
    }
}

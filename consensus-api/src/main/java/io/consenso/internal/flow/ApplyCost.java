// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Estimates how long the state machine needs for one command of a sender. The apply lane writes, any thread reads. */
public final class ApplyCost {
    /** A block that takes longer is recorded in parts, so that its sender learns early that its commands are expensive. */
    public static final long PERIOD_NANOS = 200_000_000;

    private static final long UNKNOWN = -1;

    private static final long LOAD_PERIOD_NANOS = 1_000_000_000;

    private final @Nullable ApplyCost fallback;
    private long periodEndNanos = Long.MIN_VALUE;
    private double commands;
    private double totalNanos;
    private volatile long nanos = UNKNOWN;
    private final AtomicLong spentNanos = new AtomicLong();

    private long loadSinceNanos = Long.MIN_VALUE / 2;
    private long spentBeforeNanos;
    private volatile boolean isBusy;

    /** Creates an estimate that is that of the fallback, or else 0, until the first command is applied */
    public ApplyCost(@Nullable ApplyCost fallback) {
        this.fallback = fallback;
    }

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
        spentNanos.setRelease(spentNanos.getPlain() + tookNanos);
        if (nowNanos - loadSinceNanos > LOAD_PERIOD_NANOS) {
            isBusy = spentNanos() - spentBeforeNanos > (nowNanos - loadSinceNanos) / 10 * 9;
            loadSinceNanos = nowNanos;
            spentBeforeNanos = spentNanos();
        }
    }

    /** Returns whether the commands have taken nine tenths of the last measured second. */
    public boolean isBusy() {
        return isBusy;
    }

    /** Returns the time of all recorded commands together. */
    public long spentNanos() {
        return spentNanos.get();
    }

    public long nanos() {
        long own = nanos;
        if (own != UNKNOWN) {
            return own;
        }
        return fallback == null ? 0 : fallback.nanos();
    }
}

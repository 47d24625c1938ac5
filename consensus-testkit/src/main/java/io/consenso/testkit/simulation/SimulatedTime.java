// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Internal;
import java.util.random.RandomGenerator;

/**
 * Calculates with durations in nanoseconds.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class SimulatedTime {
    private SimulatedTime() {}

    /** Formats as seconds with nine decimals. */
    public static String format(long nanos) {
        long distance = Math.abs(nanos);
        String fraction = Long.toString(1_000_000_000L + distance % 1_000_000_000L);
        return (nanos < 0 ? "-" : "") + distance / 1_000_000_000L + "." + fraction.substring(1);
    }

    /** Draws a value from {@code min} to {@code max}, both inclusive. */
    public static long uniform(RandomGenerator random, long min, long max) {
        return min >= max ? min : random.nextLong(min, max + 1);
    }

    /** Draws an exponentially distributed value. The strict logarithm is the same on every JVM. */
    public static long exponential(RandomGenerator random, long mean) {
        return mean <= 0 ? 0 : (long) (-mean * StrictMath.log(1.0 - random.nextDouble()));
    }

    /** Returns the sum, or {@link Long#MAX_VALUE} on overflow. */
    public static long plus(long at, long delay) {
        long sum = at + delay;
        return delay > 0 && sum < at ? Long.MAX_VALUE : sum;
    }
}

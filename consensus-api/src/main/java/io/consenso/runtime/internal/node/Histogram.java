// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.Status;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram of durations with four buckets per power of two. One thread records durations, and any thread may read.
 */
public final class Histogram {
    /** Longer durations count as this one, about 71 minutes. Each replica has a histogram, so it must be small. */
    private static final long MICROS_MAX = (1L << 32) - 1;

    private static final int BUCKETS = bucket(MICROS_MAX) + 1;

    private final AtomicLongArray counts = new AtomicLongArray(BUCKETS);
    private final AtomicLong maxMicros = new AtomicLong();
    private final AtomicLong totalMicros = new AtomicLong();

    public void recordNanos(long nanos) {
        long micros = Math.min(MICROS_MAX, Math.max(0, nanos / 1_000));
        counts.lazySet(bucket(micros), counts.get(bucket(micros)) + 1);
        totalMicros.lazySet(totalMicros.get() + micros);
        if (micros > maxMicros.get()) {
            maxMicros.lazySet(micros);
        }
    }

    public Status.Latency latency() {
        long total = 0;
        for (int i = bucket(maxMicros.get()); i >= 0; i--) {
            total += counts.get(i);
        }
        return new Status.Latency(
                total, percentile(total, 0.50), percentile(total, 0.99), maxMicros.get(), totalMicros.get());
    }

    private long percentile(long total, double fraction) {
        long rank = (long) Math.ceil(total * fraction);
        long seen = 0;
        for (int i = 0; i < BUCKETS; i++) {
            seen += counts.get(i);
            if (seen >= rank) {
                return Math.min(upperBound(i), maxMicros.get());
            }
        }
        return 0;
    }

    private static int bucket(long micros) {
        if (micros < 4) {
            return (int) micros;
        }
        int exponent = 63 - Long.numberOfLeadingZeros(micros);
        return (exponent - 1) * 4 + (int) ((micros >>> (exponent - 2)) & 3);
    }

    private static long upperBound(int bucket) {
        if (bucket < 4) {
            return bucket;
        }
        int exponent = bucket / 4 + 1;
        return ((4L + bucket % 4 + 1) << (exponent - 2)) - 1;
    }
}

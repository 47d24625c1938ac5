// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes the pause before the next attempt. The pause doubles from the minimum to the maximum. Up to half of it is
 * subtracted at random, so that attempts which failed together are not repeated together. Not thread-safe.
 */
public final class Backoff {
    private final long minNanos;
    private final long maxNanos;
    private final RandomGenerator random;
    private long nextNanos;

    public Backoff(Duration min, Duration max, RandomGenerator random) {
        this.minNanos = min.toNanos();
        this.maxNanos = max.toNanos();
        this.random = random;
        nextNanos = minNanos;
    }

    public long nextNanos() {
        long nanos = nextNanos;
        nextNanos = Math.min(maxNanos, 2 * nanos);
        return nanos - random.nextLong(nanos / 2 + 1);
    }

    public void reset() {
        nextNanos = minNanos;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;

/** Lets the groups of a node take turns at some work, in the order of their requests. Thread-safe. */
public final class SharedPace {
    private final Host host;

    /** When the last turn ends. Guarded by this. */
    private long freeAtNanos;

    SharedPace(Host host) {
        this.host = host;
        freeAtNanos = host.nanoTime();
    }

    /** Reserves a turn of this length. Returns the time until it begins, in nanoseconds. */
    public synchronized long reserve(long turnNanos) {
        long now = host.nanoTime();
        long delay = Math.max(0, freeAtNanos - now);
        freeAtNanos = now + delay + turnNanos;
        return delay;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;
import java.time.Duration;

/** Limits how long one {@code close()} waits for listeners and callbacks, for all its replicas together. For one thread. */
public final class CloseWait {
    private static final Duration MAX = Duration.ofSeconds(5);

    private final Host host;
    private long leftNanos;

    public CloseWait(Host host) {
        this(host, MAX);
    }

    CloseWait(Host host, Duration max) {
        this.host = host;
        leftNanos = max.toNanos();
    }

    /** Closes the lane, and waits for its tasks as long as time is left. */
    public void close(Host.Lane lane) {
        long start = host.nanoTime();
        lane.close(Math.max(0, leftNanos));
        leftNanos -= host.nanoTime() - start;
    }

    boolean isOver() {
        return leftNanos <= 0;
    }
}

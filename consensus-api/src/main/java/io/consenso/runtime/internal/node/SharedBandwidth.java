// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;

/**
 * Divides a limit of bytes per second between the groups of a node. It grants equal portions in the order of the requests.
 * A group requests one at a time, so all that have something to send get the same share. Thread-safe.
 */
public final class SharedBandwidth {
    private static final int PORTIONS_PER_SECOND = 256;

    private final SharedPace pace;
    private final long bytesPerSecond;
    private final long portionBytes;
    private final long portionNanos;

    SharedBandwidth(Host host, long bytesPerSecond) {
        pace = new SharedPace(host);
        this.bytesPerSecond = bytesPerSecond;
        portionBytes = Math.max(1, bytesPerSecond / PORTIONS_PER_SECOND);
        portionNanos = (long) Math.ceil(1e9 * (double) portionBytes / (double) bytesPerSecond);
    }

    public long bytesPerSecond() {
        return bytesPerSecond;
    }

    public long portionBytes() {
        return portionBytes;
    }

    /** Reserves a portion. Returns the time until it may be used, in nanoseconds. */
    public long reserve() {
        return pace.reserve(portionNanos);
    }
}

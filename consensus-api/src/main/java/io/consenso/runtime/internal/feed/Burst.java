// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.spi.Host;
import java.time.Duration;

/**
 * Notices when so many events are published at once that the retention would drop them before a waiting reader has got
 * them. More is then kept, until no reader has asked for older events for five minutes. Thread-safe.
 */
final class Burst {
    private static final long IDLE_NANOS = Duration.ofMinutes(5).toNanos();
    static final int LATER_FACTOR = 16;
    private static final long LATER_BYTES_MAX = 1 << 30;

    private final Host host;
    private final Host.Lane lane;
    private final Runnable onEnd;

    /** The largest publication, or 0 if there is no burst. Written under the lock. */
    private volatile long largestBytes;

    private volatile long laterBytes;
    private volatile long usedAtNanos;

    Burst(Host host, Host.Lane lane, Runnable onEnd) {
        this.host = host;
        this.lane = lane;
        this.onEnd = onEnd;
    }

    /**
     * Begins or continues a burst, because events of this size wait to be published.
     *
     * @param followingBytes how much may follow while they are read
     */
    void reach(long bytes, long followingBytes) {
        laterBytes = Math.min(LATER_BYTES_MAX, followingBytes);
        boolean begins;
        synchronized (this) {
            usedAtNanos = host.nanoTime();
            begins = largestBytes == 0;
            largestBytes = Math.max(largestBytes, bytes);
        }
        if (begins) {
            lane.after(IDLE_NANOS, this::endIfIdle);
        }
    }

    /** Notes that a reader is behind. */
    void prolong() {
        usedAtNanos = host.nanoTime();
    }

    /** Returns how much is kept besides the retention: the burst, and events that follow while it is read. Or 0. */
    long extraBytes() {
        return extraBytes(Long.MAX_VALUE);
    }

    /** Returns {@link #extraBytes()} with at most so many bytes of the events that follow. */
    long extraBytes(long laterBytesMax) {
        long largest = largestBytes;
        return largest == 0 ? 0 : largest + Math.min(laterBytes, laterBytesMax);
    }

    private void endIfIdle() {
        long leftNanos;
        synchronized (this) {
            leftNanos = usedAtNanos + IDLE_NANOS - host.nanoTime();
            if (leftNanos <= 0) {
                largestBytes = 0;
            }
        }
        if (leftNanos > 0) {
            lane.after(leftNanos, this::endIfIdle);
        } else {
            onEnd.run();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Lets a reader of older events yield to writes. While commands with events keep the apply lane busy, the reader gets
 * three times as many bytes as the commands emit. So it still catches up, and leaves the rest of the machine to the
 * commands. Apply lane only, except {@link #nextReadAt}.
 */
final class ReadPace {
    private static final long WINDOW_NANOS = Duration.ofMillis(500).toNanos();
    private static final int FACTOR = 3;

    /** The lane is busy if it works for at least 1 / BUSY_DIVISOR of the time. The rest may be spent on the log. */
    private static final int BUSY_DIVISOR = 4;

    /** Commands may be slow, or emit little. */
    private static final long BYTES_PER_SECOND_MIN = 64 << 20;

    /** A reader may make up for a delay of this length. */
    private static final long CREDIT_NANOS = Duration.ofMillis(100).toNanos();

    private final LongSupplier clock;
    private boolean isWorking;
    private long workSinceNanos;
    private long windowSinceNanos;
    private long busyNanos;
    private long emittedBytes;
    private volatile Limit limit = new Limit(0, 0);

    /** @param nanosPerByte 0 if there is no limit */
    private record Limit(double nanosPerByte, long untilNanos) {}

    ReadPace(LongSupplier clock) {
        this.clock = clock;
        windowSinceNanos = clock.getAsLong();
    }

    /** Counts the lane as working from now until {@link #published}. */
    void working() {
        if (!isWorking) {
            isWorking = true;
            workSinceNanos = clock.getAsLong();
        }
    }

    void emitted(long bytes) {
        emittedBytes += bytes;
    }

    /** Ends a batch of entries. */
    void published() {
        if (!isWorking) {
            return;
        }
        isWorking = false;
        long now = clock.getAsLong();
        busyNanos += now - workSinceNanos;
        long windowNanos = now - windowSinceNanos;
        if (windowNanos >= WINDOW_NANOS) {
            double bytesPerSecond = Math.max(BYTES_PER_SECOND_MIN, 1e9 * FACTOR * emittedBytes / windowNanos);
            boolean isBusy = busyNanos >= windowNanos / BUSY_DIVISOR;
            limit = new Limit(isBusy ? 1e9 / bytesPerSecond : 0, now + 2 * WINDOW_NANOS);
            windowSinceNanos = now;
            busyNanos = 0;
            emittedBytes = 0;
        }
    }

    /** Returns when a reader may read again, after a read of this size that was due at this time. Any thread. */
    long nextReadAt(long dueNanos, long bytes) {
        long now = clock.getAsLong();
        Limit current = limit;
        if (now - current.untilNanos() >= 0 || current.nanosPerByte() == 0) {
            return now;
        }
        return now - Math.min(CREDIT_NANOS, now - dueNanos) + (long) (bytes * current.nanosPerByte());
    }
}

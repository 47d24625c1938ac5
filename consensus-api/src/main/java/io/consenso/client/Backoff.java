// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import java.time.Duration;

/** Decides when a message is sent again. The pause doubles each time, up to a limit. */
final class Backoff {
    private static final long FIRST_NANOS = Duration.ofMillis(200).toNanos();
    private static final long LAST_NANOS = Duration.ofSeconds(2).toNanos();

    private final long firstNanos;
    private final long lastNanos;
    private long pauseNanos;
    private long dueAtNanos = Long.MIN_VALUE;

    Backoff(Duration first, Duration last) {
        this(first.toNanos(), last.toNanos());
    }

    private Backoff(long firstNanos, long lastNanos) {
        this.firstNanos = firstNanos;
        this.lastNanos = lastNanos;
        pauseNanos = firstNanos;
    }

    /** Returns the pauses for a request that was sent to a replica. */
    static Backoff ofRequest() {
        return ofRequest(Long.MAX_VALUE);
    }

    /** Returns the pauses for a request with this timeout. The first one ends well before it. */
    static Backoff ofRequest(long timeoutNanos) {
        return new Backoff(Math.min(FIRST_NANOS, timeoutNanos / 4 + 1), LAST_NANOS);
    }

    /** Returns whether the pause is over. If so, begins the next one. */
    boolean tryNow(long nowNanos) {
        if (nowNanos < dueAtNanos) {
            return false;
        }
        dueAtNanos = nowNanos + pauseNanos;
        pauseNanos = Math.min(lastNanos, 2 * pauseNanos);
        return true;
    }

    /** Allows the next attempt at once. */
    void reset() {
        pauseNanos = firstNanos;
        dueAtNanos = Long.MIN_VALUE;
    }

    /** Begins the shortest pause. */
    void restart(long nowNanos) {
        reset();
        tryNow(nowNanos);
    }
}

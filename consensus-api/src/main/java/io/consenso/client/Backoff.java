// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import java.time.Duration;

/** Decides when a message is sent again. The pause doubles each time, up to a limit. */
final class Backoff {
    private final long firstNanos;
    private final long lastNanos;
    private long pauseNanos;
    private long dueAtNanos = Long.MIN_VALUE;

    Backoff(Duration first, Duration last) {
        firstNanos = first.toNanos();
        lastNanos = last.toNanos();
        pauseNanos = firstNanos;
    }

    /** Returns the pauses for a request that was sent to a replica. */
    static Backoff ofRequest() {
        return new Backoff(Duration.ofMillis(200), Duration.ofSeconds(2));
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

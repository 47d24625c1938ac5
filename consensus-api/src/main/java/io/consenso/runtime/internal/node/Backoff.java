// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import java.time.Duration;

/** Decides when something is tried again. The pause doubles each time, up to a limit. Not thread-safe. */
public final class Backoff {
    private static final long FIRST_NANOS = Duration.ofMillis(200).toNanos();
    private static final long LAST_NANOS = Duration.ofSeconds(2).toNanos();

    private final long firstNanos;
    private final long lastNanos;
    private long pauseNanos;
    private long dueAtNanos = Long.MIN_VALUE;

    public Backoff(Duration first, Duration last) {
        this(first.toNanos(), last.toNanos());
    }

    private Backoff(long firstNanos, long lastNanos) {
        this.firstNanos = firstNanos;
        this.lastNanos = lastNanos;
        pauseNanos = firstNanos;
    }

    /** Returns pauses of one length, for example between repeated warnings. */
    public static Backoff every(Duration pause) {
        return new Backoff(pause, pause);
    }

    /** Returns the pauses for a request that was sent to a replica. */
    public static Backoff ofRequest() {
        return ofRequest(Long.MAX_VALUE);
    }

    /** Returns the pauses for a request with this timeout. The first one ends well before it. */
    public static Backoff ofRequest(long timeoutNanos) {
        return new Backoff(Math.min(FIRST_NANOS, timeoutNanos / 4 + 1), LAST_NANOS);
    }

    /** Returns whether the pause is over. If so, begins the next one. */
    public boolean tryNow(long nowNanos) {
        if (nowNanos < dueAtNanos) {
            return false;
        }
        dueAtNanos = nowNanos + pauseNanos;
        grow();
        return true;
    }

    /** Returns when the pause that {@link #tryNow} has begun is over. */
    public long dueAtNanos() {
        return dueAtNanos;
    }

    /** Returns the length of the next pause. */
    public long pauseNanos() {
        return pauseNanos;
    }

    /** Doubles the next pause, for a caller with a timer of its own. */
    public void grow() {
        pauseNanos = Math.min(lastNanos, 2 * pauseNanos);
    }

    /** Returns whether the pause has reached its limit. */
    public boolean isLongest() {
        return pauseNanos == lastNanos;
    }

    /** Allows the next attempt at once. */
    public void reset() {
        pauseNanos = firstNanos;
        dueAtNanos = Long.MIN_VALUE;
    }

    /** Begins the shortest pause. */
    public void restart(long nowNanos) {
        reset();
        tryNow(nowNanos);
    }
}

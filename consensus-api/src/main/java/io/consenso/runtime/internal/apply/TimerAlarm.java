// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.spi.Host;
import java.util.concurrent.TimeUnit;

/**
 * Wakes the loop when a timer of the group is due by the wall clock, also while the group sleeps. A leader then appends an
 * entry, whose time lets the timer fire. Apply lane only, unless a method says otherwise.
 */
final class TimerAlarm {
    /** The leader may be unable to append now. */
    private static final long REPEAT_MILLIS = 1_000;

    /** The wall clock may jump. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private final Host host;
    private final Host.Lane lane;
    private final Runnable wake;
    private volatile long dueMillis = Long.MAX_VALUE;
    private long armedAtNanos = Long.MAX_VALUE;

    TimerAlarm(Host host, Host.Lane lane, Runnable wake) {
        this.host = host;
        this.lane = lane;
        this.wake = wake;
    }

    /** Any thread. */
    boolean isDue() {
        long due = dueMillis;
        return due != Long.MAX_VALUE && due <= host.wallMillis();
    }

    /** Sets when the first timer is due: {@link Long#MAX_VALUE} if there is none. */
    void set(long atMillis) {
        if (dueMillis != atMillis) {
            dueMillis = atMillis;
        }
        check();
    }

    private void check() {
        if (dueMillis == Long.MAX_VALUE) {
            return;
        }
        long wallMillis = host.wallMillis();
        boolean isDue = dueMillis <= wallMillis;
        if (isDue) {
            wake.run();
        }
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(
                isDue ? REPEAT_MILLIS : Math.min(dueMillis, wallMillis + WAIT_MILLIS_MAX) - wallMillis);
        long atNanos = host.nanoTime() + waitNanos;
        // The wall clock has whole milliseconds, so the same time seems a little earlier at each call.
        if (atNanos + TimeUnit.MILLISECONDS.toNanos(1) < armedAtNanos) {
            armedAtNanos = atNanos;
            lane.after(waitNanos, () -> {
                if (armedAtNanos == atNanos) {
                    armedAtNanos = Long.MAX_VALUE;
                    check();
                }
            });
        }
    }
}

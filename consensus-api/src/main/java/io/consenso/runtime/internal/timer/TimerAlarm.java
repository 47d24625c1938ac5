// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.runtime.internal.clock.ClockRounds;
import io.consenso.runtime.internal.clock.GroupClock;
import io.consenso.spi.Host;
import java.util.concurrent.TimeUnit;

/**
 * Wakes the loop when a timer of the group is due, also while the group sleeps. A leader then appends an entry, whose time
 * lets the timer fire. Apply lane only, unless a method says otherwise.
 */
final class TimerAlarm implements ClockRounds.Alarm {
    /** The leader may be unable to append now. */
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The wall clock may jump. */
    private static final long WAIT_MILLIS_MAX = 10_000;

    private final Host host;
    private final GroupClock clock;
    private final LeaseTime leaseTime;
    private final Host.Lane lane;
    private final Runnable wake;
    private volatile long dueMillis = Long.MAX_VALUE;
    private volatile long leaseDueNanos = Long.MAX_VALUE;
    private volatile boolean wasDue;
    private long armedAtNanos = Long.MAX_VALUE;

    TimerAlarm(Host host, GroupClock clock, LeaseTime leaseTime, Host.Lane lane, Runnable wake) {
        this.host = host;
        this.clock = clock;
        this.leaseTime = leaseTime;
        this.lane = lane;
        this.wake = wake;
    }

    /** Any thread. */
    @Override
    public boolean isDue() {
        return waitNanos() == 0;
    }

    /** Returns whether a leader with the same time would have fired a timer by now. Any thread. */
    @Override
    public boolean isOverdue() {
        long due = dueMillis;
        return due != Long.MAX_VALUE
                && due != Long.MIN_VALUE
                && due < clock.millisAtMost() - GroupClock.TOLERANCE_MILLIS;
    }

    /** Sets when the first timer of each kind is due: {@link Long#MAX_VALUE} if there is none. */
    void set(long atMillis, long leaseAtNanos) {
        if (dueMillis != atMillis || leaseDueNanos != leaseAtNanos) {
            dueMillis = atMillis;
            leaseDueNanos = leaseAtNanos;
        }
        check();
    }

    /** Sets the alarm again after a new correction of the wall clock. Any thread. */
    @Override
    public void clockDecided() {
        if (dueMillis != Long.MAX_VALUE) {
            lane.defer(this::check);
        }
    }

    /** Returns 0 if a timer is due, and {@link Long#MAX_VALUE} if there is none. */
    private long waitNanos() {
        long due = dueMillis;
        long leaseDue = leaseDueNanos;
        long wait = Long.MAX_VALUE;
        if (due != Long.MAX_VALUE) {
            wait = TimeUnit.MILLISECONDS.toNanos(until(due, clock.millisAtMost(), WAIT_MILLIS_MAX));
        }
        if (leaseDue != Long.MAX_VALUE) {
            long waitMax = TimeUnit.MILLISECONDS.toNanos(WAIT_MILLIS_MAX);
            wait = Math.min(wait, until(leaseDue, leaseTime.leaseNanos(), waitMax));
        }
        return wait;
    }

    private static long until(long due, long now, long waitMax) {
        return due <= now ? 0 : Math.min(due, LeaseClock.plus(now, waitMax)) - now;
    }

    private void check() {
        long untilDue = waitNanos();
        if (wasDue != (untilDue == 0)) {
            wasDue = untilDue == 0;
        }
        if (untilDue == Long.MAX_VALUE) {
            return;
        }
        if (untilDue == 0) {
            wake.run();
        }
        long waitNanos = untilDue == 0 ? REPEAT_NANOS : untilDue;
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

    /** Returns whether a timer was due when the apply lane last looked. Any thread. */
    @Override
    public boolean wasDue() {
        return wasDue;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import static io.consenso.runtime.internal.core.loop.LoopTask.NEVER;

import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;

/**
 * Wakes the loop at the time that its last run has requested. Loop lane only.
 *
 * <p>A busy leader requests an early time after each commit, and postpones it with the next command. The timers of a lane
 * cannot be cancelled. So one that fires too early causes no run if the next run follows soon, and the timer that it has
 * overtaken is used again.
 */
final class LoopTimer {
    /** Before a longer pause the loop runs once more, to follow what was applied after its last run. */
    private static final long SOON_NANOS = Duration.ofSeconds(1).toNanos();

    private final LongSupplier clock;
    private final Host.Lane lane;
    private final Runnable wake;
    private long dueAtNanos = NEVER;

    private long firstAtNanos = NEVER;

    /** The later timers of the lane, the earliest first. A forgotten one would be set again, and they would pile up. */
    private final ArrayDeque<Long> overtaken = new ArrayDeque<>(4);

    LoopTimer(LongSupplier clock, Host.Lane lane, Runnable wake) {
        this.clock = clock;
        this.lane = lane;
        this.wake = wake;
    }

    /** Replaces the time of the next wake-up. */
    void set(long atNanos, long nowNanos) {
        dueAtNanos = atNanos;
        if (atNanos < firstAtNanos) {
            overtaken.push(firstAtNanos);
            firstAtNanos = atNanos;
            lane.after(Math.max(0, atNanos - nowNanos), () -> fire(atNanos));
        }
    }

    private void fire(long atNanos) {
        if (atNanos < firstAtNanos) {
            return;
        }
        // A delay begins only when the lane gets it, so a later timer can fire first.
        while (firstAtNanos <= atNanos) {
            firstAtNanos = overtaken.pop();
        }
        long now = clock.getAsLong();
        if (dueAtNanos <= Math.max(atNanos, now) || dueAtNanos > now + SOON_NANOS) {
            wake.run();
        } else {
            set(dueAtNanos, now);
        }
    }
}

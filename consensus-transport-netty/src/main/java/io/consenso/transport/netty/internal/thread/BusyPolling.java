// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import io.netty.channel.SelectStrategy;
import io.netty.util.IntSupplier;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets an event loop poll its sockets for a short time before it sleeps. On a virtual machine, waking a thread can take
 * longer than a round trip. Between two polls, the thread offers its processor to other threads.
 *
 * <p>Polling that finds nothing in time is a loss: it uses the processor, or it has given the processor to a thread that
 * keeps it for milliseconds. Pauses limit the losses to a twentieth of the time.
 *
 * <p>An idle thread does not poll. It has only short bursts, such as heartbeats, with long sleeps between them.
 */
final class BusyPolling implements SelectStrategy {
    private static final int PAUSE_FACTOR = 20;

    /** Shorter pauses are skipped if they are rare. */
    private static final long SKIPPED_PAUSE_NANOS = Duration.ofMillis(100).toNanos();

    /** A longer loss has another cause, for example a pause of the process. */
    private static final long LOSS_NANOS_MAX = Duration.ofMillis(20).toNanos();

    private static final long LONG_SLEEP_NANOS = Duration.ofMillis(10).toNanos();

    /** So many long sleeps, with only bursts between them, make a thread idle. */
    private static final int IDLE_SLEEPS = 4;

    /** How often a thread finds work in one burst. */
    private static final int BURST_MAX = 24;

    private final long nanosMax;
    private final LongSupplier clock;
    private final BooleanSupplier hasNewTasks;
    private boolean isPolling;
    private long sinceNanos;
    private long pausedUntilNanos;
    private boolean isAsleep;
    private long asleepSinceNanos;
    private int longSleeps;
    private int burst;

    /**
     * @param nanosMax how long to poll before each sleep
     * @param hasNewTasks whether tasks wait for the event loop
     */
    BusyPolling(long nanosMax, LongSupplier clock, BooleanSupplier hasNewTasks) {
        this.nanosMax = nanosMax;
        this.clock = clock;
        this.hasNewTasks = hasNewTasks;
        pausedUntilNanos = clock.getAsLong() - SKIPPED_PAUSE_NANOS;
    }

    @Override
    public int calculateStrategy(IntSupplier readySockets, boolean hasTasks) throws Exception {
        try {
            return poll(readySockets, hasTasks);
        } catch (OutOfMemoryError _) {
            // An error would end the event loop. The next pass tries again.
            return 0;
        }
    }

    /** Polls once at most, because the event loop must also look for tasks of other threads. */
    private int poll(IntSupplier readySockets, boolean hasTasks) throws Exception {
        if (isAsleep) {
            onWake();
        }
        if (hasTasks) {
            isPolling = false;
            onWork();
            return readySockets.get();
        }
        long now = clock.getAsLong();
        if (!isPolling) {
            sinceNanos = now;
        }
        if (longSleeps == IDLE_SLEEPS || now - sinceNanos >= nanosMax || now - pausedUntilNanos < 0) {
            endWithLoss(now);
            isAsleep = nanosMax > 0;
            asleepSinceNanos = now;
            return SELECT;
        }
        int ready = readySockets.get();
        isPolling = false;
        if (ready == 0) {
            yieldProcessor(now);
        } else {
            onWork();
        }
        return ready;
    }

    private void onWake() {
        isAsleep = false;
        if (clock.getAsLong() - asleepSinceNanos >= LONG_SLEEP_NANOS) {
            longSleeps = Math.min(longSleeps + 1, IDLE_SLEEPS);
            burst = 0;
        } else {
            onWork();
        }
    }

    private void onWork() {
        if (longSleeps > 0 && ++burst > BURST_MAX) {
            longSleeps = 0;
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // correctness does not depend on the yield
    private void yieldProcessor(long beforeNanos) {
        Thread.yield();
        long now = clock.getAsLong();
        if (now - beforeNanos >= nanosMax) {
            endWithLoss(now);
        } else {
            // The event loop runs new tasks before it calls this object again.
            isPolling = !hasNewTasks.getAsBoolean();
        }
    }

    private void endWithLoss(long nowNanos) {
        isPolling = false;
        long leftNanos = Math.max(pausedUntilNanos - nowNanos, -SKIPPED_PAUSE_NANOS);
        pausedUntilNanos = nowNanos + leftNanos + PAUSE_FACTOR * Math.min(nowNanos - sinceNanos, LOSS_NANOS_MAX);
    }
}

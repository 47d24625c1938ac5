// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Limits the time that one pass of an event loop spends on reading and writing for clients, so that the frames and heartbeats of
 * members never wait long. Clients that find the time used up continue in later passes, in order. Must run on the
 * event loop.
 */
final class Turns {
    private static final long PASS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventExecutor loop;
    private final Queue<Runnable> waiters = new ArrayDeque<>();
    private long spentNanos;
    private boolean isScheduled;

    Turns(EventExecutor loop) {
        this.loop = loop;
    }

    /** Counts the time of some work for a client. */
    void spend(long nanos) {
        spentNanos += nanos;
        // Early enough that no client waits under a normal load, and without a task in each pass.
        if (spentNanos > PASS_NANOS_MAX / 2) {
            scheduleNextPass();
        }
    }

    boolean isUsedUp() {
        return spentNanos > PASS_NANOS_MAX;
    }

    boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    void await(Runnable turn) {
        waiters.add(turn);
        scheduleNextPass();
    }

    /** A task of {@code execute} could run before the event loop has looked at its sockets again. */
    @SuppressWarnings("FutureReturnValueIgnored") // if the task fails, it is scheduled again
    private void scheduleNextPass() {
        if (!isScheduled) {
            loop.schedule(this::nextPass, 0, TimeUnit.NANOSECONDS);
            isScheduled = true;
        }
    }

    private void nextPass() {
        isScheduled = false;
        spentNanos = 0;
        try {
            for (int left = waiters.size(); left > 0 && !isUsedUp(); left--) {
                waiters.remove().run();
            }
        } finally {
            if (hasWaiters()) {
                scheduleNextPass();
            }
        }
    }
}

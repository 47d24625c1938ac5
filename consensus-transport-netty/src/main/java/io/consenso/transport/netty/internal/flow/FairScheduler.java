// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.netty.util.concurrent.EventExecutor;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Limits the time that one pass of an event loop spends on reading and writing for clients, so that the frames and
 * heartbeats of members never wait long. Clients that find the time used up continue in later passes. Those that have
 * lately used the least time go first, as in fair queuing. Must run on the event loop.
 */
public final class FairScheduler {
    private static final long PASS_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);

    /** A client counts as at most this much behind or ahead of the one that was served last. */
    private static final long LEAD_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(5);

    private final EventExecutor loop;
    private final Queue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::usedNanos));

    /** The time that the clients at the head of the queue have used. */
    private long headNanos;

    private long spentNanos;
    private boolean isScheduled;

    private record Waiter(long usedNanos, Runnable turn) {}

    public FairScheduler(EventExecutor loop) {
        this.loop = loop;
    }

    Share newShare() {
        return new Share();
    }

    /** The time that one client has used, which decides its place in the queue. */
    final class Share {
        private long usedNanos = headNanos;

        private Share() {}

        /** Counts the time of some work for this client. */
        void spend(long nanos) {
            usedNanos = Math.min(place() + nanos, headNanos + LEAD_NANOS_MAX);
            spentNanos += nanos;
            // Early enough that no client waits under a normal load, and without a task in each pass.
            if (spentNanos > PASS_NANOS_MAX / 2) {
                scheduleNextPass();
            }
        }

        private long place() {
            return Math.max(usedNanos, headNanos - LEAD_NANOS_MAX);
        }

        boolean isUsedUp() {
            return spentNanos > PASS_NANOS_MAX;
        }

        boolean hasWaiters() {
            return !waiters.isEmpty();
        }

        void await(Runnable turn) {
            waiters.add(new Waiter(place(), turn));
            scheduleNextPass();
        }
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
            while (!waiters.isEmpty() && spentNanos <= PASS_NANOS_MAX) {
                Waiter next = waiters.remove();
                headNanos = Math.max(headNanos, next.usedNanos);
                next.turn.run();
            }
        } finally {
            if (!waiters.isEmpty()) {
                scheduleNextPass();
            }
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the futures of the application in order, on a lane of their own. Many requests share one task of that lane.
 * What their callbacks submit is sent together after them.
 */
final class Completions {
    private static final Logger LOG = LoggerFactory.getLogger(Client.class);

    /** Slow callbacks must not delay what earlier ones have submitted. The tick of the client covers one that blocks. */
    private static final long COLLECT_NANOS_MAX = Duration.ofMillis(1).toNanos();

    private final Host host;
    private final Host.Lane lane;
    private final Submissions submissions;
    private final Surroundings surroundings = Surroundings.capture();
    private final Runnable delivery = this::deliver;

    /** Client lane only. */
    private final ArrayDeque<Request<?>> finished = new ArrayDeque<>();

    // Guarded by this.
    private ArrayDeque<Request<?>> due = new ArrayDeque<>();
    private boolean isDelivering;

    /** Lane for callbacks only. */
    private ArrayDeque<Request<?>> current = new ArrayDeque<>();

    /** Callbacks get the context class loader of the calling thread. */
    Completions(Host host, Host.Lane lane, Submissions submissions) {
        this.host = host;
        this.lane = lane;
        this.submissions = submissions;
    }

    /** Ends a request with a value, or with a failure if there is one. Takes effect at {@link #flush}. Client lane. */
    <T> void add(Request<T> request, @Nullable T value, @Nullable Throwable failure) {
        request.setOutcome(value, failure);
        finished.add(request);
    }

    /** Passes the ended requests to the lane for callbacks. Returns whether that lane has work. Client lane. */
    boolean flush() {
        synchronized (this) {
            while (!finished.isEmpty()) {
                due.add(finished.remove());
            }
            if (isDelivering || due.isEmpty()) {
                return isDelivering;
            }
            isDelivering = true;
        }
        lane.execute(delivery);
        return true;
    }

    private void deliver() {
        submissions.collectFrom(Thread.currentThread());
        long sinceNanos = host.nanoTime();
        for (Request<?> request = next(); request != null; request = next()) {
            complete(request);
            long nowNanos = host.nanoTime();
            if (nowNanos - sinceNanos >= COLLECT_NANOS_MAX) {
                sinceNanos = nowNanos;
                submissions.wake();
            }
        }
        submissions.collectFrom(null);
        submissions.wake();
    }

    private @Nullable Request<?> next() {
        if (current.isEmpty()) {
            synchronized (this) {
                ArrayDeque<Request<?>> empty = current;
                current = due;
                due = empty;
                isDelivering = !current.isEmpty();
            }
        }
        return current.poll();
    }

    private void complete(Request<?> request) {
        // First, so that a callback finds room for the next request.
        submissions.release(request);
        try {
            surroundings.run(request);
        } catch (Throwable t) {
            // A future keeps what its callbacks throw, so memory or stack has run out. The others must still complete.
            LOG.error("a future of a client could not be completed", t);
        }
    }
}

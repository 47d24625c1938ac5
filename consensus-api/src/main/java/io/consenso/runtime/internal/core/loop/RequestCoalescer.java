// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.runtime.internal.core.loop.LoopLane.Place;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.Transport;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Wakes the loop for the requests of this process, so that those of one burst share an entry or a read index. The loop
 * runs on a thread of the transport, as soon as the requests pause. Thread-safe.
 *
 * <p>If no other request is unanswered and the last reply was for a single request, a request runs the loop at once, on
 * the caller's thread. Otherwise the loop runs when no request has come for 10 microseconds, and after 200 at the
 * latest. During {@code Replica.batch} and callbacks of successful futures, it runs once at the end.
 */
final class RequestCoalescer implements Consumer<LocalRequests.Wake> {
    /** A caller that submits requests in a row needs less time for one. */
    private static final long PAUSE_NANOS = 10_000;

    private static final long WAIT_NANOS_MAX = 200_000;

    /** Ends the wait also if the clock of the host stands still. */
    private static final int YIELDS_MAX = 1_000;

    private final LoopLane lane;
    private final Transport transport;
    private final Host host;
    private final Runnable waiting = this::awaitPause;

    /** When the last request has joined others. It only decides how long to wait, so its writes need no fence. */
    private final AtomicLong joinedAtNanos = new AtomicLong();

    RequestCoalescer(ReplicaContext context, LoopLane lane) {
        this.lane = lane;
        transport = context.transport();
        host = context.node().host();
    }

    @Override
    public void accept(LocalRequests.Wake wake) {
        switch (wake) {
            case NOW -> lane.wake(Place.HERE);
            case SOON -> {
                joinedAtNanos.lazySet(host.nanoTime());
                if (!tryWaitOnTransport()) {
                    lane.wake(Place.APART);
                }
            }
            case JOINS -> joinedAtNanos.lazySet(host.nanoTime());
            case NONE -> {}
        }
    }

    /** The request is accepted, and later ones rely on this wake-up, so a lack of memory must not lose it. */
    private boolean tryWaitOnTransport() {
        try {
            return transport.tryRun(waiting);
        } catch (OutOfMemoryError _) {
            return false;
        }
    }

    @SuppressWarnings("ThreadPriorityCheck") // the caller may need this processor
    private void awaitPause() {
        long start = host.nanoTime();
        long now = start;
        for (int i = 0;
                i < YIELDS_MAX && now - joinedAtNanos.get() < PAUSE_NANOS && now - start < WAIT_NANOS_MAX;
                i++) {
            Thread.yield();
            now = host.nanoTime();
        }
        lane.wake(Place.HERE);
    }
}

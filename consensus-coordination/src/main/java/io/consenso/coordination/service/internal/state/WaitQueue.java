// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The requests for one lock, semaphore, leader latch or barrier. Some are granted, and the others wait in the order of
 * the log.
 */
public abstract sealed class WaitQueue permits PermitQueue, BarrierQueue {
    private final int capacity;
    final LongSupplier tokens;
    public final Map<RequestId, QueuedRequest> granted = new LinkedHashMap<>();
    public final Map<RequestId, QueuedRequest> waiting = new LinkedHashMap<>();

    /** Creates an empty queue. The supplier returns growing tokens. */
    WaitQueue(int capacity, LongSupplier tokens) {
        this.capacity = capacity;
        this.tokens = tokens;
    }

    /** Grants or breaks all requests for which this is possible now, and returns them. */
    abstract List<QueuedRequest> advance();

    /** Removes the request and returns its previous state. The caller must call {@link #advance} next. */
    abstract Optional<QueuedRequest> leave(RequestId request);

    /** Adds a request that is granted or broken. */
    void settle(QueuedRequest request) {
        granted.put(request.id(), request);
    }

    final int capacity() {
        return capacity;
    }

    /** Adds a request at the end of the queue. */
    final void enter(QueuedRequest request) {
        waiting.put(request.id(), request);
    }

    final Optional<QueuedRequest> find(RequestId request) {
        QueuedRequest found = granted.get(request);
        return Optional.ofNullable(found != null ? found : waiting.get(request));
    }

    final boolean isEmpty() {
        return granted.isEmpty() && waiting.isEmpty();
    }

    /** Returns the oldest granted request. */
    final Optional<QueuedRequest> first() {
        return granted.values().stream().findFirst();
    }
}

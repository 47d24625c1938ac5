// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * A queue for permits, which are granted in the order of the log. A later request for few permits does not overtake an
 * earlier one for many, so no request starves. A lock has one permit. A writer of a read-write lock takes all permits,
 * a reader takes one.
 */
final class PermitQueue extends WaitQueue {
    private long taken;

    PermitQueue(int capacity, LongSupplier tokens) {
        super(capacity, tokens);
    }

    /** Returns whether a new request for this number of permits would be granted at once. */
    boolean hasPermitsFor(int permits) {
        return waiting.isEmpty() && taken + permits <= capacity();
    }

    @Override
    void settle(QueuedRequest request) {
        super.settle(request);
        taken += request.permits();
    }

    @Override
    List<QueuedRequest> advance() {
        List<QueuedRequest> settled = new ArrayList<>();
        while (!waiting.isEmpty()) {
            QueuedRequest next = waiting.values().iterator().next();
            if (taken + next.permits() > capacity()) {
                break;
            }
            waiting.remove(next.id());
            QueuedRequest request = next.withToken(tokens.getAsLong());
            settle(request);
            settled.add(request);
        }
        return settled;
    }

    @Override
    Optional<QueuedRequest> leave(RequestId request) {
        QueuedRequest held = granted.remove(request);
        if (held != null) {
            taken -= held.permits();
            return Optional.of(held);
        }
        return Optional.ofNullable(waiting.remove(request));
    }
}

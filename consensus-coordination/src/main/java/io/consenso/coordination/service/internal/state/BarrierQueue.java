// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The parties of a barrier. When all have arrived, they pass together and receive the number of the generation as their
 * token. When a waiting party leaves, the generation breaks for the others. The queue keeps the outcome of each party
 * until it leaves, so a party can ask again if the answer was lost.
 */
final class BarrierQueue extends WaitQueue {
    private boolean isBroken;

    BarrierQueue(int capacity, LongSupplier tokens) {
        super(capacity, tokens);
    }

    @Override
    List<QueuedRequest> advance() {
        if (!isBroken && waiting.size() < capacity()) {
            return List.of();
        }
        long outcome = isBroken ? QueuedRequest.BROKEN : tokens.getAsLong();
        isBroken = false;
        List<QueuedRequest> settled = new ArrayList<>();
        waiting.values().forEach(request -> settled.add(request.withToken(outcome)));
        waiting.clear();
        settled.forEach(this::settle);
        return Collections.unmodifiableList(settled);
    }

    @Override
    Optional<QueuedRequest> leave(RequestId request) {
        QueuedRequest settled = granted.remove(request);
        if (settled != null) {
            return Optional.of(settled);
        }
        Optional<QueuedRequest> left = Optional.ofNullable(waiting.remove(request));
        isBroken |= left.isPresent();
        return left;
    }
}

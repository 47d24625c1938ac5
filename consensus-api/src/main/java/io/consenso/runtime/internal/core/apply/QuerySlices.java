// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.Read;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The queries whose index is applied, on a replica that renews leases. After each slice of 50 ms, they let the other
 * work of the lane pass, so that a burst does not delay a command. Apply lane only.
 */
final class QuerySlices {
    private static final long SLICE_NANOS = Duration.ofMillis(50).toNanos();

    private final QueryOrder<Read> waiting = new QueryOrder<>(Read::renewsLease);
    private long leftNanos = SLICE_NANOS;

    void add(List<Read> queries) {
        for (Read read : queries) {
            waiting.add(read);
        }
    }

    /** Returns whether a query waits, and the slice has time left. */
    boolean hasNext() {
        return leftNanos > 0 && !waiting.isEmpty();
    }

    Read next() {
        return waiting.next();
    }

    /** Counts the time of a query. Returns whether that ends the slice. */
    boolean spend(Read read, long nanos) {
        waiting.spend(read, nanos);
        leftNanos -= nanos;
        return leftNanos <= 0;
    }

    void beginSlice() {
        leftNanos = SLICE_NANOS;
    }

    /** Removes and returns the queries that meet the condition. */
    List<Read> take(Predicate<Read> condition) {
        return waiting.take(condition);
    }
}

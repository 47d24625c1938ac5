// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.runtime.internal.request.Read;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The queries whose index is applied, on a replica that renews leases. After each slice of 50 ms, they let the other
 * work of the lane pass, so that a burst does not delay a command. Apply lane only.
 *
 * <p>Queries that renew a lease go first. When they are a slice ahead of the others that wait, both get equal time.
 */
final class QuerySlices {
    private static final long SLICE_NANOS = Duration.ofMillis(50).toNanos();

    private final ArrayDeque<Read> others = new ArrayDeque<>(0);
    private final ArrayDeque<Read> renewing = new ArrayDeque<>(0);
    private long leftNanos = SLICE_NANOS;

    /** How much longer the renewals have run than the queries that waited for them. Negative after a long query. */
    private long aheadNanos;

    void add(List<Read> queries) {
        for (Read read : queries) {
            (read.renewsLease() ? renewing : others).add(read);
        }
    }

    /** Returns whether a query waits, and the slice has time left. */
    boolean hasNext() {
        return leftNanos > 0 && !(others.isEmpty() && renewing.isEmpty());
    }

    Read next() {
        return (renewing.isEmpty() || (aheadNanos >= SLICE_NANOS && !others.isEmpty()) ? others : renewing).remove();
    }

    /** Counts the time of a query. Returns whether that ends the slice. */
    boolean spend(Read read, long nanos) {
        aheadNanos += read.renewsLease() ? nanos : -nanos;
        // Neither kind saves up time while it has no queries.
        if (others.isEmpty()) {
            aheadNanos = Math.min(0, aheadNanos);
        }
        if (renewing.isEmpty()) {
            aheadNanos = Math.max(0, aheadNanos);
        }
        leftNanos -= nanos;
        return leftNanos <= 0;
    }

    void beginSlice() {
        leftNanos = SLICE_NANOS;
    }

    /** Removes and returns the queries that meet the condition. */
    List<Read> take(Predicate<Read> condition) {
        List<Read> taken = new ArrayList<>();
        others.removeIf(read -> condition.test(read) && taken.add(read));
        renewing.removeIf(read -> condition.test(read) && taken.add(read));
        return taken;
    }
}

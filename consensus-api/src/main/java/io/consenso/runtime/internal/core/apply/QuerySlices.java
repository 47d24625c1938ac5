// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The queries whose index is applied. After each slice of 50 ms, they let the other
 * work of the lane pass, so that a burst does not delay a command. Apply lane only.
 *
 * <p>Unless the replica renews leases, a slice is longer where the pauses would cost queries their deadlines.
 */
final class QuerySlices {
    private static final long SLICE_NANOS = Duration.ofMillis(50).toNanos();
    private static final long SLICE_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final QueryOrder<Read> waiting;
    private final LocalRequests requests;
    private long lengthNanos = SLICE_NANOS;
    private long spentNanos;
    private long endedNanos;
    private long pauseNanos;
    private long runs;
    private boolean isExtended;

    /** The number of unanswered queries when the slice began or was extended. */
    private int unanswered;

    QuerySlices(LocalRequests requests) {
        this.requests = requests;
        waiting = new QueryOrder<>(read -> read, requests);
    }

    void add(List<Read> queries) {
        for (int i = 0; i < queries.size(); i++) {
            waiting.add(queries.get(i));
        }
    }

    /** Returns whether a query waits, and the slice has time left. */
    boolean hasNext() {
        return spentNanos < lengthNanos && !waiting.isEmpty();
    }

    boolean isExtended() {
        return isExtended;
    }

    Read next(long nowNanos) {
        return waiting.next(nowNanos);
    }

    /** Counts the time of a query. Returns whether that ends the slice. */
    boolean spend(Read read, long startNanos, long nowNanos) {
        waiting.spend(read, nowNanos - startNanos);
        spentNanos += nowNanos - startNanos;
        endedNanos = nowNanos;
        runs++;
        if (spentNanos >= lengthNanos && isTightBurst(read, nowNanos)) {
            isExtended = true;
            lengthNanos = spentNanos + SLICE_NANOS;
            unanswered = requests.reads().count();
        }
        return spentNanos >= lengthNanos;
    }

    /** Returns whether the backlog shrinks, and needs about the time that it has left. It then runs to its end. */
    private boolean isTightBurst(Read read, long nowNanos) {
        long leftNanos = read.leftNanos(nowNanos);
        double neededNanos = (double) spentNanos / runs * waiting.size();
        return requests.turns() == null
                && !waiting.isEmpty()
                && !waiting.isShedding(read, nowNanos)
                && requests.reads().count() < unanswered
                && (isExtended || neededNanos + 2 * pauseNanos > 0.5 * leftNanos)
                && neededNanos < 1.25 * leftNanos;
    }

    /** Gives the queries as much time as the other work has just taken, so that slow commands do not starve them. */
    void beginSlice(long nowNanos) {
        pauseNanos = requests.turns() == null ? nowNanos - endedNanos : 0;
        lengthNanos = Math.max(SLICE_NANOS, Math.min(SLICE_NANOS_MAX, pauseNanos));
        spentNanos = 0;
        runs = 0;
        isExtended = false;
        unanswered = requests.reads().count();
    }

    List<Read> takeLate(long nowNanos) {
        return waiting.takeLate(nowNanos);
    }

    /** Removes and returns the queries that meet the condition. */
    List<Read> take(Predicate<Read> condition) {
        return waiting.take(condition);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Orders the queries that wait for the same lanes. Those that renew a lease go first. When they are 50 ms ahead of the
 * others that wait, both kinds get equal time. Not thread-safe.
 */
final class QueryOrder<T> {
    private static final long AHEAD_NANOS_MAX = Duration.ofMillis(50).toNanos();

    private final Predicate<T> renewsLease;
    private final ArrayDeque<T> others = new ArrayDeque<>(0);
    private final ArrayDeque<T> renewing = new ArrayDeque<>(0);

    /** How much longer the renewals have run than the queries that waited for them. Negative after a long query. */
    private long aheadNanos;

    QueryOrder(Predicate<T> renewsLease) {
        this.renewsLease = renewsLease;
    }

    void add(T query) {
        (renewsLease.test(query) ? renewing : others).add(query);
    }

    boolean isEmpty() {
        return others.isEmpty() && renewing.isEmpty();
    }

    T next() {
        return (renewing.isEmpty() || (aheadNanos >= AHEAD_NANOS_MAX && !others.isEmpty()) ? others : renewing)
                .remove();
    }

    /** Counts the time of a query that has run. */
    void spend(T query, long nanos) {
        aheadNanos += renewsLease.test(query) ? nanos : -nanos;
        // Neither kind saves up time while it has no queries.
        if (others.isEmpty()) {
            aheadNanos = Math.min(0, aheadNanos);
        }
        if (renewing.isEmpty()) {
            aheadNanos = Math.max(0, aheadNanos);
        }
    }

    /** Lets the queries that meet the condition pass all others, except the renewals. */
    void prefer(Predicate<T> condition) {
        ArrayDeque<T> preferred = new ArrayDeque<>();
        others.removeIf(query -> condition.test(query) && preferred.add(query));
        preferred.descendingIterator().forEachRemaining(others::addFirst);
    }

    /** Removes and returns the queries that meet the condition. */
    List<T> take(Predicate<T> condition) {
        List<T> taken = new ArrayList<>();
        others.removeIf(query -> condition.test(query) && taken.add(query));
        renewing.removeIf(query -> condition.test(query) && taken.add(query));
        return taken;
    }
}

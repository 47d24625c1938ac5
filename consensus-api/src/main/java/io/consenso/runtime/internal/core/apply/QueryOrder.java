// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.QueryShedder;
import io.consenso.runtime.internal.core.request.Read;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Orders the queries that wait for the same lanes. Urgent ones, such as renewals, go first. When they are 50 ms ahead of the
 * others that wait, both kinds get equal time. Not thread-safe.
 */
final class QueryOrder<T> {
    private static final long AHEAD_NANOS_MAX = Duration.ofMillis(50).toNanos();

    private final Function<T, Read> readOf;
    private final QueryShedder shedder;
    private final ArrayDeque<T> others = new ArrayDeque<>(0);
    private final ArrayDeque<T> urgent = new ArrayDeque<>(0);

    /** How much longer the urgent ones have run than the queries that waited for them. Negative after a long query. */
    private long aheadNanos;

    QueryOrder(Function<T, Read> readOf, LocalRequests requests) {
        this.readOf = readOf;
        shedder = new QueryShedder(requests);
    }

    void add(T query) {
        if (readOf.apply(query).isUrgent()) {
            urgent.add(query);
        } else {
            others.add(query);
            shedder.arrived(readOf.apply(query));
        }
    }

    int size() {
        return others.size() + urgent.size();
    }

    boolean isShedding(Read read, long nowNanos) {
        return shedder.sheds(read, nowNanos);
    }

    boolean isEmpty() {
        return others.isEmpty() && urgent.isEmpty();
    }

    /** Removes and returns the next query. If it is shed, it fails when the caller runs it. */
    T next(long nowNanos) {
        if (!urgent.isEmpty() && (aheadNanos < AHEAD_NANOS_MAX || others.isEmpty())) {
            return urgent.remove();
        }
        T query = others.remove();
        shedder.judge(readOf.apply(query), others.size(), nowNanos);
        return query;
    }

    /** Counts the time of a query that has run. */
    void spend(T query, long nanos) {
        aheadNanos += readOf.apply(query).isUrgent() ? nanos : -nanos;
        // Neither kind saves up time while it has no queries.
        if (others.isEmpty()) {
            aheadNanos = Math.min(0, aheadNanos);
        }
        if (urgent.isEmpty()) {
            aheadNanos = Math.max(0, aheadNanos);
        }
    }

    /** Lets the queries that meet the condition pass all others, except the urgent ones. */
    void prefer(Predicate<T> condition) {
        ArrayDeque<T> preferred = new ArrayDeque<>();
        others.removeIf(query -> condition.test(query) && preferred.add(query));
        preferred.descendingIterator().forEachRemaining(others::addFirst);
    }

    /** Removes and returns the queries that are cancelled or past their deadline. */
    List<T> takeLate(long nowNanos) {
        List<T> over = take(query -> readOf.apply(query).isOver(nowNanos));
        over.forEach(query -> shedder.noteRemoved(readOf.apply(query), nowNanos));
        return over;
    }

    /** Removes and returns the queries that meet the condition. */
    List<T> take(Predicate<T> condition) {
        List<T> taken = new ArrayList<>();
        others.removeIf(query -> condition.test(query) && taken.add(query));
        urgent.removeIf(query -> condition.test(query) && taken.add(query));
        return taken;
    }
}

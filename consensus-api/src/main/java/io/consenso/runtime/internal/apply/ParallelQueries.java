// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries on views, on a limited number of lanes. Only {@link #letOthersPass} changes their order. Thread-safe.
 */
final class ParallelQueries {
    private final ReplicaContext context;
    private final String label;

    // Guarded by this.
    private final ArrayDeque<Query> waiting = new ArrayDeque<>(0);
    private final List<Host.Lane> lanes = new ArrayList<>();
    private final ArrayDeque<Host.Lane> idle = new ArrayDeque<>(0);

    /** Whether a lane was woken that has not taken a query yet. It wakes the next one if there are more. */
    private boolean isStarting;

    /** Whether a query that is not of the application has arrived since {@link #letOthersPass}. */
    private boolean hasNewOthers;

    private boolean isStopped;

    /** A query with its view. Exactly one of {@link #run} and {@link #drop} is called. */
    interface Query {
        /** Returns whether the lane has then waited for callbacks. */
        boolean run();

        /** Returns whether its future can have callbacks of the application. */
        boolean isOfApplication();

        boolean isOver(long nowNanos);

        void drop();
    }

    /** @param label stands between the name of the replica and the number in the name of a lane */
    ParallelQueries(ReplicaContext context, String label) {
        this.context = context;
        this.label = label;
    }

    void submit(Query query) {
        synchronized (this) {
            if (!isStopped) {
                waiting.add(query);
                hasNewOthers |= !query.isOfApplication();
                wakeLane();
                return;
            }
        }
        query.drop();
    }

    private void wakeLane() {
        if (isStarting || waiting.isEmpty()) {
            return;
        }
        if (idle.isEmpty() && lanes.size() < context.options().parallelQueriesMax()) {
            Host.Lane another = context.host().lane(context.name() + label + (lanes.size() + 1));
            lanes.add(another);
            idle.push(another);
        }
        Host.Lane lane = idle.poll();
        if (lane != null) {
            isStarting = true;
            lane.defer(() -> work(lane));
        }
    }

    private void work(Host.Lane lane) {
        for (Query query = next(lane, true); query != null; query = next(lane, false)) {
            if (query.run()) {
                letOthersPass();
            }
        }
    }

    private synchronized @Nullable Query next(Host.Lane lane, boolean isFirst) {
        isStarting &= !isFirst;
        Query query = waiting.poll();
        if (query == null) {
            idle.push(lane);
        }
        wakeLane();
        return query;
    }

    /**
     * Moves the queries of remote clients and of the library to the front, so that they do not wait for callbacks. After a lane
     * has waited, the queries of the application run only as fast as those. A client of release 0.3 depends on this, because
     * it does not mark its renewals.
     */
    private synchronized void letOthersPass() {
        if (hasNewOthers) {
            hasNewOthers = false;
            ArrayDeque<Query> others = new ArrayDeque<>();
            waiting.removeIf(query -> !query.isOfApplication() && others.add(query));
            others.descendingIterator().forEachRemaining(waiting::addFirst);
        }
    }

    /** Drops the waiting queries that are cancelled or past their deadline. */
    void dropLate(long nowNanos) {
        drop(query -> query.isOver(nowNanos));
    }

    /** Drops all waiting queries, now and later. */
    void stop() {
        synchronized (this) {
            isStopped = true;
        }
        drop(query -> true);
    }

    private void drop(Predicate<Query> condition) {
        List<Query> dropped = new ArrayList<>();
        synchronized (this) {
            waiting.removeIf(query -> condition.test(query) && dropped.add(query));
        }
        dropped.forEach(Query::drop);
    }

    /** Waits for the running queries. Call {@link #stop} first. */
    void close() {
        List<Host.Lane> all;
        synchronized (this) {
            all = List.copyOf(lanes);
        }
        all.forEach(Host.Lane::close);
    }
}

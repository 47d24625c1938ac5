// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.core.request.Read;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs queries on views, on a limited number of lanes. Thread-safe.
 *
 * <p>Renewals have lanes of their own, because slow queries may keep all the others busy. With a limit of one query, they
 * only go first: they also pass through the view of the application, which may depend on that limit in place of a lock.
 */
final class ParallelQueries {
    private final ReplicaContext context;
    private final Pool ordinary;
    private final Pool renewals;

    // Guarded by this, like the pools.
    private final List<Host.Lane> lanes = new ArrayList<>();
    private boolean isStopped;

    /** A query with its view. Exactly one of {@link #run} and {@link #drop} is called. */
    interface Query {
        Read read();

        /** Returns whether the lane has then waited for callbacks. */
        boolean run();

        void drop();
    }

    /** Up to {@code parallelQueriesMax} lanes, and the queries that wait for them. */
    private final class Pool {
        /** Stands between the name of the replica and the number in the name of a lane. */
        private final String label;

        private final QueryOrder<Query> waiting;
        private final ArrayDeque<Host.Lane> idle = new ArrayDeque<>(0);
        private int size;

        /** Whether a lane was woken that has not taken a query yet. It wakes the next one if there are more. */
        private boolean isStarting;

        /** Whether a query that is not of the application has arrived since {@link #letOthersPass}. */
        private boolean hasNewOthers;

        Pool(String label, LocalRequests requests) {
            waiting = new QueryOrder<>(Query::read, requests);
            this.label = label;
        }

        void add(Query query) {
            waiting.add(query);
            hasNewOthers |= !query.read().isOfApplication();
            wakeLane();
        }

        private void wakeLane() {
            if (isStarting || waiting.isEmpty()) {
                return;
            }
            if (idle.isEmpty() && size < context.options().parallelQueriesMax()) {
                Host.Lane another = context.host().lane(context.name() + label + (size + 1));
                size++;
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
            Query query;
            long now = context.host().nanoTime();
            synchronized (ParallelQueries.this) {
                isStarting = false;
                query = next(lane, now);
            }
            while (query != null) {
                long start = now;
                boolean hasWaited = query.run();
                now = context.host().nanoTime();
                synchronized (ParallelQueries.this) {
                    waiting.spend(query, now - start);
                    if (hasWaited) {
                        letOthersPass();
                    }
                    query = next(lane, now);
                }
            }
        }

        private @Nullable Query next(Host.Lane lane, long nowNanos) {
            if (waiting.isEmpty()) {
                idle.push(lane);
                return null;
            }
            Query query = waiting.next(nowNanos);
            wakeLane();
            return query;
        }

        /**
         * Moves the queries of remote clients and of the library to the front, so that they do not wait for callbacks. After a
         * lane has waited, the queries of the application run only as fast as those.
         */
        private void letOthersPass() {
            if (hasNewOthers) {
                hasNewOthers = false;
                waiting.prefer(query -> !query.read().isOfApplication());
            }
        }
    }

    ParallelQueries(ReplicaContext context, LocalRequests requests) {
        this.context = context;
        ordinary = new Pool("-query-", requests);
        renewals = context.options().parallelQueriesMax() == 1 ? ordinary : new Pool("-renewal-", requests);
    }

    void submit(Query query) {
        synchronized (this) {
            if (!isStopped) {
                (query.read().renewsLease() ? renewals : ordinary).add(query);
                return;
            }
        }
        query.drop();
    }

    /** Drops the waiting queries that are cancelled or past their deadline. */
    void dropLate(long nowNanos) {
        drop(waiting -> waiting.takeLate(nowNanos));
    }

    /** Drops all waiting queries, now and later. */
    void stop() {
        synchronized (this) {
            isStopped = true;
        }
        drop(waiting -> waiting.take(_ -> true));
    }

    private void drop(Function<QueryOrder<Query>, List<Query>> take) {
        List<Query> dropped = new ArrayList<>();
        synchronized (this) {
            dropped.addAll(take.apply(ordinary.waiting));
            dropped.addAll(take.apply(renewals.waiting));
        }
        dropped.forEach(Query::drop);
    }

    /** Stops, and waits for the running queries. */
    void close() {
        stop();
        List<Host.Lane> all;
        synchronized (this) {
            all = List.copyOf(lanes);
        }
        all.forEach(Host.Lane::close);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.internal.flow.Shedder;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Applies a {@link Shedder} to one queue of queries, and reports its state. Not thread-safe. */
public final class QueryShedder {
    private static final long REPORT_NANOS = Duration.ofSeconds(2).toNanos();

    private final LocalRequests requests;
    private final Shedder shedder = new Shedder();

    // The queries that have run since the shedding began.
    private long sinceNanos;
    private long runs;

    /** Shared, because a stack trace can cost more than a query. */
    private ConsensusException.@Nullable Overloaded refusal;

    /** What the shedders of all queues of a replica have seen lately. Any thread. */
    public static final class Report {
        private volatile long backlogUntilNanos = Long.MIN_VALUE;
        private volatile long shedsUntilNanos = Long.MIN_VALUE;
        private volatile double runsPerSecond;

        /** Returns whether queries spend over a quarter of their timeout in a queue. */
        public boolean hasBacklog(long nowNanos) {
            return nowNanos < backlogUntilNanos;
        }

        /** Returns how many queries complete per second while others are shed, or else 0. */
        public double shedRate(long nowNanos) {
            return nowNanos < shedsUntilNanos ? runsPerSecond : 0;
        }
    }

    public QueryShedder(LocalRequests requests) {
        this.requests = requests;
    }

    public void arrived(Read read) {
        shedder.arrived(1, read.beganNanos);
    }

    /** Returns whether queries like this one are being shed. */
    public boolean sheds(Read read, long nowNanos) {
        return shedder.sheds(read.timeoutNanos(), nowNanos);
    }

    /** Marks the query whose turn has come, if it must not run. This many others wait behind it. */
    public void judge(Read read, int waiting, long nowNanos) {
        if (waiting > 0 && nowNanos - read.beganNanos > read.timeoutNanos() / 4) {
            requests.queryLoad().backlogUntilNanos = nowNanos + REPORT_NANOS;
        }
        if (!shedder.isShedding(nowNanos)) {
            sinceNanos = nowNanos;
            runs = 0;
        }
        // A late query runs unless it is refused here, because the sweep that fails it comes only now and then.
        if (read.future().isDone()) {
            noteRemoved(read, nowNanos);
        } else if (waiting > 0 && shedder.refuses(read.beganNanos, read.deadlineNanos, 1, nowNanos)) {
            refuse(read, nowNanos);
        } else {
            runs++;
            shedder.served(read.beganNanos, read.deadlineNanos, 1, 0, nowNanos);
        }
    }

    private void refuse(Read read, long nowNanos) {
        if (refusal == null) {
            refusal = new ConsensusException.Overloaded(
                    "more queries arrive than the state machine can answer in time; this one has not run");
        }
        read.refusal = refusal;
        requests.counts().refusals().increment();
        if (nowNanos > sinceNanos) {
            requests.queryLoad().runsPerSecond = 1e9 * (double) runs / (double) (nowNanos - sinceNanos);
            requests.queryLoad().shedsUntilNanos = nowNanos + Math.max(REPORT_NANOS, read.timeoutNanos() / 4);
        }
    }

    /** Notes a query that has left the queue because it is cancelled or late. */
    public void noteRemoved(Read read, long nowNanos) {
        if (read.isLate(nowNanos)) {
            // It has failed already, but its miss can begin the shedding.
            boolean _ = shedder.refuses(read.beganNanos, read.deadlineNanos, 1, nowNanos);
        }
    }
}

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

    public QueryShedder(LocalRequests requests) {
        this.requests = requests;
    }

    public void arrived() {
        shedder.arrived(1);
    }

    /** Returns whether queries like this one are being shed. */
    public boolean sheds(Read read, long nowNanos) {
        return shedder.sheds(read.timeoutNanos(), nowNanos);
    }

    /** Marks the query whose turn has come, if it must not run. This many others wait behind it. */
    public void judge(Read read, int waiting, long nowNanos) {
        if (waiting > 0 && nowNanos - read.beganNanos > read.timeoutNanos() / 4) {
            requests.reads().noteBacklog(nowNanos + REPORT_NANOS);
        }
        if (!shedder.isShedding(nowNanos)) {
            sinceNanos = nowNanos;
            runs = 0;
        }
        if (read.isOver(nowNanos)) {
            noteRemoved(read, nowNanos);
        } else if (waiting > 0 && shedder.refuses(read.beganNanos, read.deadlineNanos, 1, nowNanos)) {
            refuse(read, nowNanos);
        } else {
            runs++;
            shedder.served(read.beganNanos, read.deadlineNanos, 0, nowNanos);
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
            requests.reads()
                    .noteShed(
                            1e9 * (double) runs / (double) (nowNanos - sinceNanos),
                            nowNanos + Math.max(REPORT_NANOS, read.timeoutNanos() / 4));
        }
    }

    /** Notes a query that has left the queue because it is cancelled or late. */
    public void noteRemoved(Read read, long nowNanos) {
        if (read.isLate(nowNanos)) {
            // It has failed already, but its miss can begin the shedding.
            boolean unused = shedder.refuses(read.beganNanos, read.deadlineNanos, 1, nowNanos);
        }
    }
}

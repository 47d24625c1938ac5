// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides which queries of one queue fail without running. Under overload, each query would otherwise begin just before
 * its deadline, and none would succeed. Not thread-safe.
 *
 * <p>A missed deadline only starts a measurement, because its cause may be a stall that is over. Shedding begins if
 * queries still miss their deadlines after that, and the queue holds more than a timeout of work. The oldest queries then
 * fail, until the rest fits into three quarters of a timeout. An empty queue ends the shedding.
 */
public final class QueryShedder {
    private static final long WINDOW_NANOS = Duration.ofSeconds(2).toNanos();
    private static final int WINDOW_RUNS_MIN = 64;

    private final LocalRequests requests;
    private @Nullable Episode episode;

    /** The time since a miss. The gaps between the starts of queries reflect commands and parallel lanes, too. */
    private static final class Episode {
        private long endNanos = Long.MIN_VALUE;
        private long lastRunNanos = Long.MIN_VALUE;
        private long missedTimeoutNanos;
        private double gaps;
        private long sumNanos;

        /** Not part of the sum, because one slow query says nothing about the others. */
        private long longestNanos;

        /** Null until the shedding begins. Shared, because a stack trace can cost more than a query. */
        private ConsensusException.@Nullable Overloaded refusal;

        void countRun(long nowNanos) {
            if (lastRunNanos != Long.MIN_VALUE) {
                gaps++;
                sumNanos += Math.min(longestNanos, nowNanos - lastRunNanos);
                longestNanos = Math.max(longestNanos, nowNanos - lastRunNanos);
            }
            lastRunNanos = nowNanos;
            if (refusal != null && sumNanos > WINDOW_NANOS && gaps > WINDOW_RUNS_MIN) {
                gaps /= 2;
                sumNanos /= 2;
                longestNanos /= 2;
            }
        }

        double nanosFor(int queries) {
            return sumNanos / Math.max(1, gaps - 1) * queries;
        }
    }

    public QueryShedder(LocalRequests requests) {
        this.requests = requests;
    }

    /** Returns whether queries like this one are being shed. Misses of much shorter timeouts are no evidence for it. */
    public boolean isShedding(Read read) {
        return episode != null && episode.refusal != null && read.timeoutNanos() / 2 < episode.missedTimeoutNanos;
    }

    /** Marks the query whose turn has come, if it must not run. This many others wait behind it. */
    public void judge(Read read, int waiting, long nowNanos) {
        long timeout = read.timeoutNanos();
        boolean isOld = read.leftNanos(nowNanos) < timeout - timeout / 4;
        if (isOld && waiting > 0) {
            requests.reads().noteBacklog(nowNanos + WINDOW_NANOS);
        }
        noteRemoved(read, waiting, nowNanos);
        Episode current = episode;
        if (current == null || read.future().isDone() || read.refusal != null) {
            return;
        }
        if (isOld && isShedding(read) && current.nanosFor(waiting) > 0.75 * timeout) {
            read.refusal = current.refusal;
            current.endNanos = Math.max(current.endNanos, nowNanos + timeout);
            requests.counts().refusals().increment();
            requests.reads().noteShed(1e9 / current.nanosFor(1), nowNanos + WINDOW_NANOS + current.longestNanos);
        } else {
            current.countRun(nowNanos);
        }
    }

    /** Takes note of a query that has left the queue, while this many others wait. */
    public void noteRemoved(Read read, int waiting, long nowNanos) {
        if (episode != null && (waiting == 0 || nowNanos > episode.endNanos)) {
            episode = null;
        }
        if (waiting == 0 || !read.isLate(nowNanos)) {
            return;
        } else if (episode == null) {
            episode = new Episode();
        }
        long timeoutNanos = read.timeoutNanos();
        episode.missedTimeoutNanos = Math.max(episode.missedTimeoutNanos, timeoutNanos);
        episode.endNanos = Math.max(episode.endNanos, nowNanos + timeoutNanos);
        if (episode.refusal == null
                && episode.sumNanos > timeoutNanos / 20
                && episode.nanosFor(waiting) > timeoutNanos) {
            episode.refusal = new ConsensusException.Overloaded(
                    "more queries arrive than the state machine can answer in time; this one has not run");
        }
    }
}

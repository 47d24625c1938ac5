// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

/** Decides which requests one queue refuses, by the rule in the comment of this package. Not thread-safe. */
public final class Shedder {
    private static final long NEVER = Long.MAX_VALUE;

    /** Callers that keep a fixed number of requests open would be refused forever, even if all of them could succeed. */
    private static final int EPISODE_TIMEOUTS_MAX = 6;

    /** Since when each served request has had less than a tenth of its timeout left. */
    private long tightSinceNanos = NEVER;

    private long servedAtNanos;
    private long answerNanos;
    private long beganNanos;
    private long endNanos = Long.MIN_VALUE;

    /** The longest timeout that was missed in this episode. It says nothing about requests with a much longer one. */
    private long missedTimeoutNanos;

    /** How many old requests the latest arrivals may still displace. */
    private long displaceable;

    /** When the arrivals were last ahead of the service. Requests that have come since then are no part of the excess. */
    private long excessAtNanos;

    /** How many more requests were served than have arrived since then. */
    private long slack;

    public void arrived(int requests, long arrivedNanos) {
        displaceable += 2L * requests;
        slack -= requests;
        if (slack < 0 || !isShedding(arrivedNanos)) {
            slack = 0;
            excessAtNanos = arrivedNanos;
        }
    }

    /**
     * Notes a request that has had its turn, whether in time or not.
     *
     * @param tookNanos how long ago it has left the queue
     */
    public void served(long arrivedNanos, long deadlineNanos, long requests, long tookNanos, long nowNanos) {
        slack += requests;
        boolean isTight = deadlineNanos - nowNanos < (deadlineNanos - arrivedNanos) / 10;
        tightSinceNanos = isTight ? Math.min(tightSinceNanos, nowNanos) : NEVER;
        servedAtNanos = nowNanos;
        answerNanos = tookNanos;
    }

    /** Returns whether to refuse this request, which is the oldest one that waits. */
    public boolean refuses(long arrivedNanos, long deadlineNanos, int requests, long nowNanos) {
        long timeoutNanos = deadlineNanos - arrivedNanos;
        boolean isStanding = arrivedNanos < servedAtNanos && tightSinceNanos <= nowNanos - timeoutNanos / 20;
        long spareNanos = deadlineNanos - nowNanos - Math.min(answerNanos, timeoutNanos / 3);
        boolean isOutOfTime = isStanding && spareNanos <= 0;
        if (isOutOfTime && arrivedNanos >= excessAtNanos) {
            // By the counts, the queue has served requests as fast as they came since before this one arrived. Yet this
            // request is out of time, for example because requests have become more expensive. So the overload goes on.
            // Restart the count, so that all waiting requests are part of the excess and can be displaced.
            slack = 0;
            excessAtNanos = nowNanos;
        }
        boolean isOld = sheds(timeoutNanos, nowNanos)
                && nowNanos - arrivedNanos > timeoutNanos / 10
                && arrivedNanos < excessAtNanos;
        // The refusals after a stall end by themselves. Until they have lasted, only a request whose answer would come
        // near its deadline gives way.
        boolean isLasting = nowNanos - beganNanos > missedTimeoutNanos / 2;
        boolean isDisplaced = isOld && displaceable > 0 && (isLasting || spareNanos < timeoutNanos / 10);
        if (!isOutOfTime && !isDisplaced) {
            displaceable = isOld ? displaceable : 0;
            return false;
        }
        displaceable = Math.max(0, displaceable - requests);
        noteRefusal(isOutOfTime ? timeoutNanos : 0, nowNanos);
        return true;
    }

    /** Begins or prolongs an episode of shedding, because a request with this timeout was refused. */
    void noteRefusal(long timeoutNanos, long nowNanos) {
        if (!isShedding(nowNanos)) {
            beganNanos = nowNanos;
            missedTimeoutNanos = 0;
        }
        missedTimeoutNanos = Math.max(missedTimeoutNanos, timeoutNanos);
        boolean isOver = (nowNanos - beganNanos) / EPISODE_TIMEOUTS_MAX > missedTimeoutNanos;
        endNanos = isOver ? nowNanos : nowNanos + missedTimeoutNanos / 4;
    }

    public boolean isShedding(long nowNanos) {
        return nowNanos < endNanos;
    }

    /** Returns whether requests with this timeout are being shed. */
    public boolean sheds(long timeoutNanos, long nowNanos) {
        return isShedding(nowNanos) && timeoutNanos / 2 < missedTimeoutNanos;
    }
}

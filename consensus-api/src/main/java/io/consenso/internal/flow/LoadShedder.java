// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import io.consenso.internal.flow.SendWindow.Sample;

/**
 * Predicts which waiting commands would miss their deadlines. Not thread-safe.
 *
 * <p>It learns from <em>rounds</em>: the times from sending a batch to its answer, one after the other, for as long as the queue
 * is never empty. It refuses nothing before a few rounds have passed, and until a command is late or even the better of the
 * last two shows that the queue cannot be completed. So neither a burst that fits nor a single stall causes a refusal.
 * From then on, it judges by the worse round with a margin, because a command that barely misses its deadline
 * wastes its work.
 */
final class LoadShedder {
    private static final int ROUNDS_MIN = 3;
    private static final long NONE = Long.MAX_VALUE;

    private final long timeoutNanos;
    private int rounds;
    private long roundEnd = NONE;
    private long roundDeadlineNanos;
    private Sample newer = new Sample(1, 0, 0, 0);
    private Sample older = newer;
    private boolean isShedding;

    LoadShedder(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Forgets what it has learned, because the queue is empty or the leader is another one. */
    void reset() {
        rounds = 0;
        roundEnd = NONE;
        isShedding = false;
    }

    /** Notes a batch behind which other commands still wait. */
    void sent(long end, long deadlineNanos) {
        if (roundEnd == NONE) {
            roundEnd = end;
            roundDeadlineNanos = deadlineNanos;
        }
    }

    void answered(long end, Sample sample, long nowNanos) {
        if (end >= roundEnd) {
            roundEnd = NONE;
            older = newer;
            newer = sample;
            isShedding |= isSaturated() && nowNanos - roundDeadlineNanos > 0;
            rounds = Math.min(ROUNDS_MIN, rounds + 1);
        }
    }

    /** Begins to shed by this sample, because slow rounds would take too long to add up. */
    void begin(Sample sample) {
        if (!isShedding) {
            older = sample;
            newer = sample;
            rounds = ROUNDS_MIN;
            isShedding = true;
        }
    }

    boolean isSaturated() {
        return rounds == ROUNDS_MIN;
    }

    boolean isShedding() {
        return isShedding;
    }

    /** Returns whether to refuse the first of these waiting commands, given the time that it and the last one have left. */
    boolean refusesFirst(long firstLeftNanos, long lastLeftNanos, long commands, long bytes, boolean hasLoadEnded) {
        isShedding |= isSaturated()
                && firstLeftNanos < withMargin(Math.min(older.nanos(), newer.nanos()))
                && lastLeftNanos < nanosFor(commands, bytes);
        // If no younger command gains from the refusal, it comes only just in time to reach a remote client.
        return refusesBehind(0, 0, firstLeftNanos)
                && (!hasLoadEnded || !refusesBehind(0, 0, lastLeftNanos) || firstLeftNanos < withMargin(0));
    }

    /** Returns whether to refuse a command that would wait behind these. */
    boolean refusesBehind(long commands, long bytes, long leftNanos) {
        return isShedding && leftNanos - withMargin(Math.max(older.nanos(), newer.nanos())) < nanosFor(commands, bytes);
    }

    private long nanosFor(long commands, long bytes) {
        return Math.min(older.nanosFor(commands, bytes), newer.nanosFor(commands, bytes));
    }

    private long withMargin(long roundNanos) {
        return Math.min(roundNanos + roundNanos / 2 + timeoutNanos / 50, timeoutNanos - timeoutNanos / 10);
    }
}

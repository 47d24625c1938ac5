// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Limits the commands that one sender has under way: enough to keep the group busy, but much less than it completes in one
 * request timeout. Three limits apply together. Not thread-safe.
 *
 * <ul>
 *   <li>The state machine must be able to apply them in a twentieth of the timeout, plus three commits.
 *   <li>Links and disks must be able to carry their bytes in a fifth of the timeout, at the rate of the last answer.
 *   <li>Their number grows by a factor with each answer, because the next commands may cost more than the last ones. It
 *       shrinks if answers are slow for any other reason.
 * </ul>
 *
 * <p>A command that has expired keeps its place until it or a later one is answered, because its work may remain.
 */
final class SendWindow {
    private static final int GROWTH_MAX = 64;
    private static final long FIRST_BYTES = 2 << 20;
    private static final long BYTES_MIN = 32 << 10;
    private static final int BATCHES_MAX = 4_096;

    private final long timeoutNanos;
    private final ArrayDeque<Batch> batches = new ArrayDeque<>(2);

    // Totals since the start.
    private long sentCommands;
    private long sentBytes;
    private long answeredCommands;
    private long answeredBytes;

    private long activeAtNanos;
    private long applyNanos;
    private long commitNanos;

    /** The time of an answer that has waited for few bytes. A smaller window would not shorten it. */
    private long baseNanos;

    private long commandsMax = GROWTH_MAX;
    private long bytesMax = FIRST_BYTES;
    private Sample last = new Sample(0, 0, 1);

    /** What the group has completed between the sending of a command and its answer. */
    record Sample(long commands, long bytes, long nanos) {
        /** Returns how long more would take. Either their number or their length may be the limit, so it is the lower time. */
        long nanosFor(long moreCommands, long moreBytes) {
            return (long) ((double) nanos
                    * Math.min((double) moreCommands / (double) commands, (moreBytes + 1.0) / (bytes + 1.0)));
        }
    }

    /** Commands that were sent together, with the totals and what was under way afterwards. */
    private record Batch(
            long end,
            long sentAtNanos,
            long deadlineNanos,
            long sentCommands,
            long sentBytes,
            long commands,
            long bytes) {}

    SendWindow(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    void setTimes(long newApplyNanos, long newCommitNanos) {
        applyNanos = newApplyNanos;
        commitNanos = newCommitNanos;
    }

    /** Returns how long the state machine needs for the commands under way and these. */
    double workNanosWith(long moreCommands) {
        return (double) (sentCommands - answeredCommands + moreCommands) * (double) applyNanos;
    }

    /**
     * Returns how many commands the next batch may have. It gets half of the window, so that one batch is applied while the
     * other one is replicated.
     *
     * @param extraNanos how much more work than usual may wait for the state machine
     */
    long commandRoom(long extraNanos, long nowNanos) {
        if (batches.isEmpty() && nowNanos - activeAtNanos > timeoutNanos / 10) {
            // After a pause, the application may do something else.
            commandsMax = GROWTH_MAX;
        }
        long free = freeCommands(extraNanos);
        return free == 0 && mustProbe(nowNanos) ? 1 : free;
    }

    long freeCommands(long extraNanos) {
        long applicable = 1 + (timeoutNanos / 20 + 3 * commitNanos + extraNanos) / Math.max(1, applyNanos);
        // With slow commits, growing step by step would use up the deadline.
        long limit = commitNanos > timeoutNanos / 20 ? applicable : Math.min(applicable, commandsMax);
        long room = Math.min(limit - (sentCommands - answeredCommands), (applicable + 1) / 2);
        return byteRoom() > 0 ? Math.max(0, room) : 0;
    }

    long byteRoom() {
        return Math.min(bytesMax - (sentBytes - answeredBytes), bytesMax / 2);
    }

    /** Nobody repeats expired commands. If they were lost, only the answer to a later one frees their places. */
    private boolean mustProbe(long nowNanos) {
        return nowNanos - batches.getLast().deadlineNanos() >= 0 && nowNanos - activeAtNanos >= timeoutNanos / 10;
    }

    void sent(long end, long commands, long bytes, long deadlineNanos, long nowNanos) {
        sentCommands += commands;
        sentBytes += bytes;
        activeAtNanos = nowNanos;
        if (batches.size() == BATCHES_MAX) {
            // The totals of the new batch include it.
            batches.removeLast();
        }
        batches.add(new Batch(
                end,
                nowNanos,
                deadlineNanos,
                sentCommands,
                sentBytes,
                sentCommands - answeredCommands,
                sentBytes - answeredBytes));
    }

    /** Frees the places of the batches up to this position. Returns the last of them. */
    private @Nullable Batch remove(long end) {
        Batch removed = null;
        while (!batches.isEmpty() && batches.element().end() <= end) {
            removed = batches.remove();
            answeredCommands = removed.sentCommands();
            answeredBytes = removed.sentBytes();
        }
        return removed;
    }

    void forget(long end) {
        remove(end);
    }

    /** @param isSaturated whether the sender has lately had more commands than the group took */
    void answered(long end, boolean isSaturated, long nowNanos) {
        Batch batch = remove(end);
        if (batch != null) {
            activeAtNanos = nowNanos;
            last = new Sample(batch.commands(), batch.bytes(), Math.max(1, nowNanos - batch.sentAtNanos()));
            commandsMax = isSaturated || last.nanos() > timeoutNanos / 2
                    ? 1 + scale(last.commands(), timeoutNanos / 3)
                    : Math.max(GROWTH_MAX * last.commands(), commandsMax / 2);
            resizeBytes();
        }
    }

    private void resizeBytes() {
        if (last.bytes() <= 2 * BYTES_MIN || last.commands() == 1) {
            baseNanos = last.nanos();
        }
        // A few bytes say nothing about the bandwidth.
        bytesMax = last.bytes() < BYTES_MIN / 2
                ? Math.max(FIRST_BYTES, bytesMax / 2)
                : Math.max(
                        BYTES_MIN, scale(last.bytes(), Math.min(timeoutNanos / 2, timeoutNanos / 5 + 2 * baseNanos)));
    }

    /** Returns how much the group completes in this time, if it has completed this amount during the last sample. */
    private long scale(long amount, long nanos) {
        return (long) ((double) amount * Math.min(GROWTH_MAX, (double) nanos / (double) last.nanos()));
    }

    Sample last() {
        return last;
    }

    Capacity capacity() {
        return new Capacity(
                1e9 * (double) last.commands() / (double) last.nanos(),
                commitNanos < last.nanos() / 2 && workNanosWith(1) > last.nanos() / 32.0);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import io.consenso.internal.flow.SendWindow.Sample;

/**
 * How many bytes a sender may have under way: what links and disks carry in a seventh of the request timeout, at the rate of
 * the last answer. That time is longer where even a few bytes get slow answers. Not thread-safe.
 */
final class ByteLimit {
    /** Every sender may use this before it knows the bandwidth, and all of them may begin together. */
    private static final long FIRST_BYTES = 512 << 10;

    private static final long BYTES_MIN = 32 << 10;

    /** A limit below this shows a narrow link or a slow disk. */
    private static final long NARROW_BYTES = 2 << 20;

    private final long timeoutNanos;
    private long bytesMax = FIRST_BYTES;
    private boolean isOverloaded;
    private boolean hasPaused;
    private long smallSinceNanos;
    private long slowAtNanos;
    private long previousNanos;

    /** How long answers may take because the path is slow, or 0. Other senders must wait for that, too. */
    private long slowNanos;

    /** The time of an answer that has waited for few bytes. A smaller window would not shorten it. */
    private long baseNanos;

    /** The shortest time of an answer. Unlike the base, it rises only after a pause, not with the queues of others. */
    private long fastestNanos;

    ByteLimit(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Sets how long the first answer should take. */
    void expect(long nanos) {
        fastestNanos = nanos;
    }

    void paused() {
        hasPaused = true;
    }

    void halve() {
        bytesMax = Math.max(BYTES_MIN, bytesMax / 2);
    }

    /**
     * Returns the room in the next batch.
     *
     * @param exemptBytes the part of the used bytes that counts only under overload, when short queues matter more than busy
     *     links
     */
    long room(long usedBytes, long exemptBytes, long commands, double stretch, boolean isCostHidden) {
        long countedBytes = isOverloaded ? usedBytes : usedBytes - exemptBytes;
        // A single long command does not use up the first window.
        long limit = commands == 1 && bytesMax == FIRST_BYTES ? NARROW_BYTES : bytesMax;
        return Math.min((long) ((double) limit * stretch) - countedBytes, batchBytesMax(isCostHidden));
    }

    /** Returns whether a command or a batch has over twice the length at which a batch ends. */
    boolean isLong(long bytes, boolean isCostHidden) {
        return bytes > 2 * batchBytesMax(isCostHidden);
    }

    /** On a narrow path, short batches keep all links and disks busy at the same time. */
    private long batchBytesMax(boolean isCostHidden) {
        boolean isNarrow = isOverloaded || (bytesMax < NARROW_BYTES && bytesMax != FIRST_BYTES);
        return bytesMax / (isNarrow && !isCostHidden ? 8 : 2);
    }

    /** An overdue answer shows a narrow link before there is a sample. */
    boolean isClogged(long usedBytes, long ageNanos, boolean isCostHidden) {
        return usedBytes > FIRST_BYTES / 2 && ageNanos > targetNanos(isCostHidden);
    }

    void answered(Sample last, boolean isGroupOverloaded, boolean isCostHidden, long nowNanos) {
        boolean isShort = last.bytes() < BYTES_MIN / 2;
        fastestNanos = hasPaused && isShort ? last.nanos() : Math.min(fastestNanos, last.nanos());
        hasPaused = false;
        if (last.bytes() <= 3 * BYTES_MIN || last.commands() == 1) {
            baseNanos = last.nanos();
        }
        isOverloaded = isGroupOverloaded;
        watchPath(last, nowNanos);
        // Part of the time is the latency of the path, which more bytes would not prolong. A lone command does not show
        // which part, and all senders would begin a peak with far too large windows.
        long latencyNanos = isOverloaded || last.commands() == 1 ? 0 : Math.min(fastestNanos, last.spanNanos()) * 4 / 5;
        long carried =
                (long) ((double) last.bytes() * (double) last.spanNanos() / (double) (last.spanNanos() - latencyNanos));
        // If an answer is far quicker than the one before, a disk may have written most of its bytes with the earlier
        // ones.
        boolean isOutlier = last.nanos() < previousNanos / 4;
        previousNanos = last.nanos();
        if (isShort && !isOverloaded) {
            // A few bytes say nothing about the bandwidth.
            bytesMax = Math.max(FIRST_BYTES, bytesMax / 2);
        } else if (!isOutlier) {
            bytesMax = Math.max(BYTES_MIN, last.scale(carried, targetNanos(isCostHidden)));
        }
    }

    /**
     * If even the smallest window stays slow, the time does not depend on the bytes, and the window itself prolongs the
     * overload. It then allows slower answers: for a few timeouts, and beyond that for as long as this avoids the overload.
     */
    private void watchPath(Sample last, long nowNanos) {
        if (!isOverloaded || bytesMax > 2 * BYTES_MIN) {
            smallSinceNanos = nowNanos;
        }
        boolean isStuck = bytesMax == BYTES_MIN && nowNanos - smallSinceNanos > timeoutNanos;
        if ((isStuck || (slowNanos > 0 && !isOverloaded)) && last.spanNanos() > timeoutNanos / 7) {
            slowNanos =
                    isStuck ? Math.min(timeoutNanos / 2, Math.max(timeoutNanos / 3, last.nanos() * 5 / 4)) : slowNanos;
            slowAtNanos = nowNanos;
        } else if ((nowNanos - slowAtNanos) / 6 >= timeoutNanos) {
            slowNanos = 0;
        }
    }

    /** Returns how long answers should take. It must exceed what even an almost empty window needs. */
    private long targetNanos(boolean isCostHidden) {
        long neededNanos = isOverloaded
                ? Math.min(timeoutNanos, 2 * fastestNanos)
                : Math.max(3 * fastestNanos, Math.min(timeoutNanos / 3, 3 * baseNanos));
        // A primary works in turns, so a command also waits for the entry before its own.
        return Math.max(Math.max(timeoutNanos / 7, slowNanos), isCostHidden ? 2 * neededNanos : neededNanos);
    }
}

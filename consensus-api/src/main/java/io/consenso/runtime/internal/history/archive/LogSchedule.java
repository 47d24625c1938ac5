// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.runtime.internal.core.loop.LoopTask;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a replica looks at the archive, and up to which entry it copies. A leader copies all that it has
 * committed, also after it has stepped down. Another member only looks, to learn which log it may drop. If the archive
 * stands still, it copies too: the leader may lack the option, the access, or the entries.
 *
 * <p>Loop lane only, unless a method says otherwise.
 */
final class LogSchedule {
    private static final long NEVER = LoopTask.NEVER;
    private static final long CHECK_NANOS_MIN = Duration.ofSeconds(10).toNanos();
    private static final long URGENT_NANOS = Duration.ofMillis(200).toNanos();

    /** A group that has not been busy for so many checks writes its heartbeat that much less often. */
    private static final int IDLE_CHECKS = 6;

    private final long intervalNanos;
    private final long checkNanos;
    private boolean isLeader;
    private long committed;
    private volatile long archived;

    /** The entry up to which this replica must copy. */
    private volatile long owedTo;

    /** No entry that the archive lacks was committed before this time. */
    private volatile long behindSinceNanos = NEVER;

    // The commit index at the beginning of a round, until the archive has reached it.
    private long markIndex;
    private long markNanos;

    private long roundAtNanos;
    private long listAtNanos = Long.MIN_VALUE;
    private long stalledSinceNanos = NEVER;
    private boolean standsIn;
    private long writesUntilNanos = Long.MIN_VALUE;
    private boolean hasHeartbeat;
    private boolean wasIdle;

    /** When the leader last changed, or had entries for two rounds in a row. A single command does not count. */
    private long busyAtNanos;

    LogSchedule(Duration interval, long nowNanos) {
        // Multiples of a longer one could overflow.
        intervalNanos = Math.min(interval.toNanos(), Duration.ofDays(365).toNanos());
        checkNanos = Math.max(CHECK_NANOS_MIN, 2 * intervalNanos);
        roundAtNanos = nowNanos;
    }

    void observe(boolean leads, long commitIndex, long nowNanos) {
        if (commitIndex > committed || leads != isLeader) {
            committed = Math.max(committed, commitIndex);
            hasHeartbeat = false;
            if (leads || isLeader) {
                owedTo = committed;
            }
            if (committed > archived && behindSinceNanos == NEVER) {
                behindSinceNanos = nowNanos;
            }
        }
        if (leads != isLeader) {
            isLeader = leads;
            busyAtNanos = nowNanos;
            listAtNanos = Long.MIN_VALUE;
            stalledSinceNanos = NEVER;
            standsIn = false;
        }
    }

    /** Returns when the next round is due. {@code isAwaited} tells whether the log could be compacted after it. */
    long dueAt(boolean hasFullBatch, boolean isAwaited) {
        long usualNanos = isLeader ? intervalNanos : checkNanos;
        if (archived >= committed) {
            boolean isQuiet = roundAtNanos - busyAtNanos >= checkNanos * IDLE_CHECKS;
            long pause = hasHeartbeat ? checkNanos * (isQuiet ? IDLE_CHECKS : 1) : intervalNanos;
            return isLeader ? roundAtNanos + pause : NEVER;
        } else if (owes() && (hasFullBatch || !isLeader || archived < markIndex)) {
            return roundAtNanos;
        } else if (isAwaited) {
            // The longer the archive stands still, the less often it is asked.
            long stalledNanos = stalledSinceNanos == NEVER ? 0 : roundAtNanos - stalledSinceNanos;
            return roundAtNanos + Math.min(usualNanos, Math.max(URGENT_NANOS, stalledNanos));
        }
        return Math.max(roundAtNanos, behindSinceNanos) + usualNanos;
    }

    /** Plans a round. The time of the group is empty unless the whole log is committed. */
    LogCopier.Round begin(OptionalLong groupMillis, long nowNanos) {
        roundAtNanos = nowNanos;
        if (archived >= markIndex) {
            markIndex = committed;
            markNanos = nowNanos;
        }
        boolean lists = !isLeader || nowNanos >= listAtNanos;
        listAtNanos = lists ? nowNanos + checkNanos : listAtNanos;
        boolean isIdle = isLeader && archived >= committed;
        hasHeartbeat |= isIdle;
        busyAtNanos = isIdle || wasIdle ? busyAtNanos : nowNanos;
        wasIdle = isIdle;
        return new LogCopier.Round(lists, isLeader || owes() ? owedTo : 0, isIdle ? groupMillis : OptionalLong.empty());
    }

    /** Takes the result of a round. Returns true if this replica has copied in place of the leader. */
    boolean reached(long index, long nowNanos) {
        boolean hasMoved = index != archived;
        archived = index;
        if (archived >= committed) {
            behindSinceNanos = NEVER;
        } else if (archived >= markIndex || behindSinceNanos == NEVER) {
            behindSinceNanos = markNanos;
        }
        boolean hasStoodIn = standsIn && !owes();
        if (hasStoodIn) {
            standsIn = false;
            writesUntilNanos = nowNanos + checkNanos;
        }
        if (archived >= committed || owes()) {
            stalledSinceNanos = NEVER;
        } else if (hasMoved || stalledSinceNanos == NEVER) {
            stalledSinceNanos = nowNanos;
        } else if (roundAtNanos - stalledSinceNanos >= checkNanos * 3 / 4) {
            owedTo = committed;
            standsIn = true;
        }
        return hasStoodIn;
    }

    /** Records that the archive lacks an entry of this age, which may be from before the start. */
    void lacks(long ageMillis, long nowNanos) {
        long known = behindSinceNanos;
        if (known != NEVER && ageMillis > 0) {
            behindSinceNanos = Math.min(known, nowNanos - TimeUnit.MILLISECONDS.toNanos(ageMillis));
        }
    }

    /** Starts the wait for the leader anew, because it has probably met the same failure. */
    void failed() {
        stalledSinceNanos = NEVER;
        if (standsIn) {
            standsIn = false;
            owedTo = 0;
        }
    }

    /** Returns whether this replica leads, or has recently copied in place of the leader. */
    boolean isWriter(long nowNanos) {
        return isLeader || nowNanos < writesUntilNanos;
    }

    /** Returns whether this replica has entries to copy. Any thread. */
    boolean owes() {
        return archived < owedTo;
    }

    long owedTo() {
        return owedTo;
    }

    /** Returns the last entry that is known to be archived, or 0. Any thread. */
    long archived() {
        return archived;
    }

    /** Returns the age of the oldest entry that this replica must still copy. Any thread. */
    long lagNanos(long nowNanos) {
        long since = behindSinceNanos;
        return owes() && since != NEVER ? nowNanos - since : 0;
    }

    /** Returns whether the lag needs an operator. Any thread. */
    boolean isLate(long nowNanos) {
        return lagNanos(nowNanos) > 3 * checkNanos;
    }
}

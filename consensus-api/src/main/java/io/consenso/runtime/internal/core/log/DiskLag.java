// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.internal.race.Racy;

/**
 * Tells the engine of a leader how long its disk lags: it completes no write, although the other replicas have committed
 * all entries that the write in progress may carry. The engine hands over after an election timeout.
 *
 * <p>Equally slow disks lag behind each other by up to the duration of a write, and a new leader would not help. Twice
 * the time that a commit takes therefore does not count. Loop lane only.
 */
public final class DiskLag {
    private static final long NONE = -1;
    private static final String HINT = "other threads read it only to name what commands wait for";

    private final ReplicaLog log;
    private final long electionTimeoutNanos;

    @Racy(HINT)
    private long lastIndex;

    @Racy(HINT)
    private long commitIndex;

    // One entry at a time is timed from its append to its commit.
    private long timedIndex = NONE;

    @Racy(HINT)
    private long timedSince;

    private long commitNanos = NONE;

    private boolean isLagging;
    private long diskMovedAt;

    /** The last entry when the disk last moved. The write in progress has no later one. */
    private long writingIndex;

    private long lagNanos;
    private long countedUntil;

    public DiskLag(ReplicaLog log, long electionTimeoutNanos) {
        this.log = log;
        this.electionTimeoutNanos = electionTimeoutNanos;
    }

    /** Reports the lag, if there is one. Call it after the inputs of a run. */
    public void report(Engine<?> engine, long nowNanos) {
        // A write without a sync can begin and end at the same reading of the clock.
        isLagging = isLagging && !log.isWritten() && diskMovedAt == lastMoveOfDisk(nowNanos);
        if (isLagging) {
            // After a pause of the process, the report of a completed write may still be on its way.
            lagNanos += Math.min(nowNanos - countedUntil, electionTimeoutNanos / 2);
            countedUntil = nowNanos;
            if (lagNanos > 2 * commitNanos) {
                engine.blockedByDisk(lagNanos - 2 * commitNanos);
            }
        }
    }

    /** Follows the engine after a poll. Returns when the loop must run again. */
    public long afterPoll(Progress progress, long newLastIndex, long nowNanos) {
        if (progress.role() == Role.LEADER) {
            timeCommits(progress.commitIndex(), newLastIndex, nowNanos);
            if (!isLagging && commitNanos != NONE) {
                detect(progress.commitIndex(), newLastIndex, nowNanos);
            }
        } else {
            isLagging = false;
            timedIndex = NONE;
            commitNanos = NONE;
        }
        lastIndex = newLastIndex;
        commitIndex = progress.commitIndex();
        return isLagging ? nowNanos + electionTimeoutNanos / 4 : Long.MAX_VALUE;
    }

    /** Returns whether this leader has begun to time no entry after this time. Any thread, as a hint. */
    public boolean isStillSince(long nanos) {
        return timedSince < nanos;
    }

    /** Returns whether the last poll has left uncommitted entries. Any thread, as a hint. */
    public boolean hasUncommitted() {
        return lastIndex > commitIndex;
    }

    private void timeCommits(long newCommitIndex, long newLastIndex, long nowNanos) {
        if (timedIndex != NONE && newCommitIndex >= timedIndex) {
            timedIndex = NONE;
            commitNanos = nowNanos - timedSince;
        }
        if (timedIndex == NONE && newLastIndex > lastIndex) {
            timedIndex = newLastIndex;
            timedSince = nowNanos;
        }
    }

    private void detect(long newCommitIndex, long newLastIndex, long nowNanos) {
        boolean hasMoved = diskMovedAt != lastMoveOfDisk(nowNanos);
        if (hasMoved) {
            diskMovedAt = lastMoveOfDisk(nowNanos);
            writingIndex = newLastIndex;
        }
        boolean isOvertaken = (hasMoved || newCommitIndex > commitIndex) && newCommitIndex >= writingIndex;
        if (isOvertaken && !log.isWritten() && log.tail().isUnsyncedBelow(newCommitIndex)) {
            isLagging = true;
            lagNanos = 0;
            countedUntil = nowNanos;
            // The last timed entry may be older than the slowness of the disks.
            commitNanos = Math.max(commitNanos, nowNanos - diskMovedAt);
        }
    }

    private long lastMoveOfDisk(long nowNanos) {
        return nowNanos - log.hangingNanos(nowNanos);
    }
}

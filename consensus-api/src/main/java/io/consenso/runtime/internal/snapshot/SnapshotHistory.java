// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.SharedPace;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Extent;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Reason;
import java.time.Duration;

/** Remembers what {@link SnapshotPolicy} and {@link LogRetention} must know of earlier snapshots. Apply lane only. */
final class SnapshotHistory {
    /** A turn takes 2 s of an hour, and the same share of a shorter interval. */
    private static final int TURNS_PER_INTERVAL = 1_800;

    private static final long TURN_NANOS_MAX = Duration.ofSeconds(2).toNanos();

    private final Backoff retry = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(10));
    private SnapshotPolicy policy;
    private Marks marks = new Marks(Extent.NONE, Extent.NONE);
    private Marks marksBefore = marks;
    private LogLengths lengths = LogLengths.EMPTY;
    private long disregardedIndex;
    private long advisedIndex;
    private long snapshotBytes;
    private long writtenBytes;
    private long sinceNanos;
    private boolean isInProgress;
    private boolean hasFailed;
    private boolean isEarly;
    private boolean hasTurn;

    /** The positions of the last captured state, and of the same or an older one after which peers may need the log. */
    private record Marks(Extent captured, Extent keptFrom) {}

    SnapshotHistory(ReplicaOptions options, long nowNanos) {
        policy = new SnapshotPolicy(options, 0);
        sinceNanos = nowNanos;
    }

    void shiftAmong(Membership members, PeerId self) {
        double before = members.voters().headSet(self).size();
        policy = new SnapshotPolicy(policy.options(), before / members.voters().size());
    }

    /** Notes that an entry changes no state, so that it alone causes no snapshot after the interval. */
    void disregard(long index) {
        if (index - 1 <= marks.captured().index()) {
            disregardedIndex = index;
        }
    }

    void advised(long index) {
        advisedIndex = index;
    }

    /**
     * Extends an interval that is over until the turn of this group, so that the groups of a node do not take their
     * snapshots at once. If the turns take over a quarter of the interval, further groups share them.
     */
    void awaitTurn(SharedPace pace, long appliedIndex, long nowNanos) {
        if (!hasTurn && !isInProgress && !hasFailed && hasNewEntries(appliedIndex) && isIntervalOver(nowNanos)) {
            hasTurn = true;
            long interval = policy.intervalNanos();
            long delay = pace.reserve(Math.min(TURN_NANOS_MAX, interval / TURNS_PER_INTERVAL));
            sinceNanos = nowNanos - interval + delay % Math.max(1, interval / 4);
        }
    }

    /** Records that a snapshot begins, and returns which log stays before it. */
    LogRetention begin(Reason reason, Extent at, boolean isServed, long nowNanos) {
        isInProgress = true;
        hasTurn = false;
        isEarly = reason == Reason.ADVICE || (reason == Reason.RETRY && isEarly);
        sinceNanos = nowNanos;
        lengths = lengths.and(at.index(), at.bytes());
        Extent keptFrom =
                LogRetention.forPeers(marks.keptFrom(), marks.captured(), at, isServed, isOverdue(at.bytes()));
        long from = isEarly ? advisedIndex : LogRetention.beforeTrailing(policy.options(), marks.captured(), at);
        marksBefore = marks;
        marks = new Marks(at, keptFrom);
        return new LogRetention(policy.options(), lengths, from, keptFrom.index(), isEarly);
    }

    void finished(long nowNanos) {
        isInProgress = false;
        hasFailed = false;
        retry.reset();
        sinceNanos = nowNanos;
    }

    /** Records that capturing or writing has failed. The pause until the next attempt doubles with each failure. */
    void failed(long nowNanos) {
        isInProgress = false;
        marks = marksBefore;
        if (hasFailed) {
            retry.grow();
        }
        hasFailed = true;
        sinceNanos = nowNanos;
    }

    void restored(Extent at, long nowNanos) {
        advisedIndex = 0;
        hasTurn = false;
        lengths = LogLengths.restoredAt(at.index(), at.bytes());
        marks = new Marks(at, at);
        marksBefore = marks;
        sinceNanos = nowNanos;
    }

    /** Records the length of the newest snapshot. Its links cost nothing to write, but take time to fetch. */
    void setLength(long bytes, long linkedBytes) {
        snapshotBytes = bytes;
        writtenBytes = bytes - linkedBytes;
    }

    boolean isInProgress() {
        return isInProgress;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    boolean isAdvised() {
        return advisedIndex > marks.captured().index();
    }

    boolean isLarge() {
        return policy.ifLarge(writtenBytes) > 0;
    }

    boolean isOverdue(long appliedBytes) {
        return policy.isOverdue(appliedBytes - marks.keptFrom().bytes(), snapshotBytes);
    }

    Extent logLimit(long appliedBytes) {
        return policy.logLimit(marks.captured(), appliedBytes, writtenBytes);
    }

    boolean hasNewEntries(long appliedIndex) {
        return appliedIndex > Math.max(marks.captured().index(), disregardedIndex);
    }

    boolean isIntervalOver(long nowNanos) {
        return nowNanos - sinceNanos >= policy.intervalNanos();
    }

    long pauseNanos() {
        return hasFailed ? retry.pauseNanos() : policy.intervalNanos();
    }

    long pauseLeftNanos(long nowNanos) {
        return pauseNanos() - (nowNanos - sinceNanos);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.node.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedSet;

/**
 * Decides when the next snapshot is due: after a number of entries, a number of bytes or a time since the last one.
 * Apply lane only.
 *
 * <p>The replicas of a group should not capture their states at the same entry. Each replica therefore shifts its
 * intervals by a different fraction. For entries and bytes, which are counted from the beginning of the log, a snapshot
 * is due each time the shifted count passes a multiple of the interval.
 *
 * <p>A large snapshot is replaced only when the log has grown by about its length, or after the time. Otherwise
 * the disk would write much more for snapshots than for the log.
 *
 * <p>An <i>early</i> snapshot is due only because the storage wants to drop old entries. It removes no other entries.
 */
public final class SnapshotTrigger {
    public static final long LOOK_AGAIN_NANOS = Duration.ofSeconds(1).toNanos();

    private final ReplicaOptions options;
    private final PeerId self;
    private final boolean hasFounders;
    private double share;
    private long appliedIndex;
    private long disregardedIndex;
    private long appliedBytes;
    private Marks marks = Marks.at(Extent.NONE);
    private Marks marksBefore = marks;
    private LogLengths lengths = LogLengths.EMPTY;
    private long snapshotLength;
    private long linkedBytes;
    private long sinceNanos;
    private boolean inProgress;
    private boolean isRetry;
    private long wantedIndex;
    private boolean isEarly;
    private final Backoff retry = new Backoff(Duration.ofSeconds(10), Duration.ofMinutes(10));

    /** The length of the log from its beginning to a position. */
    private record Extent(long index, long bytes) {
        static final Extent NONE = new Extent(0, 0);
    }

    /**
     * Two positions in the log.
     *
     * @param captured the position of the last captured state
     * @param keptFrom the position of the same or an older snapshot; the log after it may be kept for peers
     */
    private record Marks(Extent captured, Extent keptFrom) {
        static Marks at(Extent extent) {
            return new Marks(extent, extent);
        }
    }

    public SnapshotTrigger(ReplicaOptions options, PeerId self, Optional<Membership> founders, long nowNanos) {
        this.options = options;
        this.self = self;
        hasFounders = founders.isPresent();
        share = founders.map(members -> shareBefore(self, members.voters())).orElse(0.0);
        sinceNanos = nowNanos;
    }

    /** Reports the members at the applied position. A replica that was started without founders takes its shift from them. */
    public void onMembers(Membership members) {
        if (!hasFounders && members.isVoter(self)) {
            share = shareBefore(self, members.voters());
        }
    }

    private static double shareBefore(PeerId self, SortedSet<PeerId> voters) {
        return (double) voters.headSet(self).size() / voters.size();
    }

    public void applied(long index, long logBytes) {
        appliedIndex = index;
        appliedBytes = logBytes;
    }

    /** Notes that an entry changes no state, so that it alone causes no snapshot after the interval. */
    public void disregard(long index) {
        if (index - 1 <= marks.captured().index()) {
            disregardedIndex = index;
        }
    }

    /** Makes an early snapshot due, unless a snapshot contains the entry at this index. */
    public void wantUpTo(long index) {
        wantedIndex = Math.min(index, appliedIndex);
    }

    /** Lets the watch wait until the length of the log can make a snapshot due. Only time makes one due before. */
    void aim(ApplyLane.Watch watch, long nowNanos) {
        Extent from = marks.captured();
        if (isRetry || isDue(nowNanos)) {
            watch.from(0, 0);
        } else if (appliedBytes - from.bytes() < distanceMin()) {
            watch.from(Long.MAX_VALUE, from.bytes() + distanceMin());
        } else {
            watch.from(
                    endOfInterval(options.snapshotEntries(), from.index()),
                    endOfInterval(options.snapshotBytes(), from.bytes()));
        }
    }

    private long endOfInterval(long interval, long from) {
        return from + interval - (from + (long) (interval * share)) % interval;
    }

    /**
     * Returns whether a snapshot must be taken now. If so, it counts as started.
     *
     * @param asked whether the application has requested a snapshot
     * @param isServed whether a peer needs the newest snapshot or the log after it
     */
    public boolean begin(boolean asked, boolean isServed, long nowNanos) {
        if (inProgress || (!asked && !isDue(nowNanos))) {
            return false;
        }
        inProgress = true;
        isEarly = !asked && !isRegularlyDue(nowNanos) && (isEarly || !isRetry);
        marksBefore = marks;
        Extent applied = new Extent(appliedIndex, appliedBytes);
        lengths = lengths.and(appliedIndex, appliedBytes);
        if (isOverdue()) {
            marks = Marks.at(applied);
        } else {
            // A peer may begin to fetch the newest snapshot while the next one is written.
            marks = new Marks(applied, isServed ? marks.keptFrom() : marks.captured());
        }
        sinceNanos = nowNanos;
        return true;
    }

    /**
     * The part of the log that stays after a snapshot.
     *
     * @param trailingFrom the entries after this index always stay
     * @param servedFrom the entries after this index stay if a peer needs them
     * @param large says what else stays if the snapshot turns out to be large
     * @param isEarly whether the snapshot is an early one
     */
    public record Kept(long trailingFrom, long servedFrom, TrailingLog large, boolean isEarly) {}

    /** Returns what stays after the snapshot that has just begun. Assumes that recent entries have the same size. */
    public Kept kept() {
        Extent before = marksBefore.captured();
        long entryBytes = (appliedBytes - before.bytes()) / Math.max(1, appliedIndex - before.index());
        long trailing = Math.min(options.trailingEntries(), options.trailingBytesMax() / Math.max(1, entryBytes));
        long from = isEarly ? wantedIndex : Math.max(0, appliedIndex - trailing);
        return new Kept(from, marks.keptFrom().index(), new TrailingLog(options, lengths), isEarly);
    }

    public boolean isInProgress() {
        return inProgress;
    }

    /** Returns whether a snapshot is due, unless one is in progress. */
    public boolean isDue(long nowNanos) {
        if (isRetry) {
            return nowNanos - sinceNanos >= retry.pauseNanos();
        }
        return wantedIndex > marks.captured().index() || isRegularlyDue(nowNanos);
    }

    private boolean isRegularlyDue(long nowNanos) {
        boolean isLogLong =
                isComplete(options.snapshotEntries(), marks.captured().index(), appliedIndex)
                        || isComplete(options.snapshotBytes(), marks.captured().bytes(), appliedBytes);
        boolean isWorthWriting = appliedBytes - marks.captured().bytes() >= distanceMin();
        return (isLogLong && isWorthWriting) || (hasNewEntries() && nowNanos - sinceNanos >= intervalNanos());
    }

    /** Returns whether the newest snapshot is large, not counting its links. */
    public boolean isLarge() {
        return distanceMin() > 0;
    }

    /** Returns how many bytes of log must be between two snapshots. */
    private long distanceMin() {
        return ifLarge(snapshotLength - linkedBytes);
    }

    private long ifLarge(long bytes) {
        return bytes > options.largeSnapshotBytes() ? staggered(bytes) : 0;
    }

    /** Reports how many bytes of the newest snapshot are links. They cost nothing to write, but take time to fetch. */
    public void linked(long bytes) {
        linkedBytes = bytes;
    }

    private boolean isComplete(long interval, long from, long to) {
        long ahead = (long) (interval * share);
        return (to + ahead) / interval > (from + ahead) / interval;
    }

    private boolean hasNewEntries() {
        return appliedIndex > Math.max(marks.captured().index(), disregardedIndex);
    }

    private long intervalNanos() {
        return staggered(options.snapshotInterval().toNanos());
    }

    private long staggered(long interval) {
        return interval - (long) (interval * share / 4);
    }

    /**
     * Returns whether the log that is kept for peers has reached its maximum size. The next snapshot must then not wait
     * for the peers any longer.
     */
    public boolean isOverdue() {
        // The log of two large snapshots may have been written before the peer began.
        return appliedBytes - marks.keptFrom().bytes() - 2 * ifLarge(snapshotLength) >= options.catchUpBytesMax();
    }

    /** Returns whether a snapshot will become due after some time, without further entries. */
    public boolean isArmed() {
        return !inProgress && (isRetry || hasNewEntries());
    }

    /**
     * Returns the time until a snapshot becomes due. If that time has passed but no snapshot was started, returns the
     * time until the next check.
     */
    public long intervalLeftNanos(long nowNanos) {
        long interval = isRetry ? retry.pauseNanos() : intervalNanos();
        return Math.max(sinceNanos + interval - nowNanos, Math.min(interval, LOOK_AGAIN_NANOS));
    }

    /** Reports that the snapshot, or a newer one, is durable and has this length. */
    public void finished(long length, long nowNanos) {
        snapshotLength = length;
        inProgress = false;
        isRetry = false;
        retry.reset();
        sinceNanos = nowNanos;
    }

    /**
     * Reports that capturing or writing the snapshot has failed. A new one is due after a pause, which doubles with
     * each failure.
     */
    public void failed(long nowNanos) {
        inProgress = false;
        marks = marksBefore;
        if (isRetry) {
            retry.grow();
        }
        isRetry = true;
        sinceNanos = nowNanos;
    }

    /** Reports that the state was restored from a snapshot of this length. */
    public void restored(long index, long bytes, long length, long nowNanos) {
        snapshotLength = length;
        appliedIndex = index;
        appliedBytes = bytes;
        wantedIndex = 0;
        lengths = LogLengths.EMPTY.and(index, bytes);
        marks = Marks.at(new Extent(index, bytes));
        marksBefore = marks;
        sinceNanos = nowNanos;
    }
}

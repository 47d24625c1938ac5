// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.runtime.ReplicaOptions;
import java.util.function.Predicate;

/**
 * Decides when a snapshot begins and when it is written. All methods are pure functions.
 *
 * @param shift the fraction, from 0 to 1, by which this replica shifts its intervals. It differs between the voters, so
 *     that they do not capture their states at the same entry.
 */
public record SnapshotPolicy(ReplicaOptions options, double shift) {
    /** What the decisions depend on. {@link StateCapture} defines each fact. */
    enum Fact {
        /** A caller, a repair, a check of files or the storage waits for a snapshot. */
        REQUESTED,
        CLOSING,
        LOG_LONG,
        INTERVAL_OVER,
        /** The storage would like to drop an entry that no snapshot contains. */
        ADVISED,
        FAILED,
        RETRY_PAUSE,
        /** The log that is kept for peers has reached its maximum size. */
        OVERDUE,
        IN_PROGRESS,
        STATE_UNAVAILABLE,
        /** The state may be wrong, and another build can reach the right one only from the last snapshot. */
        SUSPECT,
        /** Replicas differ, or outcomes from before the start have no seal yet. */
        UNCONFIRMED,
        SEAL_LATE,
        /** A peer needs the newest snapshot or the log after it. */
        PEER_CATCHES_UP,
        /** A peer fetches the newest snapshot, and would have to begin again with the next one. */
        PEER_FETCHES,
        STORAGE_WAITS,
        UNCHANGED,
        LARGE,
        /** This build cannot read its log, so the former one must apply that log again. */
        UNREADABLE_LOG
    }

    enum Reason {
        NONE,
        CLOSE,
        REQUEST,
        SCHEDULE,
        RETRY,
        ADVICE
    }

    enum Decision {
        BEGIN,
        /** No snapshot begins now, but time alone may change that. */
        WAIT,
        /** No snapshot begins before another entry or event. A closing replica stops without one. */
        SKIP
    }

    /** The length of the log from its beginning to a position. */
    record Extent(long index, long bytes) {
        static final Extent NONE = new Extent(0, 0);
        static final Extent ENDLESS = new Extent(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    static Reason reason(Predicate<Fact> is) {
        if (is.test(Fact.CLOSING)) {
            return Reason.CLOSE;
        } else if (is.test(Fact.REQUESTED)) {
            return Reason.REQUEST;
        } else if (is.test(Fact.RETRY_PAUSE)) {
            return Reason.NONE;
        } else if (is.test(Fact.LOG_LONG) || is.test(Fact.INTERVAL_OVER)) {
            return Reason.SCHEDULE;
        }
        return is.test(Fact.FAILED) ? Reason.RETRY : is.test(Fact.ADVISED) ? Reason.ADVICE : Reason.NONE;
    }

    static Decision decide(Reason reason, Predicate<Fact> is) {
        if (!mayCapture(is) || (is.test(Fact.SEAL_LATE) && waitsForSeal(is))) {
            return Decision.SKIP;
        } else if (reason == Reason.NONE || is.test(Fact.IN_PROGRESS)) {
            return Decision.WAIT;
        }
        boolean disturbsPeer = (reason == Reason.REQUEST || reason == Reason.CLOSE)
                ? (is.test(Fact.PEER_FETCHES) && !is.test(Fact.STORAGE_WAITS))
                : is.test(Fact.PEER_CATCHES_UP);
        if (reason == Reason.CLOSE) {
            boolean isUseful = !disturbsPeer && !is.test(Fact.UNCHANGED) && !is.test(Fact.LARGE);
            return isUseful && !is.test(Fact.UNREADABLE_LOG) ? Decision.BEGIN : Decision.SKIP;
        }
        return disturbsPeer && !is.test(Fact.OVERDUE) ? Decision.WAIT : Decision.BEGIN;
    }

    /** A requested snapshot needs no confirmation, because a repair may need it before anything can commit. */
    static boolean mayCapture(Predicate<Fact> is) {
        return !is.test(Fact.STATE_UNAVAILABLE)
                && !is.test(Fact.SUSPECT)
                && (is.test(Fact.REQUESTED) || is.test(Fact.OVERDUE) || !is.test(Fact.UNCONFIRMED));
    }

    /** A snapshot that is needed does not wait, because the seal needs a quorum and space in the log. */
    static boolean waitsForSeal(Predicate<Fact> is) {
        return !is.test(Fact.REQUESTED) && !is.test(Fact.OVERDUE) && !is.test(Fact.CLOSING);
    }

    /**
     * Returns whether options that postpone snapshots turn them off, and do not merely make them rare. Only the interval
     * decides, because a quiet application never reaches the other limits.
     */
    public static boolean isTurnedOff(ReplicaOptions options) {
        return options.snapshotInterval().toDays() >= 7;
    }

    /** Returns whether a closing replica asks its apply lane for a last snapshot. */
    public static boolean asksAtClose(ReplicaOptions options, boolean reliesOnLog, boolean canWait, boolean isHealthy) {
        return options.snapshotOnClose() && !reliesOnLog && canWait && isHealthy;
    }

    /** An early snapshot pays only if it also covers the entries that the storage advises to drop next. */
    static boolean paysEarly(long advisedIndex, long unneededIndex, long appliedIndex, long lastIndex) {
        return advisedIndex <= unneededIndex && appliedIndex - advisedIndex >= (lastIndex - advisedIndex) / 2;
    }

    /**
     * Returns the limit of the log, which is long once it has reached either number. That happens when a shifted count
     * passes a multiple of its interval. After a large snapshot, the log must first grow by about the written bytes.
     * Otherwise the disk would write much more for snapshots than for the log.
     */
    Extent logLimit(Extent captured, long appliedBytes, long writtenBytes) {
        long bytesMin = captured.bytes() + ifLarge(writtenBytes);
        return appliedBytes < bytesMin
                ? new Extent(Long.MAX_VALUE, bytesMin)
                : new Extent(
                        endOfInterval(options.snapshotEntries(), captured.index()),
                        endOfInterval(options.snapshotBytes(), captured.bytes()));
    }

    /** A shift of 1 equals none, and would overflow with an interval of {@code Long.MAX_VALUE}. */
    private long endOfInterval(long interval, long from) {
        return from + (interval - (from + (long) (interval * (shift % 1))) % interval);
    }

    long intervalNanos() {
        return staggered(options.snapshotInterval().toNanos());
    }

    /** The log of two large snapshots may have been written before the peer began, and does not count. */
    boolean isOverdue(long keptBytes, long snapshotBytes) {
        return keptBytes - 2 * ifLarge(snapshotBytes) >= options.catchUpBytesMax();
    }

    /** Returns about the length of a large snapshot, and 0 for any other. */
    long ifLarge(long bytes) {
        return bytes > options.largeSnapshotBytes() ? staggered(bytes) : 0;
    }

    private long staggered(long interval) {
        return interval - (long) (interval * shift / 4);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredLeaseClock;
import org.jspecify.annotations.Nullable;

/**
 * The time of lease timers: a counter of nanoseconds that depends only on the log. Apply lane only, unless a method says
 * otherwise.
 *
 * <p>While the group has lease timers, a leader stamps its entries with its monotonic clock. The counter advances only
 * between two consecutive stamps of one leadership, by their difference. Any other stamp is a <em>restart</em>: each
 * lease gets its whole time again from there. So the time without a leader never counts.
 *
 * <p>A stamp also has the counter that its leader had applied, and only leases up to that value fire. The leader has
 * thus committed an entry after they ended. A leader that is cut off cannot do that, so its late entries end no lease.
 */
public final class LeaseClock {
    /** The next stamp is a restart. */
    private static final long NO_LEADERSHIP = 0;

    private final LeaseTime local;
    private volatile long nanos;
    private volatile long leadership = NO_LEADERSHIP;
    private long stampNanos;
    private long restartedAtNanos;

    // Of the current entry.
    private boolean isStamped;
    private long confirmedNanos;

    /** The local time at which the counter had its value, or a later one. */
    private long appliedAtNanos;

    LeaseClock(LeaseTime local) {
        this.local = local;
    }

    /** Adds two times, of which the second is not negative. A sum that is too large means never. */
    static long plus(long time, long duration) {
        long sum = time + duration;
        return sum < time ? Long.MAX_VALUE : sum;
    }

    void beginEntry(@Nullable LeaseStamp stamp) {
        isStamped = stamp != null;
        if (stamp == null) {
            return;
        }
        if (stamp.getLeadership() != leadership || leadership == NO_LEADERSHIP) {
            restartedAtNanos = nanos;
            stampNanos = stamp.getNanos();
            leadership = stamp.getLeadership();
        } else if (stamp.getNanos() > stampNanos) {
            nanos = plus(nanos, stamp.getNanos() - stampNanos);
            stampNanos = stamp.getNanos();
        }
        confirmedNanos = Math.min(nanos, stamp.getConfirmedNanos());
        appliedAtNanos = local.leaseNanos();
    }

    /** Records that a call has set a lease timer. Without a stamp, its beginning is unknown, so a restart must follow. */
    void leaseBegan() {
        if (!isStamped) {
            leadership = NO_LEADERSHIP;
        }
    }

    /** Returns the counter. Any thread. */
    long nanos() {
        return nanos;
    }

    /** Returns the leadership whose next stamp advances the counter. Any thread. */
    long leadership() {
        return leadership;
    }

    /** Any thread. */
    long localNanos() {
        return local.leaseNanos();
    }

    /** Returns whether the current entry may end a lease at this value of the counter. */
    boolean hasConfirmed(long dueNanos) {
        return isStamped && dueNanos <= confirmedNanos;
    }

    /** Returns the earliest end of any lease of this length. */
    long earliestEnd(long leaseNanos) {
        return plus(restartedAtNanos, leaseNanos);
    }

    /** Returns the local time at which a lease with this end needs the next stamp. */
    long toLocal(long dueNanos) {
        return leadership == NO_LEADERSHIP || dueNanos <= nanos
                ? Long.MIN_VALUE
                : plus(appliedAtNanos, dueNanos - nanos);
    }

    void capture(SnapshotHeader.Builder header) {
        if (nanos != 0 || leadership != NO_LEADERSHIP) {
            header.setLeaseClock(StoredLeaseClock.newBuilder()
                    .setNanos(nanos)
                    .setRestartedAtNanos(restartedAtNanos)
                    .setLeadership(leadership)
                    .setStampNanos(stampNanos));
        }
    }

    void restore(StoredLeaseClock stored) {
        nanos = stored.getNanos();
        restartedAtNanos = stored.getRestartedAtNanos();
        leadership = stored.getLeadership();
        stampNanos = stored.getStampNanos();
        isStamped = false;
        appliedAtNanos = local.leaseNanos();
    }
}

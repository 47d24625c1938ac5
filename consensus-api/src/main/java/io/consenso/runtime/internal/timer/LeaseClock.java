// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredLeaseClock;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The time of lease timers: a counter of nanoseconds that depends only on the log. Apply lane only, unless a method
 * says otherwise.
 *
 * <p>While the group has lease timers, a leader stamps its entries with its monotonic clock. The counter advances only
 * between two consecutive stamps of one leadership, by their difference. Any other stamp is a <em>restart</em>: each
 * lease gets its whole time again from there. So the time without a leader never counts.
 *
 * <p>A stamp also has the counter that its leader had applied, and only leases up to that value fire. The leader has
 * thus committed an entry after these leases ended. A leader that is cut off cannot do that, so its late entries end no
 * lease.
 *
 * <p>Frequent restarts must not keep a lease for ever. The <em>proven time</em> adds up what each leadership has
 * confirmed of its own part of the counter. A lease no longer begins again once three times its length is proven. The
 * whole counter cannot serve as this measure: it includes the time of leaders that were cut off, and in Multi-Paxos
 * that time can overlap the time of later entries.
 */
final class LeaseClock {
    /** The next stamp is a restart. */
    private static final long NO_LEADERSHIP = 0;

    /** How long a new leader waits at first before it records its time. */
    private static final long RECORD_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private final LeaseTime local;
    private volatile long nanos;
    private volatile long leadership = NO_LEADERSHIP;
    private long stampNanos;
    private long restartedAtNanos;
    private long provenNanos;

    /** The part of the counter that was not proven at the last restart, and so never will be. */
    private long unprovenNanos;

    /**
     * Whether the last restart was a change of leader. An idle leader then records its time, because another change may
     * follow.
     */
    private boolean hasLeaderChanged;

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
            unprovenNanos = nanos - provenNanos;
            hasLeaderChanged = leadership != NO_LEADERSHIP;
            stampNanos = stamp.getNanos();
            leadership = stamp.getLeadership();
        } else if (stamp.getNanos() > stampNanos) {
            nanos = plus(nanos, stamp.getNanos() - stampNanos);
            stampNanos = stamp.getNanos();
        }
        confirmedNanos = Math.min(nanos, stamp.getConfirmedNanos());
        provenNanos = Math.max(provenNanos, confirmedNanos - unprovenNanos);
        appliedAtNanos = local.leaseNanos();
    }

    /**
     * Records that a call has set a lease timer. If the entry has no stamp, the beginning of the lease is unknown, so a
     * restart must follow.
     */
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

    /** Returns the proven time from which a lease that begins now no longer begins again. */
    long restartLimit(long leaseNanos) {
        return plus(plus(plus(nanos - unprovenNanos, leaseNanos), leaseNanos), leaseNanos);
    }

    /** Returns the end of a lease after the restarts so far. */
    long endOf(Timer lease) {
        return provenNanos >= lease.restartLimitNanos()
                ? lease.due()
                : Math.max(lease.due(), plus(restartedAtNanos, lease.leaseNanos()));
    }

    /** Returns the local time at which a lease with this end needs the next stamp. */
    long toLocal(long dueNanos) {
        if (leadership == NO_LEADERSHIP || dueNanos <= nanos) {
            return Long.MIN_VALUE;
        }
        // The pauses double, and each stamp proves the one before it. So a quarter of the time counts, or more.
        long pauseNanos = hasLeaderChanged ? Math.max(RECORD_NANOS_MIN, nanos - restartedAtNanos) : Long.MAX_VALUE;
        return plus(appliedAtNanos, Math.min(dueNanos - nanos, pauseNanos));
    }

    void capture(SnapshotHeader.Builder header) {
        if (nanos != 0 || leadership != NO_LEADERSHIP) {
            header.setLeaseClock(StoredLeaseClock.newBuilder()
                    .setNanos(nanos)
                    .setRestartedAtNanos(restartedAtNanos)
                    .setProvenNanos(provenNanos)
                    .setUnprovenNanos(unprovenNanos)
                    .setLeaderChanged(hasLeaderChanged)
                    .setLeadership(leadership)
                    .setStampNanos(stampNanos));
        }
    }

    void restore(StoredLeaseClock stored) {
        nanos = stored.getNanos();
        restartedAtNanos = stored.getRestartedAtNanos();
        provenNanos = stored.getProvenNanos();
        unprovenNanos = stored.getUnprovenNanos();
        hasLeaderChanged = stored.getLeaderChanged();
        leadership = stored.getLeadership();
        stampNanos = stored.getStampNanos();
        isStamped = false;
        appliedAtNanos = local.leaseNanos();
    }
}

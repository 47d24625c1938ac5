// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.runtime.internal.time.Timer.Kind;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredTimer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which timers of a group fire in an entry. That depends only on the log. Apply lane only, unless a method says
 * otherwise.
 *
 * <p>A restart of the {@link LeaseClock} touches no timer. A lease from before it moves to its new end when its former
 * end is reached.
 */
public final class Timers {
    /** For each kind. Leases that move count, too. */
    private static final int PER_ENTRY_MAX = 1_000;

    private final TimerSet set;
    private final LeaseClock leases;
    private long nextNumber;
    private volatile long count;
    private volatile boolean hasLeases;

    // Of the current entry.
    private long numberLimit;
    private int timersLeft;
    private int leasesLeft;

    Timers(TimerSet set, LeaseClock leases) {
        this.set = set;
        this.leases = leases;
    }

    /** Returns the name as it is after a snapshot. UTF-8 has no unpaired surrogates. */
    public static String storedName(String name) {
        return Bytes.ofUtf8(name).toUtf8();
    }

    /** Returns a timer for {@link #put}. Throws {@link ConsensusException.Rejected} if it exceeds a limit. */
    public Timer create(String name, long atMillis, Bytes command) {
        return create(name, Kind.LOG_TIME, atMillis, 0, command);
    }

    /** Does the same for a lease that begins in the current entry. Call {@link #leaseBegan} if the call returns. */
    public Timer createLease(String name, long leaseMillis, Bytes command) {
        long leaseNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, leaseMillis));
        return create(name, Kind.LEASE, LeaseClock.plus(leases.nanos(), leaseNanos), leaseNanos, command);
    }

    public void leaseBegan() {
        leases.leaseBegan();
    }

    private Timer create(String name, Kind kind, long due, long leaseNanos, Bytes command) {
        long length = (long) Bytes.ofUtf8(name).length() + command.length();
        if (length > Effects.BYTES_MAX) {
            throw new ConsensusException.Rejected("a timer has " + length + " bytes; at most " + Effects.BYTES_MAX);
        }
        // A slice would keep a whole entry in memory.
        Timer timer = new Timer(name, kind, due, nextNumber++, leaseNanos, Bytes.wrap(command.toArray()));
        set.requireRoom(timer);
        return timer;
    }

    /** Sets or removes the timer with this name. Returns the former one. */
    public @Nullable Timer put(String name, @Nullable Timer timer) {
        return timer == null ? set.remove(name) : set.put(timer);
    }

    public void beginEntry(@Nullable LeaseStamp stamp) {
        leases.beginEntry(stamp);
        numberLimit = nextNumber;
        timersLeft = PER_ENTRY_MAX;
        leasesLeft = PER_ENTRY_MAX;
    }

    /** Removes and returns the next timer that fires in this entry. One that the entry has set waits for the next. */
    public @Nullable Timer pollDue(long timeMillis) {
        Timer first = timersLeft > 0 ? set.first(Kind.LOG_TIME) : null;
        if (first != null && first.due() <= timeMillis && first.number() < numberLimit) {
            timersLeft--;
            return set.remove(first.name());
        }
        timersLeft = 0;
        return pollLease();
    }

    private @Nullable Timer pollLease() {
        while (leasesLeft-- > 0) {
            Timer lease = set.first(Kind.LEASE);
            if (lease == null || !leases.hasConfirmed(lease.due()) || lease.number() >= numberLimit) {
                break;
            }
            long end = leases.earliestEnd(lease.leaseNanos());
            if (end <= lease.due()) {
                return set.remove(lease.name());
            }
            // With a new number, because a snapshot keeps only the order of the timers.
            set.put(new Timer(lease.name(), Kind.LEASE, end, nextNumber++, lease.leaseNanos(), lease.command()));
        }
        return null;
    }

    /** Returns the log time at which the first timer fires, or {@link Long#MAX_VALUE}. */
    long firstMillis() {
        Timer first = set.first(Kind.LOG_TIME);
        return first == null ? Long.MAX_VALUE : first.due();
    }

    /** Returns the {@link LeaseTime} at which a lease needs an entry, or {@link Long#MAX_VALUE}. */
    long firstLeaseNanos() {
        Timer first = set.first(Kind.LEASE);
        return first == null ? Long.MAX_VALUE : leases.toLocal(first.due());
    }

    void publish() {
        // Most groups have no timers, and so write nothing here.
        if (count != 0 || set.count() != 0) {
            count = set.count();
            hasLeases = set.first(Kind.LEASE) != null;
        }
    }

    /** Returns the number of timers of both kinds at a recent position. Any thread. */
    public long count() {
        return count;
    }

    /** Any thread. */
    boolean hasLeases() {
        return hasLeases;
    }

    public void capture(SnapshotHeader.Builder header) {
        set.all().forEachOrdered(timer -> header.addTimers(encode(timer)));
        leases.capture(header);
    }

    private static StoredTimer.Builder encode(Timer timer) {
        StoredTimer.Builder stored = StoredTimer.newBuilder()
                .setName(timer.name())
                .setCommand(UnsafeByteOperations.unsafeWrap(timer.command().asByteBuffer()));
        return timer.kind() == Kind.LEASE
                ? stored.setLeaseNanos(timer.leaseNanos()).setDueNanos(timer.due())
                : stored.setAtMillis(timer.due());
    }

    public void restore(SnapshotHeader header) {
        set.clear();
        leases.restore(header.getLeaseClock());
        for (StoredTimer stored : header.getTimersList()) {
            Bytes command = Bytes.wrap(stored.getCommand().toByteArray());
            set.put(
                    stored.hasLeaseNanos()
                            ? create(
                                    stored.getName(), Kind.LEASE, stored.getDueNanos(), stored.getLeaseNanos(), command)
                            : create(stored.getName(), stored.getAtMillis(), command));
        }
    }
}

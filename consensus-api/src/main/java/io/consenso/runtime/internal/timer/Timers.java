// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.ReplicatedState;
import io.consenso.WaitingTimer;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.timer.Timer.Kind;
import io.consenso.runtime.proto.LeaseStamp;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredDiskTimers;
import io.consenso.runtime.proto.StoredTimer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which timers of a group fire in an entry. That depends only on the log. Apply lane only, unless a method says
 * otherwise.
 *
 * <p>A restart of the {@link LeaseClock} touches no timer. A lease from before the restart moves to its new end when
 * its former end is reached.
 */
public final class Timers {
    /** How many timers of each kind fire in one entry. A lease that only moves to a later end counts too. */
    private static final int PER_ENTRY_MAX = 1_000;

    /** The due time of a parked timer. It is not the largest one, which applications use for "never". */
    public static final long PARKED_MILLIS = Long.MAX_VALUE - 0xDEAD;

    private static final int PAGE_COUNT_MAX = 256;
    private static final long PAGE_BYTES = 1 << 20;

    private final TimerSet heap;
    private final LeaseClock leases;
    private TimerStore set;
    private long nextNumber;
    private volatile long count;
    private volatile boolean hasLeases;

    // Of the current entry.
    private long numberLimit;
    private int timersLeft;
    private int leasesLeft;

    Timers(TimerSet heap, LeaseClock leases) {
        this.heap = heap;
        set = heap;
        this.leases = leases;
    }

    /** Returns the timers of a snapshot, for listing them without a replica; see {@link #restore}. */
    public static Timers ofSnapshot(SnapshotHeader header, @Nullable ReservedRows rows) {
        Timers timers = new Timers(new TimerSet(), new LeaseClock(() -> 0));
        timers.restore(header, rows);
        return timers;
    }

    /** Returns the name as it is after a snapshot. UTF-8 has no unpaired surrogates. */
    public static String storedName(String name) {
        return Bytes.ofUtf8(name).toUtf8();
    }

    /** Returns a timer for {@link #put}. Throws {@link ConsensusException.Rejected} if it exceeds a limit. */
    public Timer create(String name, long atMillis, Bytes command) {
        return create(name, Kind.LOG_TIME, atMillis, 0, 0, command);
    }

    /**
     * Returns a lease timer for {@link #put} that begins in the current entry. Call {@link #leaseBegan} if the call
     * returns.
     */
    public Timer createLease(String name, long leaseMillis, Bytes command) {
        long leaseNanos = TimeUnit.MILLISECONDS.toNanos(Math.max(0, leaseMillis));
        long due = LeaseClock.plus(leases.nanos(), leaseNanos);
        return create(name, Kind.LEASE, due, leaseNanos, leases.restartLimit(leaseNanos), command);
    }

    public void leaseBegan() {
        leases.leaseBegan();
    }

    private Timer create(String name, Kind kind, long due, long leaseNanos, long restartLimitNanos, Bytes command) {
        long length = (long) Bytes.ofUtf8(name).length() + command.length();
        if (length > Effects.BYTES_MAX) {
            throw new ConsensusException.Rejected("a timer has " + length + " bytes; at most " + Effects.BYTES_MAX);
        }
        // A slice would keep a whole entry in memory.
        Timer timer =
                new Timer(name, kind, due, nextNumber++, leaseNanos, restartLimitNanos, Bytes.wrap(command.toArray()));
        set.requireRoom(timer);
        return timer;
    }

    /** Sets a timer, in place of the one with its name, until {@link #endCall}. */
    public void put(Timer timer) {
        set.put(timer);
    }

    /** Removes a timer, until {@link #endCall}. Returns whether there was one with this name. */
    public boolean remove(String name) {
        return set.remove(name);
    }

    /** Keeps or undoes the changes of a call. */
    public void endCall(boolean hasReturned) {
        if (hasReturned) {
            set.commit();
        } else {
            set.rollBack();
        }
    }

    /** Keeps the timers in these rows, until a snapshot is restored. */
    public void moveTo(ReservedRows rows) {
        if (set instanceof TimerSet) {
            set = new DiskTimers(rows, StoredDiskTimers.getDefaultInstance());
            heap.all().forEachOrdered(this::store);
            heap.clear();
        }
    }

    private void store(Timer timer) {
        set.put(timer);
        set.commit();
    }

    private Timer take(Timer timer) {
        set.remove(timer.name());
        set.commit();
        return timer;
    }

    /** Keeps a timer that has just fired, until {@link #resumeParked}. A lease has ended, so it becomes a plain timer. */
    void park(Timer timer) {
        reschedule(timer, PARKED_MILLIS);
    }

    /** Makes the parked timers due, in their order and before the timers that have become due since. */
    public void resumeParked() {
        List<Timer> page = parkedFrom(0);
        while (!page.isEmpty()) {
            page.forEach(timer -> reschedule(timer, 0));
            page = parkedFrom(page.getLast().number() + 1);
        }
    }

    private List<Timer> parkedFrom(long number) {
        try (Stream<Timer> parked = set.dueAt(PARKED_MILLIS, number)) {
            return parked.limit(PAGE_COUNT_MAX).toList();
        }
    }

    private void reschedule(Timer timer, long atMillis) {
        store(new Timer(timer.name(), Kind.LOG_TIME, atMillis, nextNumber++, 0, 0, timer.command()));
    }

    public void beginEntry(@Nullable LeaseStamp stamp) {
        leases.beginEntry(stamp);
        numberLimit = nextNumber;
        timersLeft = PER_ENTRY_MAX;
        leasesLeft = PER_ENTRY_MAX;
    }

    /**
     * Removes and returns the next timer that fires in this entry. A timer that this entry has set waits for the next
     * entry.
     */
    @Nullable
    Timer pollDue(long timeMillis) {
        Timer first = timersLeft > 0 ? set.first(Kind.LOG_TIME) : null;
        if (first != null && first.due() <= timeMillis && first.number() < numberLimit) {
            timersLeft--;
            return take(first);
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
            long end = leases.endOf(lease);
            if (end == lease.due()) {
                return take(lease);
            }
            // The limit may include time that its leader never confirmed, and that will not be proven now.
            long restartLimit = Math.min(lease.restartLimitNanos(), leases.restartLimit(lease.leaseNanos()));
            // With a new number, because a snapshot keeps only the order of the timers.
            store(new Timer(
                    lease.name(), Kind.LEASE, end, nextNumber++, lease.leaseNanos(), restartLimit, lease.command()));
        }
        return null;
    }

    /** Returns the timer of this kind that fires next. Call it between the calls of the state machine. */
    public @Nullable Timer first(Kind kind) {
        return set.first(kind);
    }

    /** Returns the timer that fires after this one among those of its kind, unless finding it needs the disk. */
    public @Nullable Timer nextInMemory(Timer timer) {
        return set.nextInMemory(timer);
    }

    /** Returns whether a timer is due at most so many milliseconds after the current entry, which has this log time. */
    public boolean isDueWithin(Timer timer, long logMillis, long millis) {
        return timer.kind() == Kind.LEASE
                ? timer.due() <= LeaseClock.plus(leases.nanos(), TimeUnit.MILLISECONDS.toNanos(millis))
                : timer.due() <= logMillis + millis;
    }

    /** Returns the log time at which the first timer fires, or {@link Long#MAX_VALUE}. */
    long firstMillis() {
        Timer first = set.first(Kind.LOG_TIME);
        return first == null || first.due() == PARKED_MILLIS ? Long.MAX_VALUE : first.due();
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

    Stream<Timer> all() {
        return set.all();
    }

    /** Returns the next timers by name; see {@code Replica.timers}. */
    public List<WaitingTimer> page(String prefix, @Nullable String after) {
        List<WaitingTimer> page = new ArrayList<>();
        Iterator<Timer> named = set.named(storedName(prefix), after, PAGE_COUNT_MAX);
        for (long bytes = 0; bytes < PAGE_BYTES && page.size() < PAGE_COUNT_MAX && named.hasNext(); ) {
            Timer timer = named.next();
            boolean isLease = timer.kind() == Kind.LEASE;
            long millis = isLease ? TimeUnit.NANOSECONDS.toMillis(timer.leaseNanos()) : timer.due();
            page.add(new WaitingTimer(timer.name(), isLease, millis, timer.command()));
            bytes += timer.size();
        }
        return List.copyOf(page);
    }

    /** Returns the timers in a form that is equal on all replicas, wherever they keep them. */
    public ReplicatedState.Snapshot digestible() {
        return set.digestible();
    }

    public void capture(SnapshotHeader.Builder header) {
        set.capture(header);
        if (header.hasDiskTimers()) {
            header.getDiskTimersBuilder().setNextNumber(nextNumber);
        }
        leases.capture(header);
    }

    /** Replaces all timers. The rows must be given if the snapshot has timers on disk. */
    public void restore(SnapshotHeader header, @Nullable ReservedRows rows) {
        heap.clear();
        set = heap;
        if (header.hasDiskTimers()) {
            set = new DiskTimers(Objects.requireNonNull(rows), header.getDiskTimers());
            nextNumber = header.getDiskTimers().getNextNumber();
        }
        leases.restore(header.getLeaseClock());
        header.getTimersList().forEach(stored -> store(decode(stored)));
    }

    private Timer decode(StoredTimer stored) {
        Bytes command = Bytes.wrap(stored.getCommand().toByteArray());
        return stored.hasLeaseNanos()
                ? create(
                        stored.getName(),
                        Kind.LEASE,
                        stored.getDueNanos(),
                        stored.getLeaseNanos(),
                        stored.getRestartLimitNanos(),
                        command)
                : create(stored.getName(), stored.getAtMillis(), command);
    }
}

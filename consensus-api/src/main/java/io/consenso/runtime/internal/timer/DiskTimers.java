// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.ReplicatedState;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.ReservedRows.Family;
import io.consenso.internal.disk.RowChecksum;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredDiskTimers;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stores timers in the database of the state. Each has a row under its {@link TimerKey}, and one that leads from its name
 * to that key. The changes of a call wait in the heap until it has returned.
 */
final class DiskTimers implements TimerStore {
    /** Lets a call cancel all timers that the heap can have, and set as many. */
    private static final long CALL_BYTES_MAX = 2L * Effects.TIMER_BYTES_MAX;

    /** No text in UTF-8 has this byte. */
    private static final byte ABOVE_TEXT = (byte) 0xFF;

    private final ReservedRows rows;
    private final NextTimers byLogTime;
    private final NextTimers byLeaseTime;
    private long count;

    private Map<String, Change> changes = new HashMap<>();
    private long changedBytes;

    /**
     * What has happened to a name since the last commit.
     *
     * @param stored the timer on disk
     * @param timer the one that replaces it
     */
    private record Change(
            @Nullable TimerKey stored, @Nullable Timer timer, long bytes) {}

    DiskTimers(ReservedRows rows, StoredDiskTimers stored) {
        this.rows = rows;
        count = stored.getCount();
        byLogTime = new NextTimers(rows, Timer.Kind.LOG_TIME, ifAny(stored.getFirstMillis()));
        byLeaseTime = new NextTimers(rows, Timer.Kind.LEASE, ifAny(stored.getFirstLeaseNanos()));
    }

    private OptionalLong ifAny(long firstDue) {
        return count == 0 ? OptionalLong.empty() : OptionalLong.of(firstDue);
    }

    @Override
    public void requireRoom(Timer timer) {
        requireRoom(timer.name(), timer.size());
    }

    private void requireRoom(String name, long bytes) {
        Change earlier = changes.get(name);
        if (changedBytes + bytes - (earlier == null ? 0 : earlier.bytes()) > CALL_BYTES_MAX) {
            throw new ConsensusException.Rejected("a command can set and cancel at most " + CALL_BYTES_MAX
                    + " bytes of timers; this one has changed " + changes.size());
        }
    }

    @Override
    public void put(Timer timer) {
        Change earlier = changes.get(timer.name());
        change(timer.name(), new Change(earlier == null ? find(timer.name()) : earlier.stored(), timer, timer.size()));
    }

    @Override
    public boolean remove(String name) {
        Change earlier = changes.get(name);
        TimerKey stored = earlier == null ? find(name) : earlier.stored();
        boolean exists = earlier == null ? stored != null : earlier.timer() != null;
        if (exists) {
            long bytes = stored == null ? 0 : (long) utf8(name).length + OVERHEAD_BYTES;
            requireRoom(name, bytes);
            change(name, new Change(stored, null, bytes));
        }
        return exists;
    }

    private void change(String name, Change change) {
        Change earlier = change.bytes() == 0 ? changes.remove(name) : changes.put(name, change);
        changedBytes += change.bytes() - (earlier == null ? 0 : earlier.bytes());
    }

    private @Nullable TimerKey find(String name) {
        Timer firing = byLogTime.firstKnown();
        if (firing != null && firing.name().equals(name)) {
            return TimerKey.of(firing);
        }
        byte[] key = count == 0 ? null : rows.get(Family.TIMER_NAMES, utf8(name));
        return key == null ? null : TimerKey.decode(key);
    }

    @Override
    public void commit() {
        if (!changes.isEmpty()) {
            changes.forEach(this::write);
            rollBack();
        }
    }

    private void write(String name, Change change) {
        TimerKey stored = change.stored();
        if (stored != null) {
            rows.put(Family.TIMERS, stored.encode(), null);
            next(stored.kind()).removed(stored);
            count--;
        }
        Timer timer = change.timer();
        byte[] encoded = null;
        if (timer != null) {
            TimerKey key = TimerKey.of(timer);
            encoded = key.encode();
            rows.put(Family.TIMERS, encoded, TimerKey.valueOf(timer));
            next(key.kind()).added(key, timer);
            count++;
        }
        rows.put(Family.TIMER_NAMES, utf8(name), encoded);
        rows.save();
    }

    @Override
    public void rollBack() {
        // Clearing takes as long as the largest call has made the map.
        changes = new HashMap<>();
        changedBytes = 0;
    }

    @Override
    public @Nullable Timer first(Timer.Kind kind) {
        return next(kind).first();
    }

    @Override
    public @Nullable Timer nextInMemory(Timer timer) {
        return next(timer.kind()).knownAfter(TimerKey.of(timer));
    }

    private NextTimers next(Timer.Kind kind) {
        return kind == Timer.Kind.LEASE ? byLeaseTime : byLogTime;
    }

    @Override
    public long count() {
        return count;
    }

    @Override
    public Stream<Timer> all() {
        return scan(
                new TimerKey(Timer.Kind.LOG_TIME, firstDue(Timer.Kind.LOG_TIME), 0),
                new TimerKey(Timer.Kind.LEASE, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    @Override
    public Stream<Timer> dueAt(long millis, long firstNumber) {
        return scan(
                new TimerKey(Timer.Kind.LOG_TIME, millis, firstNumber),
                new TimerKey(Timer.Kind.LOG_TIME, millis, Long.MAX_VALUE));
    }

    private Stream<Timer> scan(TimerKey start, TimerKey end) {
        return rows.scan(Family.TIMERS, start.encode(), end.encode())
                .map(row -> TimerKey.decode(row.getKey()).with(row.getValue()));
    }

    @Override
    public Iterator<Timer> named(String prefix, @Nullable String after, int wanted) {
        byte[] start = utf8(prefix);
        byte[] end = Arrays.copyOf(start, start.length + 1);
        end[start.length] = ABOVE_TEXT;
        byte[] next = after == null ? start : utf8(after + '\0');
        return rows.scan(Family.TIMER_NAMES, Arrays.compareUnsigned(next, start) > 0 ? next : start, end)
                .map(Map.Entry::getValue)
                .map(key -> TimerKey.decode(key)
                        .with(Objects.requireNonNull(rows.get(Family.TIMERS, key), "a timer has no row")))
                .iterator();
    }

    @Override
    public ReplicatedState.Snapshot digestible() {
        ReservedRows.View view = rows.view();
        long expected = count;
        return new ReplicatedState.Snapshot() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                write(view, expected, target);
            }

            @Override
            public void release() {
                view.release();
            }
        };
    }

    /** Writes the timers as {@link TimerSet} does. Writes more if the rows of the names or the count do not match them. */
    private static void write(ReservedRows.View view, long expected, OutputStream target) throws IOException {
        var out = new DataOutputStream(new BufferedOutputStream(target));
        long missing = expected;
        long unmatched = 0;
        for (var found = view.all(Family.TIMERS).iterator(); found.hasNext(); missing--) {
            Map.Entry<byte[], byte[]> row = found.next();
            Timer timer = TimerKey.decode(row.getKey()).with(row.getValue());
            timer.writeTo(out);
            unmatched += RowChecksum.of(utf8(timer.name()), row.getKey());
        }
        for (var found = view.all(Family.TIMER_NAMES).iterator(); found.hasNext(); ) {
            Map.Entry<byte[], byte[]> row = found.next();
            unmatched -= RowChecksum.of(row.getKey(), row.getValue());
            // Throws if the check is cancelled.
            target.write(row.getKey(), 0, 0);
        }
        if (missing != 0 || unmatched != 0) {
            out.writeLong(missing);
            out.writeLong(unmatched);
        }
        out.flush();
    }

    @Override
    public void capture(SnapshotHeader.Builder header) {
        if (count > 0) {
            header.getDiskTimersBuilder()
                    .setCount(count)
                    .setFirstMillis(firstDue(Timer.Kind.LOG_TIME))
                    .setFirstLeaseNanos(firstDue(Timer.Kind.LEASE));
        }
    }

    private long firstDue(Timer.Kind kind) {
        Timer first = first(kind);
        return first == null ? Long.MAX_VALUE : first.due();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}

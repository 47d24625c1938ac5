// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.ReplicatedState;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredTimer;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores timers in the heap, up to {@link Effects#TIMER_BYTES_MAX}. */
final class TimerSet implements TimerStore {
    private static final Comparator<Timer> ORDER =
            Comparator.comparingLong(Timer::due).thenComparingLong(Timer::number);

    private final Comparator<String> nameOrder;
    private final TreeSet<Timer> byLogTime = new TreeSet<>(ORDER);
    private final TreeSet<Timer> byLeaseTime = new TreeSet<>(ORDER);
    private final ArrayDeque<Runnable> undo = new ArrayDeque<>();
    private long bytes;

    /** Sorted only from the first listing on, because that slows down each change. */
    private Map<String, Timer> byName = new HashMap<>();

    TimerSet() {
        this(TimerSet::compareAsUtf8);
    }

    /** For tests that count the comparisons. */
    TimerSet(Comparator<String> nameOrder) {
        this.nameOrder = nameOrder;
    }

    /** Unlike {@link String#compareTo}, it puts a pair of surrogates after all other characters. */
    static int compareAsUtf8(String left, String right) {
        for (int i = 0; i < Math.min(left.length(), right.length()); i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    @Override
    public void requireRoom(Timer timer) {
        Timer former = byName.get(timer.name());
        if (bytes + timer.size() - (former == null ? 0 : former.size()) > Effects.TIMER_BYTES_MAX) {
            throw new ConsensusException.Rejected("the group has too many timers: " + byName.size());
        }
    }

    @Override
    public void put(Timer timer) {
        remove(timer.name());
        add(timer);
        undo.push(() -> take(timer.name()));
    }

    @Override
    public boolean remove(String name) {
        Timer former = take(name);
        if (former != null) {
            undo.push(() -> add(former));
        }
        return former != null;
    }

    private void add(Timer timer) {
        byName.put(timer.name(), timer);
        ordered(timer.kind()).add(timer);
        bytes += timer.size();
    }

    private @Nullable Timer take(String name) {
        Timer former = byName.remove(name);
        if (former != null) {
            ordered(former.kind()).remove(former);
            bytes -= former.size();
        }
        return former;
    }

    @Override
    public void commit() {
        undo.clear();
    }

    @Override
    public void rollBack() {
        undo.forEach(Runnable::run);
        undo.clear();
    }

    @Override
    public @Nullable Timer first(Timer.Kind kind) {
        NavigableSet<Timer> ordered = ordered(kind);
        return ordered.isEmpty() ? null : ordered.first();
    }

    @Override
    public @Nullable Timer nextInMemory(Timer timer) {
        return ordered(timer.kind()).higher(timer);
    }

    @Override
    public long count() {
        return byName.size();
    }

    @Override
    public Iterator<Timer> named(String prefix, @Nullable String after, int count) {
        NavigableMap<String, Timer> rest = after == null || nameOrder.compare(Timers.storedName(after), prefix) < 0
                ? sorted().tailMap(prefix, true)
                : sorted().tailMap(Timers.storedName(after), false);
        List<Timer> page = new ArrayList<>();
        // A stream would first count the rest.
        for (Timer timer : rest.values()) {
            if (page.size() == count || !timer.name().startsWith(prefix)) {
                break;
            }
            page.add(timer);
        }
        return page.iterator();
    }

    private NavigableMap<String, Timer> sorted() {
        if (byName instanceof NavigableMap<String, Timer> sorted) {
            return sorted;
        }
        NavigableMap<String, Timer> sorted = new TreeMap<>(nameOrder);
        sorted.putAll(byName);
        byName = sorted;
        return sorted;
    }

    @Override
    public Stream<Timer> dueAt(long millis, long firstNumber) {
        return byLogTime.stream().filter(timer -> timer.due() == millis && timer.number() >= firstNumber);
    }

    @Override
    public Stream<Timer> all() {
        return Stream.concat(byLogTime.stream(), byLeaseTime.stream());
    }

    @Override
    public ReplicatedState.Snapshot digestible() {
        List<Timer> timers = all().toList();
        return target -> {
            var out = new DataOutputStream(new BufferedOutputStream(target));
            for (Timer timer : timers) {
                timer.writeTo(out);
            }
            out.flush();
        };
    }

    @Override
    public void capture(SnapshotHeader.Builder header) {
        all().forEachOrdered(timer -> header.addTimers(encode(timer)));
    }

    private static StoredTimer.Builder encode(Timer timer) {
        StoredTimer.Builder stored = StoredTimer.newBuilder()
                .setName(timer.name())
                .setCommand(UnsafeByteOperations.unsafeWrap(timer.command().asByteBuffer()));
        return timer.kind() == Timer.Kind.LEASE
                ? stored.setLeaseNanos(timer.leaseNanos())
                        .setDueNanos(timer.due())
                        .setRestartLimitNanos(timer.restartLimitNanos())
                : stored.setAtMillis(timer.due());
    }

    void clear() {
        byName = new HashMap<>();
        byLogTime.clear();
        byLeaseTime.clear();
        bytes = 0;
    }

    private NavigableSet<Timer> ordered(Timer.Kind kind) {
        return kind == Timer.Kind.LEASE ? byLeaseTime : byLogTime;
    }
}

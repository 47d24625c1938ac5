// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.ReplicatedState;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.runtime.proto.StoredTimer;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores timers in the heap, up to {@link Effects#TIMER_BYTES_MAX}. */
final class TimerSet implements TimerStore {
    private static final Comparator<Timer> ORDER =
            Comparator.comparingLong(Timer::due).thenComparingLong(Timer::number);

    private final Map<String, Timer> byName = new HashMap<>();
    private final TreeSet<Timer> byLogTime = new TreeSet<>(ORDER);
    private final TreeSet<Timer> byLeaseTime = new TreeSet<>(ORDER);
    private final ArrayDeque<Runnable> undo = new ArrayDeque<>();
    private long bytes;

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
    public long count() {
        return byName.size();
    }

    /** Passes over all timers, because a sorted map would slow down each command. */
    @Override
    public Iterator<Timer> named(String prefix, @Nullable String after, int count) {
        TreeMap<byte[], Timer> first = new TreeMap<>(Arrays::compareUnsigned);
        byte[] bound = after == null ? null : after.getBytes(StandardCharsets.UTF_8);
        for (Timer timer : byName.values()) {
            byte[] name = timer.name().startsWith(prefix) ? timer.name().getBytes(StandardCharsets.UTF_8) : null;
            if (name != null && (bound == null || Arrays.compareUnsigned(name, bound) > 0)) {
                first.put(name, timer);
                if (first.size() > count) {
                    first.pollLastEntry();
                }
            }
        }
        return first.values().iterator();
    }

    /** Returns the timers of each kind in their order. */
    Stream<Timer> all() {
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
        byName.clear();
        byLogTime.clear();
        byLeaseTime.clear();
        bytes = 0;
    }

    private NavigableSet<Timer> ordered(Timer.Kind kind) {
        return kind == Timer.Kind.LEASE ? byLeaseTime : byLogTime;
    }
}

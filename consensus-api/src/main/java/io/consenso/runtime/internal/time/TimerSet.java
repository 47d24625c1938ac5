// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Stores timers in the heap: by name, and for each kind in the order of {@code due} and {@code number}. Apply lane only. */
final class TimerSet {
    private static final int OVERHEAD_BYTES = 160;
    private static final Comparator<Timer> ORDER =
            Comparator.comparingLong(Timer::due).thenComparingLong(Timer::number);

    private final Map<String, Timer> byName = new HashMap<>();
    private final TreeSet<Timer> byLogTime = new TreeSet<>(ORDER);
    private final TreeSet<Timer> byLeaseTime = new TreeSet<>(ORDER);
    private long bytes;

    /** Throws {@link ConsensusException.Rejected} if there is no room for the timer, in place of the one with its name. */
    void requireRoom(Timer timer) {
        if (bytes + size(timer) - size(byName.get(timer.name())) > Effects.TIMER_BYTES_MAX) {
            throw new ConsensusException.Rejected("the group has too many timers: " + byName.size());
        }
    }

    /** Adds a timer. Returns the one that it replaces. */
    @Nullable
    Timer put(Timer timer) {
        Timer former = remove(timer.name());
        byName.put(timer.name(), timer);
        ordered(timer.kind()).add(timer);
        bytes += size(timer);
        return former;
    }

    /** Removes and returns the timer with this name. */
    @Nullable
    Timer remove(String name) {
        Timer former = byName.remove(name);
        if (former != null) {
            ordered(former.kind()).remove(former);
            bytes -= size(former);
        }
        return former;
    }

    @Nullable
    Timer first(Timer.Kind kind) {
        TreeSet<Timer> ordered = ordered(kind);
        return ordered.isEmpty() ? null : ordered.first();
    }

    long count() {
        return byName.size();
    }

    /** Returns the timers of each kind in their order. */
    Stream<Timer> all() {
        return Stream.concat(byLogTime.stream(), byLeaseTime.stream());
    }

    void clear() {
        byName.clear();
        byLogTime.clear();
        byLeaseTime.clear();
        bytes = 0;
    }

    private TreeSet<Timer> ordered(Timer.Kind kind) {
        return kind == Timer.Kind.LEASE ? byLeaseTime : byLogTime;
    }

    private static long size(@Nullable Timer timer) {
        return timer == null
                ? 0
                : (long) Bytes.ofUtf8(timer.name()).length() + timer.command().length() + OVERHEAD_BYTES;
    }
}

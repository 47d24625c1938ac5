// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import com.google.protobuf.UnsafeByteOperations;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Effects;
import io.consenso.runtime.proto.StoredTimer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The timers of a group, in the order in which they fire. They depend only on the log. Apply lane only. */
final class Timers {
    private static final int OVERHEAD_BYTES = 160;

    private final Map<String, Timer> byName = new HashMap<>();
    private final TreeSet<Timer> byTime =
            new TreeSet<>(Comparator.comparingLong(Timer::atMillis).thenComparingLong(Timer::number));
    private long bytes;
    private long nextNumber;

    /** @param number counts the timers in the order in which they were set. Only that order is equal on all replicas */
    record Timer(String name, long atMillis, long number, Bytes command, int size) {}

    /** Returns the name as it is after a snapshot. UTF-8 has no unpaired surrogates. */
    static String storedName(String name) {
        return Bytes.ofUtf8(name).toUtf8();
    }

    /** Returns a timer for {@link #put}. Throws {@link ConsensusException.Rejected} if it exceeds a limit. */
    Timer create(String name, long atMillis, Bytes command) {
        long length = (long) Bytes.ofUtf8(name).length() + command.length();
        if (length > Effects.BYTES_MAX) {
            throw new ConsensusException.Rejected("a timer has " + length + " bytes; at most " + Effects.BYTES_MAX);
        }
        Timer replaced = byName.get(name);
        int size = (int) length + OVERHEAD_BYTES;
        if (bytes + size - (replaced == null ? 0 : replaced.size()) > Effects.TIMER_BYTES_MAX) {
            throw new ConsensusException.Rejected("the group has too many timers: " + byName.size());
        }
        // A slice would keep a whole entry in memory.
        return new Timer(name, atMillis, nextNumber++, Bytes.wrap(command.toArray()), size);
    }

    /** Sets or removes the timer with this name. Returns the former one. */
    @Nullable
    Timer put(String name, @Nullable Timer timer) {
        Timer former = timer == null ? byName.remove(name) : byName.put(name, timer);
        if (former != null) {
            byTime.remove(former);
            bytes -= former.size();
        }
        if (timer != null) {
            byTime.add(timer);
            bytes += timer.size();
        }
        return former;
    }

    /** Returns the number that the next timer gets. */
    long nextNumber() {
        return nextNumber;
    }

    /** Removes and returns the first timer, if it is due and its number is below this one. */
    @Nullable
    Timer pollDue(long timeMillis, long numberLimit) {
        Timer first = byTime.isEmpty() ? null : byTime.first();
        return first != null && first.atMillis() <= timeMillis && first.number() < numberLimit
                ? put(first.name(), null)
                : null;
    }

    /** Returns when the first timer fires, or {@link Long#MAX_VALUE}. */
    long firstMillis() {
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().atMillis();
    }

    List<StoredTimer> capture() {
        return byTime.stream()
                .map(timer -> StoredTimer.newBuilder()
                        .setName(timer.name())
                        .setAtMillis(timer.atMillis())
                        .setCommand(
                                UnsafeByteOperations.unsafeWrap(timer.command().asByteBuffer()))
                        .build())
                .toList();
    }

    void restore(List<StoredTimer> stored) {
        byName.clear();
        byTime.clear();
        bytes = 0;
        for (StoredTimer timer : stored) {
            put(
                    timer.getName(),
                    create(
                            timer.getName(),
                            timer.getAtMillis(),
                            Bytes.wrap(timer.getCommand().toByteArray())));
        }
    }
}

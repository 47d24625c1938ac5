// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.LogPosition;
import io.consenso.spi.Entry;

/** The position of the last applied entry. The apply lane sets it, and any thread reads it. */
public final class AppliedPosition {
    // Two numbers, so that an entry stores no object here. The lock keeps them together.
    private volatile long index;
    private long epoch;

    // These follow a series of entries, or a snapshot.
    private volatile long completedIndex;
    private volatile long logMillis;
    private volatile long logOffsetMillis = Long.MIN_VALUE;

    /** Returns a time minus the monotonic clock, in milliseconds. */
    public static long offset(long millis, long atNanos) {
        return millis - Math.floorDiv(atNanos, 1_000_000L);
    }

    void complete(long timeMillis, long nowNanos) {
        if (logMillis != timeMillis) {
            logMillis = timeMillis;
            logOffsetMillis = offset(timeMillis, nowNanos);
        }
        completedIndex = index;
    }

    long index() {
        return index;
    }

    synchronized LogPosition get() {
        return new LogPosition(index, epoch);
    }

    void reach(Entry entry) {
        reach(entry.index(), entry.epoch());
    }

    synchronized void reach(long newIndex, long newEpoch) {
        epoch = newEpoch;
        index = newIndex;
    }

    /** Returns an entry that all parts have seen to its end. */
    public long completedIndex() {
        return completedIndex;
    }

    /** Returns the log time at that entry. */
    public long logMillis() {
        return logMillis;
    }

    /** Returns the log time minus the monotonic clock when that time last changed, or {@link Long#MIN_VALUE}. */
    public long logOffsetMillis() {
        return logOffsetMillis;
    }
}

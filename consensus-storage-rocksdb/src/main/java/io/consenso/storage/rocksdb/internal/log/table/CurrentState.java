// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.internal.log.format.DamagedEntries;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The current {@link LogState} of a group. One thread at a time stages changes and publishes them together. Any thread
 * reads what is published, without a lock.
 *
 * <p>Nearly every write appends entries of the last epoch. Such a write only raises the last index, and allocates no
 * new state. A new state would be a young object that an old object refers to. With many groups, tracking those
 * references costs the garbage collector more time than the write takes.
 */
final class CurrentState {
    private volatile Version published = new Version(LogState.EMPTY, null, 0);

    /** What {@link #publish} makes visible, with {@link #stagedLast} in place of its last index. */
    private Version staged = published;

    private long stagedLast;

    /** A base state, with the hard state and the last index that later appends in the same epoch have set. */
    private static final class Version {
        private final LogState base;
        private final @Nullable Bytes hardState;
        private volatile long last;

        // Copies from the base. With many groups, each further object that a write reads is a miss of the CPU cache.
        private final long floor;
        private final long lastEpoch;

        Version(LogState base, @Nullable Bytes hardState, long last) {
            this.base = base;
            this.hardState = hardState;
            this.last = last;
            floor = base.floor().index();
            lastEpoch = base.runs().lastEpoch();
        }

        LogState upTo(long index) {
            EpochRuns runs = index > base.last() ? base.runs().extendedTo(index) : base.runs();
            return new LogState(hardState, base.floor(), runs);
        }
    }

    /** Replaces the state. */
    void stage(LogState state) {
        staged = new Version(state, state.hardState(), state.last());
        stagedLast = state.last();
    }

    /** Stages the state after this change. Returns whether it only appends entries, or sets the hard state. */
    boolean stage(Log.Batch batch) {
        if (!isAppend(batch)) {
            stage(staged.upTo(stagedLast).with(batch));
            return false;
        }
        long last = stagedLast + batch.entries().size();
        if (batch.hardState().isPresent()) {
            staged = new Version(staged.base, batch.hardState().get(), last);
        }
        stagedLast = last;
        return true;
    }

    private boolean isAppend(Log.Batch batch) {
        long epoch = staged.lastEpoch;
        List<Entry> entries = batch.entries();
        for (int i = 0; i < entries.size(); i++) {
            if (entries.get(i).index() != stagedLast + 1 + i || DamagedEntries.epochOf(entries.get(i)) != epoch) {
                return false;
            }
        }
        return batch.truncateFrom().isEmpty() && batch.compactTo().isEmpty();
    }

    long stagedFloor() {
        return staged.floor;
    }

    void publish() {
        staged.last = stagedLast;
        if (published != staged) {
            published = staged;
        }
    }

    LogState get() {
        Version now = published;
        return now.upTo(now.last);
    }

    @Nullable
    Bytes hardState() {
        return published.hardState;
    }

    LogPosition floor() {
        return published.base.floor();
    }

    long floorIndex() {
        return published.floor;
    }

    long last() {
        return published.last;
    }
}

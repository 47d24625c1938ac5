// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.internal.disk.RowPrefetch;
import java.time.Duration;

/**
 * Decides from the waits for the disk whether prefetching pays. It costs CPU time, because each command is decoded
 * twice and each read needs another thread. So it begins only when the apply lane waits for a fifth of the time. From
 * then on, the waits of the prefetch lanes count too, because the apply lane would have to make those reads. Apply lane
 * only, unless a method says otherwise.
 */
final class ReadWaits {
    private static final double BEGIN_SHARE = 0.2;
    private static final double END_SHARE = 0.1;

    private final TimeShare ofAllReads;
    private final TimeShare ofApply;

    // The counters of the open state when they were last observed.
    private long applyNanos;
    private long prefetchNanos;

    ReadWaits(long nowNanos) {
        ofAllReads = new TimeShare(Duration.ofMillis(200), nowNanos);
        ofApply = new TimeShare(Duration.ofSeconds(5), nowNanos);
    }

    /** Begins to observe a state that was just opened. */
    void opened(RowPrefetch state) {
        applyNanos = state.applyWaitNanos();
        prefetchNanos = state.prefetchWaitNanos();
    }

    /** Returns whether a read has waited since the last call of {@link #observe}. */
    boolean hasNews(RowPrefetch state) {
        return state.applyWaitNanos() != applyNanos || state.prefetchWaitNanos() != prefetchNanos;
    }

    /**
     * Counts the new waits. The state measures them in real time, while the host may have a virtual clock. So those of the
     * apply lane count only as far as the clock of the host has moved. Without those, prefetching never begins, so the others
     * need no such limit.
     *
     * @param busyNanos for how long the current command or entry has run, by the clock of the host
     */
    void observe(RowPrefetch state, long busyNanos, long nowNanos) {
        long applyBefore = applyNanos;
        long prefetchBefore = prefetchNanos;
        opened(state);
        long waitNanos = Math.min(applyNanos - applyBefore, busyNanos);
        ofApply.add(waitNanos, nowNanos);
        ofAllReads.add(waitNanos + prefetchNanos - prefetchBefore, nowNanos);
    }

    /** Returns whether the group should prefetch, given whether it does so now. */
    boolean isWorthPrefetching(boolean isOn, long nowNanos) {
        return ofAllReads.at(nowNanos) >= (isOn ? END_SHARE : BEGIN_SHARE);
    }

    /** Returns the share of the last seconds in which the apply lane has waited, from 0 to 1. Any thread. */
    double applyShare(long nowNanos) {
        return Math.min(1, Math.rint(ofApply.at(nowNanos) * 1_000) / 1_000);
    }
}

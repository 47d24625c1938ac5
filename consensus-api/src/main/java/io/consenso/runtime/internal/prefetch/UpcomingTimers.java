// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.internal.disk.RowPrefetch;
import io.consenso.runtime.internal.timer.Timer;
import io.consenso.runtime.internal.timer.Timers;
import org.jspecify.annotations.Nullable;

/** Prefetches for the timers of one kind that are due, or will be in a moment. Apply lane only. */
final class UpcomingTimers {
    /** Short, because most timers are cancelled or moved before they fire. */
    private static final long HORIZON_MILLIS = 100;

    private final Timers timers;
    private final Timer.Kind kind;
    private final PrefetchWindow window;

    /** The timer that was added to the window last. */
    private @Nullable Timer last;

    UpcomingTimers(Timers timers, Timer.Kind kind, PrefetchWindow window) {
        this.timers = timers;
        this.kind = kind;
        this.window = window;
    }

    /** Removes the timers that have fired from the window, and prefetches for further ones. */
    void fill(RowPrefetch state, int readsMax, long logMillis) {
        Timer first = timers.first(kind);
        if (first == null) {
            clear();
            return;
        }
        window.dropBefore(first.due(), first.number());
        Timer next = last == null || window.isEmpty() ? first : timers.nextInMemory(last);
        while (next != null && timers.isDueWithin(next, logMillis, HORIZON_MILLIS) && window.hasRoom(readsMax)) {
            RowPrefetch.Tasks tasks =
                    window.add(next.due(), next.number(), next.command().length());
            state.timer(next.name(), next.command(), tasks);
            last = next;
            next = timers.nextInMemory(last);
            if (next == null) {
                // Any further timers are on disk. The apply lane reads their rows when this one has fired.
                state.timersFrom(last.rowKey(), tasks);
            }
        }
    }

    /** Drops all reads that have not begun. */
    void clear() {
        window.clear();
        last = null;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.runtime.internal.core.request.CommitTime;
import io.consenso.runtime.internal.node.LongQueue;
import io.consenso.spi.Entry;
import java.time.Duration;
import java.util.List;

/**
 * Decides how many entries with commands a leader may have uncommitted. Loop lane only.
 *
 * <p>On a fast link these are two, which keeps entries few and full. On a long link, a command would then wait for most of a
 * round trip, and the link would stay empty. So the depth grows with the time of a commit. Entries that are not full are spread
 * over that time, because a few quick ones would otherwise use up the depth.
 */
final class Pipeline {
    private static final int DEPTH_MIN = 2;
    private static final int DEPTH_MAX = 64;
    private static final int PARTIAL_ENTRIES_MAX = 16;
    private static final long LONG_LINK_NANOS = Duration.ofMillis(16).toNanos();
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(4).toNanos();

    /** With entries of 1 MiB, this fills a link of 4 Gbit/s. */
    private static final long NANOS_PER_ENTRY = Duration.ofMillis(2).toNanos();

    private final CommitTime commitTime;
    private final LongQueue inFlight = new LongQueue();
    private long pausedUntilNanos = Long.MIN_VALUE;

    Pipeline(CommitTime commitTime) {
        this.commitTime = commitTime;
    }

    /** Returns how many entries may be added now, if the waiting commands fill this many. */
    int room(long fullEntries, long nowNanos) {
        long due = Math.max(fullEntries, nowNanos >= pausedUntilNanos ? 1 : 0);
        return (int) Math.max(DEPTH_MIN - inFlight.size(), Math.min(due, depth() - inFlight.size()));
    }

    private long depth() {
        long nanos = commitTime.nanos();
        return nanos < LONG_LINK_NANOS ? DEPTH_MIN : Math.min(DEPTH_MAX, nanos / NANOS_PER_ENTRY);
    }

    /** Returns when there will be room without a commit, if there is none now. */
    long roomAt(long nowNanos) {
        boolean isPaused = inFlight.size() >= DEPTH_MIN && inFlight.size() < depth() && nowNanos < pausedUntilNanos;
        return isPaused ? pausedUntilNanos : LoopTask.NEVER;
    }

    void afterPoll(List<Entry> appended, long commitIndex, long nowNanos) {
        for (int i = 0; i < appended.size(); i++) {
            if (appended.get(i).kind() == Entry.Kind.COMMANDS) {
                inFlight.add(appended.get(i).index());
                pausedUntilNanos = nowNanos + Math.max(PAUSE_NANOS_MIN, commitTime.nanos() / PARTIAL_ENTRIES_MAX);
            }
        }
        while (!inFlight.isEmpty() && inFlight.get(0) <= commitIndex) {
            inFlight.remove();
        }
    }

    boolean isEmpty() {
        return inFlight.isEmpty();
    }

    void clear() {
        inFlight.clear();
    }
}

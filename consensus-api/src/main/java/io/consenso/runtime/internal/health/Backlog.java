// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The committed entries that one learner is not known to have applied, and their age. Not thread-safe. */
final class Backlog {
    private static final int MARKS_MAX = 64;
    private static final long SPACING_NANOS = Duration.ofMillis(50).toNanos();

    /** Oldest first. The first mark covers the first missing entry, so there is none if nothing is missing. */
    private final List<Mark> marks = new ArrayList<>();

    private long committed;
    private long applied;

    /** The entries from this index on were committed at this time or later. */
    private record Mark(long index, long nanos) {}

    void onCommit(long index, long nowNanos) {
        if (index > Math.max(committed, applied)
                && (marks.isEmpty() || nowNanos - marks.getLast().nanos() >= SPACING_NANOS)) {
            marks.add(new Mark(committed + 1, nowNanos));
            if (marks.size() > MARKS_MAX) {
                thin();
            }
        }
        committed = index;
    }

    /** Removes the mark whose neighbours are closest in time. The first one stays, so a silent learner's age is exact. */
    private void thin() {
        int closest = 1;
        for (int i = 2; i < marks.size() - 1; i++) {
            closest = spanAround(i) < spanAround(closest) ? i : closest;
        }
        marks.remove(closest);
    }

    private long spanAround(int mark) {
        return marks.get(mark + 1).nanos() - marks.get(mark - 1).nanos();
    }

    /** The index falls if the learner has restarted or has lost its disk. */
    void onApplied(long index, long nowNanos) {
        applied = index;
        if (applied >= committed) {
            marks.clear();
        } else if (marks.isEmpty()) {
            marks.add(new Mark(applied + 1, nowNanos));
        }
        while (marks.size() > 1 && marks.get(1).index() <= applied + 1) {
            marks.remove(0);
        }
    }

    long entries() {
        return Math.max(0, committed - applied);
    }

    Duration age(long nowNanos) {
        return Duration.ofNanos(
                marks.isEmpty() ? 0 : nowNanos - marks.getFirst().nanos());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.runtime.internal.node.LongQueue;

/**
 * Remembers when rising numbers, such as log indexes, have reached a stage. The more numbers wait, the more of them share one
 * time, so its size is bounded. Thread-safe.
 */
final class Timeline {
    private static final int LONGS_MAX = 2_048;
    private static final long STEP_NANOS = 50_000;

    /** Pairs of a first number and its time. */
    private final LongQueue marks = new LongQueue();

    private long reached;

    /** Notes that all numbers below {@code end} have reached the stage. A repeated number keeps its first time. */
    synchronized void reach(long end, long nanos) {
        if (end <= reached) {
            return;
        }
        if (marks.isEmpty() || nanos - marks.get(marks.size() - 1) >= marks.size() * STEP_NANOS) {
            if (marks.size() == LONGS_MAX) {
                dropFirst();
            }
            marks.add(reached);
            marks.add(nanos);
        }
        reached = end;
    }

    /** Returns the time of a number, but at most {@code latestNanos}. Forgets the lower numbers. */
    synchronized long take(long number, long latestNanos) {
        while (marks.size() > 2 && marks.get(2) <= number) {
            dropFirst();
        }
        return number < reached ? Math.min(marks.get(1), latestNanos) : latestNanos;
    }

    private void dropFirst() {
        marks.remove();
        marks.remove();
    }
}

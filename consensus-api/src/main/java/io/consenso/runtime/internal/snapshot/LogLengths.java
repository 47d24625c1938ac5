// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import java.util.ArrayList;
import java.util.List;

/**
 * The length of the log at its last snapshots, which tells about how much space the entries after an index take.
 *
 * @param points ascending; the first one is the beginning of the log
 * @param restored the snapshot that the replica has restored last, or the beginning of the log
 */
record LogLengths(List<Point> points, Point restored) {
    static final LogLengths EMPTY = new LogLengths(List.of(new Point(0, 0)), new Point(0, 0));

    /** What the storage adds to an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private static final int POINTS_MAX = 64;

    record Point(long index, long bytes) {}

    static LogLengths restoredAt(long index, long entryBytes) {
        LogLengths lengths = EMPTY.and(index, entryBytes);
        return new LogLengths(lengths.points, lengths.last());
    }

    long bytesSinceRestore() {
        return last().bytes() - restored.bytes();
    }

    private Point last() {
        return points.getLast();
    }

    /** Returns these lengths with another one. */
    LogLengths and(long index, long entryBytes) {
        List<Point> next = new ArrayList<>(points);
        next.subList(1, next.size()).removeIf(point -> point.index() >= index);
        if (next.size() == POINTS_MAX) {
            next.remove(closest(next));
        }
        next.add(new Point(index, entryBytes + index * ENTRY_OVERHEAD_BYTES));
        return new LogLengths(List.copyOf(next), restored);
    }

    /** Returns the position of the inner point whose neighbours are closest, compared with their distance from the end. */
    private static int closest(List<Point> points) {
        long end = points.getLast().bytes();
        int best = 1;
        double least = Double.MAX_VALUE;
        for (int i = 1; i < points.size() - 1; i++) {
            long from = points.get(i - 1).bytes();
            double gap = (double) (points.get(i + 1).bytes() - from) / Math.max(1, end - from);
            if (gap < least) {
                least = gap;
                best = i;
            }
        }
        return best;
    }

    /** Returns the index after which the entries up to the last point take about so many bytes. */
    long indexBefore(long bytes) {
        long target = last().bytes() - bytes;
        for (int i = points.size() - 1; i > 0; i--) {
            Point from = points.get(i - 1);
            Point to = points.get(i);
            if (from.bytes() < target) {
                double part = (double) (target - from.bytes()) / Math.max(1, to.bytes() - from.bytes());
                return from.index() + (long) Math.ceil(part * (to.index() - from.index()));
            }
        }
        return 0;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import java.util.Arrays;

/**
 * The indexes and epochs of a log's entries, as runs of consecutive indexes with the same epoch. A log normally has few
 * runs, however long it is. Gaps and frequent changes of epoch add runs.
 *
 * <p>Immutable. To extend the last run copies nothing else.
 */
final class EpochRuns {
    static final EpochRuns EMPTY = new EpochRuns(new long[0], 0, 0, 0, 0);
    private static final int STRIDE = 3;

    /** All runs except the last, in ascending order. Each has three elements: first index, last index, epoch. */
    private final long[] sealed;

    private final long from;
    private final long to;
    private final long epoch;
    private final long count;

    private EpochRuns(long[] sealed, long from, long to, long epoch, long count) {
        this.sealed = sealed;
        this.from = from;
        this.to = to;
        this.epoch = epoch;
        this.count = count;
    }

    /** Returns the number of entries. */
    long count() {
        return count;
    }

    /** Returns the highest index, or 0 if there are no entries. */
    long last() {
        return to;
    }

    /** Returns the epoch of the last entry, or 0 if there are no entries. */
    long lastEpoch() {
        return epoch;
    }

    /** Returns a copy whose last run ends at this index, which is not below {@link #last}. */
    EpochRuns extendedTo(long index) {
        return index <= to ? this : new EpochRuns(sealed, from, index, epoch, count + index - to);
    }

    /** Returns the epoch of the entry at this index, or 0 if there is none. */
    long epochAt(long index) {
        if (index >= from) {
            return index <= to ? epoch : 0;
        }
        int run = runAtOrAfter(index);
        return run < sealed.length && sealed[run] <= index ? sealed[run + 2] : 0;
    }

    /** Returns the lowest index of an entry at or above this one, or 0 if there is none. */
    long atOrAfter(long index) {
        if (index > to) {
            return 0;
        }
        int run = runAtOrAfter(index);
        return Math.max(index, run < sealed.length ? sealed[run] : from);
    }

    /** Returns the offset of the first run in {@link #sealed} that ends at or after the index. */
    private int runAtOrAfter(long index) {
        int low = 0;
        int high = sealed.length / STRIDE;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sealed[middle * STRIDE + 1] < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low * STRIDE;
    }

    /** Returns a copy with an entry at this index. It replaces an existing one. */
    EpochRuns with(long index, long newEpoch) {
        if (count == 0) {
            return new EpochRuns(sealed, index, index, newEpoch, 1);
        }
        if (index == to + 1 && newEpoch == epoch) {
            return new EpochRuns(sealed, from, index, epoch, count + 1);
        }
        if (index > to) {
            return new EpochRuns(append(sealed, from, to, epoch), index, index, newEpoch, count + 1);
        }
        if (epochAt(index) == newEpoch) {
            return this;
        }
        return truncateFrom(index).with(index, newEpoch).join(dropThrough(index));
    }

    /** Returns a copy without the entries at or above this index. */
    EpochRuns truncateFrom(long index) {
        if (index > to) {
            return this;
        }
        if (index > from) {
            return new EpochRuns(sealed, from, index - 1, epoch, count - (to - index + 1));
        }
        // The last run that starts below the index becomes the last one of the result.
        int run = runAtOrAfter(index) - STRIDE;
        int next = run + STRIDE;
        if (next < sealed.length && sealed[next] < index) {
            run = next;
        }
        if (run < 0) {
            return EMPTY;
        }
        return of(Arrays.copyOf(sealed, run), sealed[run], Math.min(sealed[run + 1], index - 1), sealed[run + 2]);
    }

    /** Returns a copy without the entries at or below this index. */
    EpochRuns dropThrough(long index) {
        if (index >= to) {
            return EMPTY;
        }
        long[] kept = Arrays.copyOfRange(sealed, runAtOrAfter(index + 1), sealed.length);
        if (kept.length > 0) {
            kept[0] = Math.max(kept[0], index + 1);
        }
        return of(kept, Math.max(from, index + 1), to, epoch);
    }

    private EpochRuns join(EpochRuns higher) {
        if (higher.count == 0) {
            return this;
        }
        long higherFrom = higher.sealed.length > 0 ? higher.sealed[0] : higher.from;
        long higherEpoch = higher.sealed.length > 0 ? higher.sealed[2] : higher.epoch;
        if (higherFrom == to + 1 && higherEpoch == epoch) {
            return joinAdjacent(higher);
        }
        long[] joined = append(sealed, from, to, epoch);
        int lower = joined.length;
        joined = Arrays.copyOf(joined, lower + higher.sealed.length);
        System.arraycopy(higher.sealed, 0, joined, lower, higher.sealed.length);
        return new EpochRuns(joined, higher.from, higher.to, higher.epoch, count + higher.count);
    }

    /**
     * Joins two lists whose adjacent runs are consecutive and have the same epoch, so that these two become one run.
     */
    private EpochRuns joinAdjacent(EpochRuns higher) {
        if (higher.sealed.length == 0) {
            return new EpochRuns(sealed, from, higher.to, epoch, count + higher.count);
        }
        long[] joined = Arrays.copyOf(sealed, sealed.length + higher.sealed.length);
        System.arraycopy(higher.sealed, 0, joined, sealed.length, higher.sealed.length);
        joined[sealed.length] = from;
        return new EpochRuns(joined, higher.from, higher.to, higher.epoch, count + higher.count);
    }

    private static EpochRuns of(long[] sealed, long from, long to, long epoch) {
        long count = to - from + 1;
        for (int run = 0; run < sealed.length; run += STRIDE) {
            count += sealed[run + 1] - sealed[run] + 1;
        }
        return new EpochRuns(sealed, from, to, epoch, count);
    }

    private static long[] append(long[] sealed, long from, long to, long epoch) {
        long[] longer = Arrays.copyOf(sealed, sealed.length + STRIDE);
        longer[sealed.length] = from;
        longer[sealed.length + 1] = to;
        longer[sealed.length + 2] = epoch;
        return longer;
    }
}

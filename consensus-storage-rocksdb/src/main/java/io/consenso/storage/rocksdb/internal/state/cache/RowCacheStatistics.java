// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * Counts the hits and misses of one database in the {@link RowCache}, and finds out whether a larger one would help.
 * Thread-safe.
 */
public final class RowCacheStatistics {
    // A miss is avoidable if the cache had the row, but has dropped it. More memory would help if there are so many
    // avoidable misses within this time, and if they are at least a tenth of all reads.
    private static final int WINDOW_READS = 128 * RowCache.SAMPLING;
    private static final long WINDOW_NANOS = Duration.ofSeconds(30).toNanos();

    private final LongSupplier clock;
    private final LongAdder hits = new LongAdder();
    private final LongAdder misses = new LongAdder();
    private final AtomicLong avoidableMisses = new AtomicLong();

    // The end of the last window. Guarded by this.
    private long endNanos;
    private long readsAtEnd;
    private long avoidablePercent;

    /** @param clock returns nanoseconds */
    RowCacheStatistics(LongSupplier clock) {
        this.clock = clock;
        endNanos = clock.getAsLong();
    }

    void hit() {
        hits.increment();
    }

    /** @param isAvoidable true only for a {@linkplain RowCache#SAMPLING sample} of the avoidable misses */
    void miss(boolean isAvoidable) {
        misses.increment();
        if (isAvoidable && avoidableMisses.addAndGet(RowCache.SAMPLING) % WINDOW_READS == 0) {
            endWindow();
        }
    }

    private synchronized void endWindow() {
        long now = clock.getAsLong();
        long reads = hits.sum() + misses.sum();
        avoidablePercent =
                now - endNanos > WINDOW_NANOS ? 0 : 100L * WINDOW_READS / Math.max(WINDOW_READS, reads - readsAtEnd);
        endNanos = now;
        readsAtEnd = reads;
    }

    public double hits() {
        return hits.doubleValue();
    }

    public double misses() {
        return misses.doubleValue();
    }

    /** Returns a sentence for the status, while more memory would help. */
    public synchronized Optional<String> advice() {
        if (avoidablePercent < 10 || clock.getAsLong() - endNanos > WINDOW_NANOS) {
            return Optional.empty();
        }
        return Optional.of("the row cache is full, and about " + avoidablePercent + " % of the reads need a row that"
                + " it has dropped: more stateMemoryBytes (or memoryBytes(), if the state machine overrides it) would"
                + " save CPU time");
    }
}

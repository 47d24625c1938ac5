// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.internal.memory.SharedBytes;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides for how many bytes of events the volume has room. A feed may take as much as is still free, so that a fetched
 * snapshot fits beside it. All feeds of a node may take three times that: each gets what the others leave, and at least
 * an equal part. A limit that the application has set holds on any volume.
 *
 * <p>A feed that exceeds the free space drops half of the excess, because that frees room for the other half. The room
 * appears only after a compaction and a snapshot. Until then the size before the drop counts, or each drop would cause
 * the next one. Apply lane only.
 */
final class RetentionBytes {
    /** The feeds of a node may take this much on any volume. */
    private static final long POOL_BYTES_MIN = ReplicaOptions.defaults().feedBytesMax();

    private static final int POOL_FACTOR = 3;

    /** Does not count as free, because commands go on writing until dropped events have freed their space. */
    private static final long MARGIN_BYTES = 64 << 20;

    /** The events of a restored snapshot may take so many shares, so that a start drops them only if it must. */
    private static final int RESTORED_SHARES = 4;

    /** The free space is read again when the feed has gained and lost its part of this much together. */
    private static final long STEP_BYTES = 1 << 20;

    /** If freed space has not appeared after this time, something else has taken it. */
    private static final long FREEING_NANOS = Duration.ofMinutes(1).toNanos();

    private final long guaranteedBytes;
    private final LongSupplier availableBytes;
    private final SharedBytes.Account disk;
    private long restoredBytes;
    private long lastBytes;
    private long turnoverBytes;
    private long limit = Long.MAX_VALUE;

    // Since the feed began to exceed the free space: its largest size, the least free space, and when that was
    // measured.
    private long largestBytes;
    private long leastFreeBytes;
    private long leastFreeNanos;

    /** @param guaranteedBytes how many bytes of events stay on any volume */
    RetentionBytes(long guaranteedBytes, LongSupplier availableBytes, SharedBytes.Account disk) {
        this.guaranteedBytes = guaranteedBytes;
        this.availableBytes = availableBytes;
        this.disk = disk;
    }

    /**
     * Returns the limit for a feed that has so many bytes of events outside the heap.
     *
     * @param storedBytes returns how much of the volume they take
     */
    long limit(long keptBytes, LongSupplier storedBytes, Host clock) {
        turnoverBytes += Math.abs(keptBytes - lastBytes);
        lastBytes = keptBytes;
        if (!mayShorten(keptBytes)) {
            disk.set(0);
            limit = Long.MAX_VALUE;
        } else if (turnoverBytes >= disk.equalPartOf(STEP_BYTES)) {
            turnoverBytes = 0;
            limit = measure(keptBytes, Math.max(1, storedBytes.getAsLong()), clock.nanoTime());
        }
        return limit;
    }

    private long measure(long keptBytes, long storedBytes, long nowNanos) {
        disk.set(storedBytes);
        long free = Math.min(Long.MAX_VALUE / POOL_FACTOR, availableBytes.getAsLong() - MARGIN_BYTES);
        double compression = (double) keptBytes / storedBytes;
        double share = compression * limitFor(freeAfterDrop(storedBytes, free, nowNanos));
        double least = Math.max((double) guaranteedBytes, compression * shareOf(POOL_BYTES_MIN));
        double restored = Math.min((double) restoredBytes, RESTORED_SHARES * compression * limitFor(free));
        return (long) Math.max(least, Math.max(share, restored));
    }

    /** Returns the space that is free once the feed takes no more than that. */
    private long freeAfterDrop(long storedBytes, long free, long nowNanos) {
        if (storedBytes <= free) {
            largestBytes = 0;
            return free;
        }
        boolean isNewShortage = largestBytes == 0 || nowNanos - leastFreeNanos >= FREEING_NANOS;
        largestBytes = isNewShortage ? storedBytes : Math.max(largestBytes, storedBytes);
        if (isNewShortage || free < leastFreeBytes) {
            leastFreeBytes = free;
            leastFreeNanos = nowNanos;
        }
        return Math.max(free, (largestBytes + leastFreeBytes) / 2);
    }

    private long limitFor(long free) {
        return Math.min(free, shareOf(POOL_FACTOR * free));
    }

    private long shareOf(long poolBytes) {
        return Math.max(poolBytes - disk.bytesOfOthers(), disk.equalPartOf(poolBytes));
    }

    /** Returns whether a lack of space could shorten a feed of this size. */
    boolean mayShorten(long keptBytes) {
        return keptBytes > guaranteedBytes;
    }

    /** Lets the next {@link #limit} read the free space. */
    void invalidate() {
        turnoverBytes = STEP_BYTES;
    }

    /** Any thread. */
    void close() {
        disk.close();
    }

    /** Records the size of the events on disk in a restored snapshot. */
    void restored(long bytes) {
        restoredBytes = bytes;
        invalidate();
    }
}

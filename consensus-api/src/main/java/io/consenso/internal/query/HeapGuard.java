// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.query;

import io.consenso.internal.JvmArguments;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Fails a query that fills the heap, before an allocation fails on another thread and halts the replica.
 *
 * <p>Queries that read much share a soft reference to an array. The JVM frees that array before it throws an {@code
 * OutOfMemoryError}. The other threads then allocate from that space, while the query fails at its next row. The guard sets
 * no limit on what a query reads, because a query may drop its rows. Only the thread of the query uses an instance.
 */
final class HeapGuard {
    private static final Runtime JVM = Runtime.getRuntime();

    /** Several regions of G1, which divides the heap into about 2,048 and allocates only from a free one. */
    private static final int MARGIN_BYTES = (int) Math.max(4 << 20, Math.min(128 << 20, JVM.maxMemory() / 512));

    /** The array has small parts, because the free space may be fragmented. */
    private static final int PART_BYTES = 8 << 10;

    /** A query that has read less is not what fills the heap, so it continues. */
    private static final long UNGUARDED_BYTES = 1 << 20;

    /**
     * Other threads go on allocating while ZGC or Shenandoah collects. The heap can then look full after a collection although
     * it has only new garbage, and the guard would fail healthy queries.
     */
    private static final boolean IS_ENABLED = JvmArguments.read().orElse(List.of()).stream()
            .noneMatch(Set.of("-XX:+UseZGC", "-XX:+UseShenandoahGC")::contains);

    private static SoftReference<byte[][]> shared = new SoftReference<>(null);

    private long readBytes;

    /** Null until the query has read enough, and as long as the heap has had no room for the array. */
    private @Nullable SoftReference<byte[][]> margin;

    void noteRead(long bytes) {
        readBytes += bytes;
        if (margin == null && readBytes > UNGUARDED_BYTES && IS_ENABLED) {
            margin = tryReserve();
        }
    }

    void requireRoom() {
        if (margin == null || margin.get() != null) {
            return;
        }
        // The JVM may also clear a soft reference while the heap has room, or is only full of garbage.
        if (!hasRoom()) {
            System.gc();
        }
        SoftReference<byte[][]> renewed = tryReserve();
        if (renewed == null) {
            throw new OutOfMemoryError("the heap is full after this query has read " + (readBytes >> 20)
                    + " MiB; let it keep fewer rows, or raise -Xmx");
        }
        margin = renewed;
    }

    /** Does not risk a failed allocation, because that ends a JVM with {@code -XX:+ExitOnOutOfMemoryError}. */
    private static synchronized @Nullable SoftReference<byte[][]> tryReserve() {
        if (shared.get() == null) {
            if (!hasRoom()) {
                return null;
            }
            shared = new SoftReference<>(new byte[MARGIN_BYTES / PART_BYTES][PART_BYTES]);
        }
        return shared;
    }

    private static boolean hasRoom() {
        return JVM.maxMemory() - JVM.totalMemory() + JVM.freeMemory() > 2L * MARGIN_BYTES;
    }
}

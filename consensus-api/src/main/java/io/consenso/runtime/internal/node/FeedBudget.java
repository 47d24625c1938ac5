// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.internal.memory.SharedBytes;
import java.util.concurrent.Semaphore;

/**
 * What the change feeds of a node share.
 *
 * @param heapBytes the size of the pool for events in the heap
 * @param pagesAhead has a permit for each page that may be read from disk before its reader asks
 */
public record FeedBudget(long heapBytes, SharedBytes heap, SharedBytes disk, Semaphore pagesAhead) {
    private static final long HEAP_BYTES_MIN = 32 << 20;

    /** A page has about 1 MiB, so the pages add a quarter to the pool. */
    private static final long HEAP_BYTES_PER_PAGE = 4 << 20;

    /** Returns the budget for a node with this {@code memoryBytesMax}. */
    public static FeedBudget of(long memoryBytesMax) {
        long heapBytes = Math.max(HEAP_BYTES_MIN, memoryBytesMax / 3);
        int pages = (int) Math.min(Integer.MAX_VALUE, heapBytes / HEAP_BYTES_PER_PAGE);
        return new FeedBudget(heapBytes, new SharedBytes(), new SharedBytes(), new Semaphore(pages));
    }
}

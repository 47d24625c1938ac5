// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.query;

import io.consenso.ConsensusException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of the rows that the running queries of a node have read, because they may keep all of them in the heap.
 * Otherwise an allocation could fail on any thread, and halt a replica. Thread-safe.
 *
 * <p>One query may read half of the budget. It may also read no more than twice what is left. So if large queries compete,
 * some of them fail while there is still room for smaller ones.
 */
public final class QueryBudget {
    private static final long BYTES_MIN = 8 << 20;

    private final long bytesMax;
    private final AtomicLong usedBytes = new AtomicLong();

    /**
     * Creates the budget of a node. By default it is a sixth of the heap, because decoded rows and the encoded answer take a
     * multiple of the stored size.
     */
    public QueryBudget(long memoryBytesMax) {
        bytesMax = Math.max(BYTES_MIN, memoryBytesMax / 2);
    }

    /** Throws unless a query that has read this many bytes may read another row. */
    void requireRoom(long readBytes) {
        if (readBytes > bytesMax / 2) {
            throw new ConsensusException.Rejected(
                    "READS_TOO_LARGE",
                    "a query may read at most " + ((bytesMax / 2) >> 20)
                            + " MiB of rows on this node; read them in pages,"
                            + " or through TableView.streaming() if the query does not keep them");
        } else if (readBytes / 2 > bytesMax - usedBytes.get()) {
            throw new ConsensusException.Overloaded("the running queries of this node have read too many rows; try"
                    + " again later, or read through TableView.streaming() if the query does not keep them");
        }
    }

    void take(long bytes) {
        usedBytes.addAndGet(bytes);
    }

    void release(long bytes) {
        usedBytes.addAndGet(-bytes);
    }
}

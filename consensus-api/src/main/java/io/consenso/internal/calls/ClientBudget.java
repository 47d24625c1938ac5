// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.spi.MemoryBudget;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What the clients of all partitions share. The client of a single group has one of its own.
 *
 * @param requests has the share for unanswered requests, from which each client draws through its own account
 * @param replyBytes counts the replies that wait for callbacks
 * @param pagesAhead has a permit for each subscription that may hold a page before it needs it
 * @param slowCommands limits the rate of their warnings
 */
public record ClientBudget(MemoryBudget requests, AtomicLong replyBytes, Semaphore pagesAhead, SlowLog slowCommands) {
    /** The default share for the requests to all partitions, on a node and in a remote client: a quarter of the heap. */
    public static final long SHARE_BYTES = MemoryBudget.defaultBytes() / 4 * 3;

    private static final int PAGES_AHEAD = 8;

    /** A transport whose client shares a budget. */
    public interface Source {
        ClientBudget budget();
    }

    public static ClientBudget of(MemoryBudget requests) {
        return new ClientBudget(requests, new AtomicLong(), new Semaphore(PAGES_AHEAD), new SlowLog());
    }
}

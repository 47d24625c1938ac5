// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the connections of clients, and the memory of all their requests and replies together.
 *
 * <p>Each connection owns {@link #OWN_BYTES}, so small requests are served whatever the others do. It borrows the rest
 * from a pool. If the pool is empty, a connection with requests in progress waits for those. The others queue. The first
 * in the queue may overdraw the pool for one request: otherwise connections with half a request each could block each
 * other, and a request that is larger than the pool could never run.
 */
public final class ClientMemory {
    static final int OWN_BYTES = 8 << 10;

    private static final int CONNECTIONS_MAX = 10_000;
    private static final int HEAP_SHARE = 16;

    /** A connection borrows more than this share of the pool only for a single request. */
    private static final int PIPELINE_SHARE = 4;

    private final long poolBytes;
    private final int connectionsMax;

    // Guarded by this.
    private final Set<Account> queue = new LinkedHashSet<>();
    private @Nullable Account overdrawn;
    private long lentBytes;
    private int connections;
    private boolean hasRefused;

    ClientMemory(long poolBytes, int connectionsMax) {
        this.poolBytes = poolBytes;
        this.connectionsMax = connectionsMax;
    }

    /** Gives a sixteenth of the heap to the pool, and at most as much to the connections themselves. */
    public static ClientMemory ofHeap(int descriptors) {
        long share = Runtime.getRuntime().maxMemory() / HEAP_SHARE;
        return new ClientMemory(share, (int) Math.min(Math.min(CONNECTIONS_MAX, descriptors), share / OWN_BYTES));
    }

    int connectionsMax() {
        return connectionsMax;
    }

    public synchronized int connections() {
        return connections;
    }

    synchronized long lentBytes() {
        return lentBytes;
    }

    /** Opens the account of a new connection. Returns empty if there are too many. */
    synchronized Optional<Account> open() {
        if (connections >= connectionsMax) {
            return Optional.empty();
        }
        connections++;
        return Optional.of(new Account());
    }

    /** Returns whether the pool has refused a connection since the last call, or still does. */
    synchronized boolean pollShortage() {
        boolean isShort = hasRefused || !queue.isEmpty();
        hasRefused = false;
        return isShort;
    }

    /** Lends memory for a reply that has already arrived, if the pool has it. */
    synchronized boolean lend(long bytes) {
        boolean fits = lentBytes + bytes <= poolBytes;
        lentBytes += fits ? bytes : 0;
        hasRefused |= !fits;
        return fits;
    }

    synchronized void giveBack(long bytes) {
        lentBytes -= bytes;
        if (lentBytes <= poolBytes) {
            overdrawn = null;
        }
        wakeFirst();
    }

    private void wakeFirst() {
        if (!queue.isEmpty()) {
            queue.iterator().next().wake.run();
        }
    }

    /** The memory of one connection. Only its event loop uses it. */
    final class Account {
        private Runnable wake = () -> {};
        private long usedBytes;
        private boolean isQueued;

        /** Sets what runs, on any thread, when the queued account should try again. It must not block. */
        void wakeWith(Runnable action) {
            wake = action;
        }

        /**
         * Takes memory, or returns false.
         *
         * @param isIdle whether the connection has nothing in progress that would free memory; it then joins the queue
         */
        boolean take(long bytes, boolean isIdle) {
            long missing = borrowed(usedBytes + bytes) - borrowed(usedBytes);
            if (missing > 0 && !borrow(missing, isIdle)) {
                return false;
            }
            usedBytes += bytes;
            leaveQueue();
            return true;
        }

        private boolean borrow(long missing, boolean isIdle) {
            if (!isIdle && usedBytes + missing > poolBytes / PIPELINE_SHARE) {
                return false;
            }
            synchronized (ClientMemory.this) {
                boolean isFirst = queue.isEmpty() || queue.iterator().next() == this;
                if (isFirst && lend(missing)) {
                    return true;
                }
                if (isIdle && (overdrawn == this || (isFirst && overdrawn == null))) {
                    overdrawn = this;
                    lentBytes += missing;
                    return true;
                }
                if (isIdle) {
                    isQueued = true;
                    queue.add(this);
                }
                return false;
            }
        }

        /** Counts memory that replaces what was taken before, such as the buffer for a reply. */
        void add(long bytes) {
            long missing = borrowed(usedBytes + bytes) - borrowed(usedBytes);
            usedBytes += bytes;
            if (missing > 0) {
                synchronized (ClientMemory.this) {
                    lentBytes += missing;
                }
            }
        }

        void release(long bytes) {
            long returned = borrowed(usedBytes) - borrowed(usedBytes - bytes);
            usedBytes -= bytes;
            if (returned > 0) {
                synchronized (ClientMemory.this) {
                    if (overdrawn == this && !isBorrowing()) {
                        overdrawn = null;
                    }
                    giveBack(returned);
                }
            }
        }

        boolean isBorrowing() {
            return usedBytes > OWN_BYTES;
        }

        boolean isQueued() {
            return isQueued;
        }

        void leaveQueue() {
            if (isQueued) {
                isQueued = false;
                synchronized (ClientMemory.this) {
                    queue.remove(this);
                    wakeFirst();
                }
            }
        }

        /** Releases everything. Call it once. */
        void close() {
            leaveQueue();
            release(usedBytes);
            synchronized (ClientMemory.this) {
                connections--;
            }
        }

        private static long borrowed(long used) {
            return Math.max(0, used - OWN_BYTES);
        }
    }
}

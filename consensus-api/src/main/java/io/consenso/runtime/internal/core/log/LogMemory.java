// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.spi.Entry;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import java.util.List;

/**
 * Draws the entries of a {@link LogTail} from the budget. A run of the loop reserves memory before it lets the engine
 * append entries, and settles when it knows what was appended. Loop lane only.
 */
public final class LogMemory {
    private final LogTail tail;
    private final Account unsynced;
    private final Account cache;
    private final Runnable wake;

    private final long cacheBytesMax;

    /** The unsynced entries, and what this run has reserved. The account holds more if a wait has ended. */
    private long claimed;

    /** The size of the entries received since the last poll. {@link LogTail} does not count them yet. */
    private long receivedBytes;

    private boolean isWaiting;
    private boolean isProbed;
    private long refusals;

    /** @param wake runs the loop on another thread */
    public LogMemory(MemoryBudget budget, LogTail tail, Runnable wake) {
        this.tail = tail;
        this.wake = wake;
        unsynced = budget.open(Use.UNSYNCED);
        cache = budget.open(Use.CACHE);
        cacheBytesMax = budget.bytesMax(Use.CACHE);
    }

    /**
     * Reserves memory for the entries of a message. Returns false if there is none, or if too many bytes wait for the disk.
     *
     * @param requested entries that this replica has asked for; the engine limits them
     */
    public boolean tryReserve(List<Entry> entries, List<Entry> requested) {
        long size = Entry.sizeOf(entries);
        long bytes =
                size + Entry.sizeOf(requested) + (long) (entries.size() + requested.size()) * LogTail.ENTRY_COST_BYTES;
        if ((size > 0 && tail.isFullWith(receivedBytes)) || !unsynced.tryAcquire(bytes)) {
            refusals++;
            return false;
        }
        claimed += bytes;
        receivedBytes += size;
        return true;
    }

    /** Returns how often {@link #tryReserve} has failed. */
    public long refusals() {
        return refusals;
    }

    /** Reserves memory for new entries. If there is none, returns false, and wakes the loop when there is. */
    public boolean reserveOrWait(long bytes) {
        isWaiting = bytes > 0 && unsynced.heldBytes() <= claimed && !unsynced.acquireOrWait(bytes, wake);
        return !isWaiting;
    }

    /** Returns whether the budget has no room for a large entry. Any thread. */
    public boolean isExhausted() {
        return !unsynced.hasRoom(MemoryBudget.MODEST_BYTES + 1);
    }

    /** Returns whether this run could not reserve memory for new entries. */
    public boolean isWaiting() {
        return isWaiting;
    }

    /**
     * Returns true once for each wait in which the disk hangs. The leader must then append an empty entry, because
     * {@link DiskLag} notices such a disk only by an entry that the others have stored.
     */
    public boolean mustProbe(boolean diskHangs) {
        boolean mustProbe = diskHangs && !isProbed;
        isProbed |= diskHangs;
        return mustProbe;
    }

    /** Removes applied entries while the node keeps too many. */
    public void applied(long index) {
        // The rest of the share stays for entries that the state machines still need.
        tail.applied(index, cacheBytesMax / 2);
    }

    /** Draws what the log holds now, and returns the rest. Removes durable entries for which there is no room. */
    public void settle() {
        isProbed &= isWaiting;
        isWaiting = false;
        receivedBytes = 0;
        long cached = tail.cachedBytes();
        long more = cached - cache.heldBytes();
        long stuck = 0;
        // These may be many entries, so they do not pass as one long item.
        if (more > 0 && (more > cacheBytesMax || !cache.hasRoom(more))) {
            tail.shrinkCache(cache.heldBytes());
            cached = Math.min(tail.cachedBytes(), cache.heldBytes());
            // Durable entries stay while one with a lower index waits for the disk.
            stuck = tail.cachedBytes() - cached;
        }
        claimed = tail.unsyncedMemoryBytes() + stuck;
        resize(unsynced, claimed);
        resize(cache, cached);
    }

    private static void resize(Account account, long bytes) {
        long held = account.heldBytes();
        if (bytes > held) {
            account.acquire(bytes - held);
        } else if (bytes < held) {
            account.release(held - bytes);
        }
    }

    public void close() {
        unsynced.close();
        cache.close();
    }

    public LogTail tail() {
        return tail;
    }
}

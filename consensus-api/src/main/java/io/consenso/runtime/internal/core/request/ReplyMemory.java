// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.spi.MemoryBudget;

/**
 * Counts the bytes of the replies that the sessions of one group store. Draws them from the budget of the node in steps,
 * so that most commands take no lock. Apply lane only.
 */
public final class ReplyMemory {
    static final long BYTES_MAX = 16L << 20;
    private static final long STEP_BYTES = MemoryBudget.GUARANTEED_BYTES;

    private final MemoryBudget.Account account;
    private long usedBytes;
    private long grantedBytes;
    private long attempts;

    public ReplyMemory(MemoryBudget.Account account) {
        this.account = account;
    }

    /** Counts these bytes. Returns false if the group or the node has no room for them. */
    boolean tryAdd(long bytes) {
        attempts++;
        long after = usedBytes + bytes;
        if (after > grantedBytes) {
            if (after > BYTES_MAX || !account.tryAcquire(roundUp(after) - grantedBytes)) {
                return false;
            }
            grantedBytes = roundUp(after);
        }
        usedBytes = after;
        return true;
    }

    /** Returns the size of the limit that has made {@link #tryAdd} refuse these bytes. */
    long limitFor(long bytes) {
        return usedBytes + bytes > BYTES_MAX ? BYTES_MAX : grantedBytes;
    }

    void remove(long bytes) {
        usedBytes -= bytes;
    }

    /** Returns a number that rises with each new reply. An entry without commands, such as a seal, leaves it unchanged. */
    public long attempts() {
        return attempts;
    }

    /** Returns whether the replies take memory that other groups may need. */
    public boolean isLarge() {
        return grantedBytes > MemoryBudget.MODEST_BYTES;
    }

    /** Gives the unused steps back to the node. */
    void trim() {
        long needed = roundUp(usedBytes);
        if (needed < grantedBytes) {
            account.release(grantedBytes - needed);
            grantedBytes = needed;
        }
    }

    public void close() {
        account.close();
    }

    private static long roundUp(long bytes) {
        return (bytes + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
    }
}

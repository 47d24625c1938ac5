// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the frames for one peer, from when they are queued until the socket has taken them. Short frames have
 * their own account, so that heartbeats and refusals pass when long frames have used up the share. Thread-safe.
 */
public final class SendQuota {
    private static final int SHORT_BYTES_MAX = 1 << 10;
    private static final int PILE_BYTES = 1 << 20;

    private final Memory memory;
    private final boolean isForClient;
    private final Memory.Share shortFrames;
    private final Memory.Share longFrames;

    public SendQuota(Memory memory, boolean isForClient) {
        this.memory = memory;
        this.isForClient = isForClient;
        Use use = isForClient ? Use.CLIENT_OUTPUT : Use.MEMBER_OUTPUT;
        shortFrames = memory.share(use);
        longFrames = memory.share(use);
    }

    static boolean isShort(long bytes) {
        return bytes <= SHORT_BYTES_MAX;
    }

    private Account accountFor(long bytes) {
        return (isShort(bytes) ? shortFrames : longFrames).account();
    }

    /** Takes the memory of a frame. Returns the account on which to release it, or null if there is no room. */
    @Nullable
    Account tryAcquire(long bytes) {
        Account account = accountFor(bytes);
        if (tryGuaranteed(account, bytes) || account.tryAcquire(bytes)) {
            return account;
        }
        onRefused();
        return null;
    }

    /** Like {@link #tryAcquire}, for short frames that may follow. Null reports no shortage, because nothing waits. */
    @Nullable
    Account tryAhead(long bytes) {
        Account account = shortFrames.account();
        return !(isForClient && isHalfUsed()) && account.hasRoom(bytes) && account.tryAcquire(bytes) ? account : null;
    }

    private boolean tryGuaranteed(Account account, long bytes) {
        if (isShort(bytes)) {
            return false;
        }
        synchronized (this) {
            if (!isGuaranteed(account, bytes)) {
                return false;
            }
            account.acquire(bytes);
            // A closed account takes nothing.
            return account.heldBytes() > 0;
        }
    }

    /** Each member gets one long frame at a time, so that slow members cannot keep entries from a quorum. */
    private boolean isGuaranteed(Account account, long bytes) {
        return !isForClient && !isShort(bytes) && account.heldBytes() == 0;
    }

    /**
     * Returns whether there is room for a frame that the sender can hold back. Such frames leave half of the share of
     * clients to those that it cannot.
     */
    boolean hasRoom(long bytes) {
        Account account = accountFor(bytes);
        boolean isModest = account.heldBytes() + bytes <= MemoryBudget.MODEST_BYTES;
        if (isGuaranteed(account, bytes) || (account.hasRoom(bytes) && (!isForClient || isModest || !isHalfUsed()))) {
            return true;
        }
        onRefused();
        return false;
    }

    private void onRefused() {
        if (isForClient && heldBytes() <= MemoryBudget.MODEST_BYTES) {
            memory.outputShortages().incrementAndGet();
        }
    }

    private boolean isHalfUsed() {
        MemoryBudget budget = memory.budget();
        return budget.usedBytes(Use.CLIENT_OUTPUT) > budget.bytesMax(Use.CLIENT_OUTPUT) / 2;
    }

    long heldBytes() {
        return shortFrames.account().heldBytes() + longFrames.account().heldBytes();
    }

    /** Returns whether a client should read its answers before it causes more. */
    boolean isPiledUp() {
        long held = heldBytes();
        return held > PILE_BYTES || (held > MemoryBudget.GUARANTEED_BYTES / 2 && isHalfUsed());
    }

    void close() {
        shortFrames.close();
        longFrames.close();
    }
}

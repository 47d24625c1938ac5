// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;

/**
 * The memory of one queue of local requests. While many requests wait, it draws from the budget in advance, so that few
 * of them need the lock that all groups share. The lock of the queue guards it.
 */
final class MemoryReservation {
    private static final long ADVANCE_BYTES_MAX = 16 << 10;

    private final Account account;
    private long used;

    MemoryReservation(MemoryBudget budget) {
        account = budget.open(MemoryBudget.Use.LOCAL_REQUESTS);
    }

    static ConsensusException.Overloaded refusal() {
        return new ConsensusException.Overloaded(
                "the memory budget of the node has no room for this request; see NodeOptions.memoryBytesMax");
    }

    boolean tryTake(long bytes) {
        long missing = used + bytes - account.heldBytes();
        if (missing > 0 && !account.tryAcquire(missing + advance())) {
            return false;
        }
        used += bytes;
        return true;
    }

    /** Takes the bytes even if the budget has no room. The caller must limit them in another way. */
    void take(long bytes) {
        used += bytes;
        account.acquire(Math.max(0, used - account.heldBytes()));
    }

    void giveBack(long bytes) {
        used -= bytes;
        long spare = account.heldBytes() - used;
        if (spare > 2 * advance()) {
            account.release(spare - advance());
        }
    }

    /** Nothing is drawn in advance for requests that the budget guarantees. */
    private long advance() {
        return used < MemoryBudget.GUARANTEED_BYTES ? 0 : Math.min(ADVANCE_BYTES_MAX, used / 2);
    }

    void close() {
        account.close();
    }
}

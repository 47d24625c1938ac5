// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Detects a client that holds memory for too long, in one direction of its connection. It may be slow as long as no
 * other client lacks memory. Otherwise it must move an eighth of what it holds within each idle timeout. Not
 * thread-safe.
 */
final class SlowClientDetector {
    private static final int HELD_PER_MOVED_MAX = 8;

    /** Without any progress, a client is too slow after this many idle timeouts, even if memory is free. */
    private static final int STALLED_PERIODS_MAX = 20;

    private final AtomicLong shortages;
    private int ticks;
    private int stalledPeriods;
    private long heldBefore;
    private long movedBefore;
    private long shortagesBefore;

    /** @param shortages rises while other clients lack memory */
    SlowClientDetector(AtomicLong shortages) {
        this.shortages = shortages;
    }

    /**
     * Returns whether the client is too slow. Call it at each tick of the {@link Heartbeat}.
     *
     * @param heldBytes the memory that it holds now
     * @param movedBytes the bytes that it has moved since it connected
     */
    boolean isTooSlow(long heldBytes, long movedBytes) {
        long moved = movedBytes - movedBefore;
        if (heldBytes > 0 && heldBefore > 0 && moved <= heldBefore / HELD_PER_MOVED_MAX) {
            if (++ticks < Heartbeat.TICKS) {
                return false;
            }
            stalledPeriods = moved == 0 ? stalledPeriods + 1 : 0;
            if (shortages.get() != shortagesBefore || stalledPeriods >= STALLED_PERIODS_MAX) {
                return true;
            }
        } else {
            stalledPeriods = 0;
        }
        ticks = 0;
        heldBefore = heldBytes;
        movedBefore = movedBytes;
        shortagesBefore = shortages.get();
        return false;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class SlowClientDetectorTest {
    private static final int MIB = 1 << 20;
    private static final int NEVER = 1_000;

    /** Returns the tick at which a client is too slow. A tick takes 375 ms by default. */
    private static int closedAt(long heldBytes, long bytesPerTick, boolean isMemoryShort) {
        AtomicLong shortages = new AtomicLong();
        SlowClientDetector detector = new SlowClientDetector(shortages);
        int tick = 0;
        while (tick < NEVER && !detector.isTooSlow(heldBytes, tick * bytesPerTick)) {
            shortages.addAndGet(isMemoryShort ? 1 : 0);
            tick++;
        }
        return tick;
    }

    @Test
    void aSlowClientStaysWhileMemoryIsFree() {
        assertThat(closedAt(30 * MIB, 1, false)).isEqualTo(NEVER);
    }

    @Test
    void aSlowClientIsClosedAfterOneIdleTimeoutIfMemoryIsShort() {
        assertThat(closedAt(MIB, 10_000, true)).isEqualTo(Heartbeat.TICKS);
    }

    @Test
    void aLinkOfEightMegabitsStaysEvenIfMemoryIsShort() {
        assertThat(closedAt(8 * MIB, 375_000, true)).isEqualTo(NEVER);
    }

    @Test
    void aClientWithoutProgressIsClosedInTheEnd() {
        assertThat(closedAt(100, 0, false)).isEqualTo(20 * Heartbeat.TICKS);
    }

    @Test
    void anIdleClientStays() {
        assertThat(closedAt(0, 0, true)).isEqualTo(NEVER);
    }
}

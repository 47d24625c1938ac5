// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.consenso.Bytes;
import io.consenso.internal.disk.RowPrefetch;
import org.junit.jupiter.api.Test;

class ReadWaitsTest {
    private static final long MILLI = 1_000_000;

    private final Counters state = new Counters();
    private long now = -7_000 * MILLI;
    private final ReadWaits waits = new ReadWaits(now);

    private static final class Counters implements RowPrefetch {
        private long applyNanos;
        private long prefetchNanos;

        @Override
        public void command(Object command, Tasks tasks) {}

        @Override
        public void timer(String name, Bytes command, Tasks tasks) {}

        @Override
        public void timersFrom(byte[] key, Tasks tasks) {}

        @Override
        public int readsMax() {
            return 1;
        }

        @Override
        public long applyWaitNanos() {
            return applyNanos;
        }

        @Override
        public long prefetchWaitNanos() {
            return prefetchNanos;
        }
    }

    /** Lets time pass, of which the apply lane and the prefetch lanes wait for these shares. */
    private void pass(int millis, double applyShare, double prefetchShare) {
        for (int i = 0; i < millis; i++) {
            now += MILLI;
            state.applyNanos += (long) (applyShare * MILLI);
            state.prefetchNanos += (long) (prefetchShare * MILLI);
            if (waits.hasNews(state)) {
                waits.observe(state, MILLI, now);
            }
        }
    }

    @Test
    void aLaneThatOnlyWaitsBeginsToPrefetchWithinFiftyMilliseconds() {
        pass(50, 1, 0);

        assertThat(waits.isWorthPrefetching(false, now)).isTrue();
    }

    @Test
    void aFewWaitsBeginNothing() {
        pass(10_000, 0.15, 0);
        assertThat(waits.isWorthPrefetching(false, now)).isFalse();
        assertThat(waits.applyShare(now)).isCloseTo(0.13, within(0.01));

        pass(10_000, 0, 0);
        pass(30, 1, 0);
        assertThat(waits.isWorthPrefetching(false, now)).isFalse();
    }

    @Test
    void theWaitsOfThePrefetchLanesKeepItOnButAreNotThoseOfApply() {
        pass(10_000, 0, 8);
        assertThat(waits.isWorthPrefetching(true, now)).isTrue();
        assertThat(waits.applyShare(now)).isZero();

        pass(1_000, 0, 0);
        assertThat(waits.isWorthPrefetching(true, now)).isFalse();
    }

    @Test
    void theShareOfAnIdleGroupFallsToZero() {
        pass(30_000, 0.9, 0);
        assertThat(waits.applyShare(now)).isCloseTo(0.9, within(0.01));

        pass(60_000, 0, 0);
        assertThat(waits.applyShare(now)).isZero();
    }

    @Test
    void realWaitsDoNotCountWhileAVirtualClockStandsStill() {
        state.applyNanos = 1_000 * MILLI;
        waits.observe(state, 0, now);

        assertThat(waits.isWorthPrefetching(false, now)).isFalse();
    }
}

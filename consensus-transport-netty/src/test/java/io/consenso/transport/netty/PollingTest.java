// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

/** Runs the strategy as an event loop does, with a clock that only the test advances. */
class PollingTest {
    private static final long MICROS = 1_000;
    private static final long MILLIS = 1_000_000;

    /** The clock overflows during each test. */
    private long now = Long.MAX_VALUE - MILLIS;

    private Polling polling = new Polling(200 * MICROS, () -> now);
    private long pollNanos = 10 * MICROS;
    private long polledNanos;
    private int sleeps;

    /** Lets frames arrive. Each one arrives this time after the thread has handled the one before. */
    private void receive(int frames, long gapNanos) throws Exception {
        for (int i = 0; i < frames; i++) {
            long arrival = now + gapNanos;
            int result = 0;
            while (result == 0) {
                result = polling.calculateStrategy(() -> now - arrival >= 0 ? 1 : 0, false);
                now += result == 0 ? pollNanos : 0;
                polledNanos += result == 0 ? pollNanos : 0;
            }
            if (result == SelectStrategy.SELECT) {
                sleeps++;
                now += Math.max(0, arrival - now);
            }
        }
    }

    @Test
    void aThreadWithFrequentFramesDoesNotSleep() throws Exception {
        receive(10_000, 150 * MICROS);

        assertThat(sleeps).isZero();
    }

    @Test
    void aLateFrameDoesNotEndThePolling() throws Exception {
        receive(1, MILLIS);
        receive(100, 150 * MICROS);

        assertThat(sleeps).isOne();
    }

    @Test
    void pollingWithoutSuccessTakesATwentiethOfTheTime() throws Exception {
        receive(20_000, 500 * MICROS);

        assertThat(polledNanos).isBetween(450 * MILLIS, 510 * MILLIS);
    }

    @Test
    void aThreadThatLosesItsProcessorRarelyPolls() throws Exception {
        pollNanos = 3 * MILLIS;
        long start = now;
        receive(100_000, 100 * MICROS);

        assertThat((double) polledNanos / (now - start)).isLessThan(0.06);
    }

    @Test
    void pollingBeginsAgainSoonAfterALongStall() throws Exception {
        pollNanos = 60_000 * MILLIS;
        receive(1, 100 * MICROS);
        pollNanos = 10 * MICROS;
        receive(1, 1_000 * MILLIS);
        sleeps = 0;
        receive(100, 100 * MICROS);

        assertThat(sleeps).isZero();
    }

    @Test
    void zeroNeverPolls() throws Exception {
        polling = new Polling(0, () -> now);
        receive(100, MICROS);

        assertThat(sleeps).isEqualTo(100);
        assertThat(polledNanos).isZero();
    }

    @Test
    void aThreadWithTasksNeverSleeps() throws Exception {
        polling = new Polling(0, () -> now);

        assertThat(polling.calculateStrategy(() -> 0, true)).isZero();
        assertThat(polling.calculateStrategy(() -> 3, true)).isEqualTo(3);
    }
}

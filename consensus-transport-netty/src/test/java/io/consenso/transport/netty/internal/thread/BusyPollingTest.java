// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import org.junit.jupiter.api.Test;

/** Runs the strategy as an event loop does, with a clock that only the test advances. */
class BusyPollingTest {
    private static final long MICROS = 1_000;
    private static final long MILLIS = 1_000_000;

    /** The clock overflows during each test. */
    private long now = Long.MAX_VALUE - MILLIS;

    private boolean isYielding;
    private boolean hasNewTasks;
    private BusyPolling polling = new BusyPolling(200 * MICROS, this::now, () -> hasNewTasks);
    private long pollNanos = 10 * MICROS;
    private long polledNanos;
    private int sleeps;

    /** Time passes after each empty poll, when the thread yields. */
    private long now() {
        if (isYielding) {
            isYielding = false;
            now += pollNanos;
            polledNanos += pollNanos;
        }
        return now;
    }

    /** Runs one pass of an event loop with a frame that arrives at this time. */
    private int pass(long arrival) throws Exception {
        int result = polling.calculateStrategy(
                () -> {
                    isYielding = now - arrival < 0;
                    return isYielding ? 0 : 1;
                },
                false);
        if (result == SelectStrategy.SELECT) {
            sleeps++;
            now += Math.max(0, arrival - now);
        }
        return result;
    }

    /** Lets frames arrive. Each one arrives this time after the thread has handled the one before. */
    private void receive(int frames, long gapNanos) throws Exception {
        for (int i = 0; i < frames; i++) {
            long arrival = now + gapNanos;
            int result = 0;
            while (result == 0) {
                result = pass(arrival);
            }
        }
    }

    @Test
    void aThreadWithFrequentTasksDoesNotSleep() throws Exception {
        for (int i = 0; i < 10_000; i++) {
            hasNewTasks = i % 5 == 0;
            pass(now + MILLIS);
        }

        assertThat(sleeps).isZero();
    }

    @Test
    void aLostProcessorCountsAlsoIfTasksFollow() throws Exception {
        pollNanos = 3 * MILLIS;
        long start = now;
        for (int i = 0; i < 100_000; i++) {
            pass(now + 100 * MICROS);
            polling.calculateStrategy(() -> 0, true);
        }

        assertThat((double) polledNanos / (now - start)).isLessThan(0.06);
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
    void anIdleThreadDoesNotPollAfterHeartbeats() throws Exception {
        receive(10, 100 * MILLIS);
        polledNanos = 0;
        for (int i = 0; i < 100; i++) {
            receive(1, 100 * MILLIS);
            receive(3, 300 * MICROS);
        }

        assertThat(polledNanos).isZero();
    }

    @Test
    void anIdleThreadPollsAgainWhenItGetsBusy() throws Exception {
        receive(10, 100 * MILLIS);
        receive(40, 100 * MICROS);
        sleeps = 0;
        receive(100, 100 * MICROS);

        assertThat(sleeps).isZero();
    }

    @Test
    void zeroNeverPolls() throws Exception {
        polling = new BusyPolling(0, this::now, () -> false);
        receive(100, MICROS);

        assertThat(sleeps).isEqualTo(100);
        assertThat(polledNanos).isZero();
    }

    @Test
    void aThreadWithTasksNeverSleeps() throws Exception {
        polling = new BusyPolling(0, this::now, () -> false);

        assertThat(polling.calculateStrategy(() -> 0, true)).isZero();
        assertThat(polling.calculateStrategy(() -> 3, true)).isEqualTo(3);
    }
}

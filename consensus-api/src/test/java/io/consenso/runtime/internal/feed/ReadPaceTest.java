// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadPaceTest {
    private static final long MILLI = 1_000_000;
    private static final int MIB = 1 << 20;

    private long now = -60_000 * MILLI;
    private final ReadPace pace = new ReadPace(() -> now);

    /** Applies one batch every 10 ms, for a second. */
    private void write(int batchBytes, long busyMillis) {
        for (int i = 0; i < 100; i++) {
            now += (10 - busyMillis) * MILLI;
            pace.working();
            pace.emitted(batchBytes);
            now += busyMillis * MILLI;
            pace.published();
        }
    }

    private long pauseMillis(long dueNanos, long mebibytes) {
        return Math.round((double) (pace.nextReadAt(dueNanos, mebibytes * MIB) - now) / MILLI);
    }

    @Test
    void aReaderGetsThreeTimesAsMuchAsBusyWritersEmit() {
        write(MIB, 5);
        assertThat(pauseMillis(now, 300)).isEqualTo(1_000);
    }

    @Test
    void aReaderMakesUpOnlyForAShortDelay() {
        write(MIB, 5);
        assertThat(pauseMillis(now - 30 * MILLI, 300)).isEqualTo(970);
        assertThat(pauseMillis(now - 5_000 * MILLI, 300)).isEqualTo(900);
    }

    @Test
    void slowCommandsDoNotStarveAReader() {
        write(1, 10);
        assertThat(pauseMillis(now, 64)).isEqualTo(1_000);
    }

    @Test
    void aReaderYieldsNeitherToLightWritesNorToPastOnes() {
        assertThat(pauseMillis(now, 300)).isZero();
        write(MIB, 1);
        assertThat(pauseMillis(now, 300)).isZero();
        write(MIB, 5);
        now += 1_000 * MILLI;
        assertThat(pauseMillis(now, 300)).isZero();
    }
}

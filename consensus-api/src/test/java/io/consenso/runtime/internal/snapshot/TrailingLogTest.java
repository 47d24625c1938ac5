// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.ReplicaOptions;
import org.junit.jupiter.api.Test;

class TrailingLogTest {
    private static final long MIB = 1 << 20;
    private static final long ENTRIES_PER_MIB = 1_024;

    /** With the overhead of the storage, 1 KiB. */
    private static final long ENTRY_BYTES = 960;

    private static final long END = 100_000 * ENTRIES_PER_MIB;

    private final TrailingLog log =
            new TrailingLog(ReplicaOptions.defaults(), LogLengths.EMPTY.and(END, END * ENTRY_BYTES));

    private long keptMebibytes(long stateMebibytes, long replicatedIndex) {
        long bytesMax = log.bytesMax(stateMebibytes * MIB, () -> Long.MAX_VALUE);
        return Math.round((double) (END - log.from(bytesMax, replicatedIndex)) / ENTRIES_PER_MIB);
    }

    @Test
    void aLongLogStaysOnlyForAMemberThatLacksIt() {
        assertThat(keptMebibytes(4_000, Long.MAX_VALUE)).isEqualTo(32);
        assertThat(keptMebibytes(4_000, END - 300 * ENTRIES_PER_MIB)).isEqualTo(300);
        assertThat(keptMebibytes(4_000, 0)).isEqualTo(1_000);
        assertThat(keptMebibytes(400_000, 0)).isEqualTo(4_096);
    }

    @Test
    void smallEntriesDoNotHideTheLargeOnesBeforeThem() {
        LogLengths lengths = LogLengths.EMPTY;
        for (long index = 1; index <= 1_000; index++) {
            lengths = lengths.and(index, index * MIB);
        }
        for (long index = 1_001; index <= 2_000; index++) {
            lengths = lengths.and(index, 1_000 * MIB);
        }
        assertThat(lengths.points()).hasSize(64);
        assertThat(lengths.indexBefore(100 * MIB)).isBetween(890L, 910L);
    }
}

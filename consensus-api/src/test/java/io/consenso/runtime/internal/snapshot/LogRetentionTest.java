// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Extent;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogRetentionTest {
    private static final ReplicaOptions DEFAULTS = ReplicaOptions.defaults();
    private static final long MIB = 1 << 20;
    private static final long ENTRIES_PER_MIB = 1_024;

    /** With the overhead of the storage, 1 KiB. */
    private static final long ENTRY_BYTES = 960;

    private static final long END = 100_000 * ENTRIES_PER_MIB;

    /** All numbers are MiB. The trailing entries have 1 MiB. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # default trailing | state  | free   | after a served snapshot | a member lacks | kept
            true               | 4000   | 999999 | 0                       | 0              | 32
            true               | 4000   | 999999 | 0                       | 300            | 300
            true               | 4000   | 999999 | 0                       | 100000         | 1000
            true               | 400000 | 999999 | 0                       | 100000         | 4096
            true               | 4000   | 400    | 0                       | 300            | 100
            true               | 4000   | 0      | 0                       | 300            | 1
            true               | 16     | 999999 | 0                       | 300            | 4
            true               | 15     | 999999 | 0                       | 300            | 1
            false              | 4000   | 999999 | 0                       | 300            | 1
            false              | 15     | 0      | 2000                    | 0              | 2000
            """)
    void aLongLogStaysOnlyForAMemberThatLacksIt(
            boolean isDefault, long state, long free, long served, long lacked, long kept) {
        LogRetention log =
                new LogRetention(DEFAULTS, LogLengths.EMPTY.and(END, END * ENTRY_BYTES), before(1), 0, false);
        long index =
                log.compactTo(log.bytesMax(isDefault, state * MIB, () -> free * MIB), before(served), before(lacked));
        assertThat(Math.round((double) (END - index) / ENTRIES_PER_MIB)).isEqualTo(kept);
    }

    private static long before(long mebibytes) {
        return mebibytes == 0 ? Long.MAX_VALUE : END - mebibytes * ENTRIES_PER_MIB;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # entries | bytes of each | dropped
            0         | 0             | 0
            500       | 100           | 0
            5000      | 100           | 4000
            5000      | 1048576       | 4968
            """)
    void theTrailingLogHasTwoLimits(long entries, long bytes, long dropped) {
        assertThat(LogRetention.beforeTrailing(DEFAULTS, Extent.NONE, new Extent(entries, entries * bytes)))
                .isEqualTo(dropped);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # served | overdue | kept from snapshot
            true     | false   | 1
            false    | false   | 2
            true     | true    | 3
            false    | true    | 3
            """)
    void theLogStaysForPeersUntilItIsTooLong(boolean isServed, boolean isOverdue, long from) {
        assertThat(LogRetention.forPeers(new Extent(1, 0), new Extent(2, 0), new Extent(3, 0), isServed, isOverdue))
                .isEqualTo(new Extent(from, 0));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # default trailing | entries | MiB | accepts
            true               | 100000  | 128 | true
            false              | 100000  | 128 | false
            true               | 100001  | 128 | false
            true               | 100000  | 129 | false
            """)
    void theOptionsOverruleAnAdvice(boolean isDefault, long entries, long mebibytes, boolean accepts) {
        ReplicaOptions options = DEFAULTS.toBuilder()
                .snapshotEvery(entries, mebibytes * MIB, Duration.ofHours(1))
                .build();
        assertThat(LogRetention.acceptsAdvice(options, isDefault)).isEqualTo(accepts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # may share | served | replicated | unneeded
            true        | 5      | 9          | 5
            true        | 9      | 5          | 5
            false       | 9      | 9          | 0
            """)
    void anAdviceDropsNothingThatAPeerNeeds(boolean mayShare, long served, long replicated, long unneeded) {
        assertThat(LogRetention.unneeded(mayShare, served, replicated)).isEqualTo(unneeded);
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DirectMemoryTest {
    @Test
    void theDefaultLimitIsAmpleWithAnyHeap() {
        assertThat(List.of(16L << 20, 1L << 40, Long.MAX_VALUE))
                .noneMatch(heap -> DirectMemory.isScarce(List.of("-Xss1M"), heap));
    }

    @Test
    void theLimitIsReadInEveryNotation() {
        assertThat(List.of("0", "10M", "383m", "10240K", "10485760", "0xA00000"))
                .allMatch(DirectMemoryTest::isScarce);
        assertThat(List.of("384M", "1g", "1T", "393216k", "402653184", "0x200m"))
                .noneMatch(DirectMemoryTest::isScarce);
    }

    @Test
    void theLastFlagCounts() {
        assertThat(isScarce("10M", "1G")).isFalse();
        assertThat(isScarce("1G", "10M")).isTrue();
    }

    private static boolean isScarce(String... limits) {
        return DirectMemory.isScarce(
                Stream.of(limits)
                        .map(limit -> "-XX:MaxDirectMemorySize=" + limit)
                        .toList(),
                1 << 30);
    }
}

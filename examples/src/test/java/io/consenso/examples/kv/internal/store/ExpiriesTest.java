// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiriesTest {
    private final Expiries expiries = new Expiries();

    @Test
    void theTotalsAreThoseOfTheKeysThatExpireByATime() {
        Random random = new Random(1);
        Map<Integer, Integer> ends = new HashMap<>();
        for (int step = 0; step < 5_000; step++) {
            int key = random.nextInt(300);
            int end = random.nextInt(100);
            if (random.nextInt(3) == 0) {
                assertThat(expiries.remove(Bytes.ofLong(key))).isEqualTo(ends.remove(key) != null);
            } else {
                assertThat(expiries.put(Bytes.ofLong(key), end, key, -key)).isEqualTo(ends.put(key, end) != null);
            }
            int now = random.nextInt(100);
            IntSummaryStatistics due = ends.keySet().stream()
                    .filter(each -> ends.get(each) <= now)
                    .collect(Collectors.summarizingInt(each -> each));
            assertThat(expiries.until(now))
                    .isEqualTo(new Expiries.Totals((int) due.getCount(), due.getSum(), -due.getSum()));
            assertThat(expiries.nextMillis())
                    .isEqualTo(
                            ends.values().stream().mapToLong(each -> each).min().orElse(Long.MAX_VALUE));
        }
    }

    /** An unbalanced tree would overflow the stack. */
    @ParameterizedTest
    @ValueSource(ints = {1, -1})
    void manyKeysCanComeInTheOrderOfTheirTimes(int direction) {
        for (int key = 0; key < 50_000; key++) {
            expiries.put(Bytes.ofLong(key), (long) direction * key, 1, 1);
        }
        assertThat(expiries.nextKey().toLong()).isEqualTo(direction > 0 ? 0 : 49_999);
        assertThat(expiries.until(50_000)).isEqualTo(new Expiries.Totals(50_000, 50_000, 50_000));
    }
}

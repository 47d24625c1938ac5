// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SortedEntriesTest {
    @Test
    void behavesLikeASortedMap() {
        SplittableRandom random = new SplittableRandom(1);
        SortedEntries entries = new SortedEntries();
        TreeMap<Long, Entry> expected = new TreeMap<>();
        for (int epoch = 1; epoch <= 2_000; epoch++) {
            long index = 1L + random.nextInt(12);
            switch (random.nextInt(20)) {
                case 0 -> {
                    entries.removeFrom(index);
                    expected.tailMap(index, true).clear();
                }
                case 1 -> {
                    entries.removeUpTo(index);
                    expected.headMap(index, true).clear();
                }
                default -> {
                    Entry entry = new Entry(index, epoch, Entry.Kind.NOOP, Bytes.EMPTY);
                    entries.put(entry);
                    expected.put(index, entry);
                }
            }
            long from = random.nextInt(14);
            long to = random.nextInt(4) == 0 ? Long.MAX_VALUE : from + random.nextInt(6);
            assertThat(entries.all()).isEqualTo(List.copyOf(expected.values()));
            assertThat(entries.lastIndex())
                    .isEqualTo(
                            expected.isEmpty()
                                    ? 0
                                    : expected.lastEntry().getValue().index());
            assertThat(entries.get(from)).isEqualTo(expected.get(from));
            assertThat(entries.between(from, to))
                    .isEqualTo(List.copyOf(expected.subMap(from, to).values()));
        }
    }
}

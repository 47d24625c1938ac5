// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Pins the slots of keys and partitions, on which stored data depends. */
class SlotsTest {
    @Test
    void aKeyHasTheSlotThatClientsCompute() {
        assertThat(Slots.of(Bytes.ofUtf8("123456789"))).isEqualTo(0x31C3);
        Random random = new Random(1);
        byte[] signs = {'{', '}', 'a', 0, -1};
        for (int i = 0; i < 5_000; i++) {
            byte[] key = new byte[random.nextInt(8)];
            for (int at = 0; at < key.length; at++) {
                key[at] = signs[random.nextInt(signs.length)];
            }
            assertThat(Slots.of(Bytes.wrap(key))).isEqualTo(JedisClusterCRC16.getSlot(key));
        }
    }

    @Test
    void thePartitionsCoverAllSlotsInEqualRanges() {
        assertThat(IntStream.range(0, 3).map(new Slots(3)::last)).containsExactly(5_460, 10_921, 16_383);
        for (int count : new int[] {1, 3, 64, 1_000, Slots.COUNT - 1, Slots.COUNT}) {
            Slots slots = new Slots(count);
            assertThat(IntStream.range(0, Slots.COUNT)
                            .allMatch(slot -> slots.first(slots.partitionOf(slot)) <= slot
                                    && slot <= slots.last(slots.partitionOf(slot))))
                    .isTrue();
            assertThat(IntStream.range(0, count)
                            .map(each -> slots.last(each) - slots.first(each) + 1)
                            .distinct())
                    .isSubsetOf(Slots.COUNT / count, Slots.COUNT / count + 1);
        }
    }
}

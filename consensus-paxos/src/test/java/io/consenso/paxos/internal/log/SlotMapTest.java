// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SlotMapTest {
    @Test
    void behavesLikeASortedMap() {
        SplittableRandom random = new SplittableRandom(Long.getLong("consenso.seed", 1));
        SlotMap<Integer> map = new SlotMap<>();
        TreeMap<Long, Integer> model = new TreeMap<>();
        for (int step = 0; step < 5_000; step++) {
            long slot = 1L + step / 8 + random.nextInt(step < 2_000 ? 6 : 400);
            if (step % 1_000 == 0) {
                map.clear();
                model.clear();
            } else if (random.nextInt(200) == 0) {
                map.removeUpTo(slot);
                model.headMap(slot, true).clear();
            } else if (model.containsKey(slot) && random.nextBoolean()) {
                assertThat(map.remove(slot)).isEqualTo(model.remove(slot));
            } else {
                map.put(slot, step);
                model.put(slot, step);
            }
            long probe = slot + random.nextInt(-1, 2);
            assertThat(map.get(probe)).isEqualTo(model.get(probe));
            assertThat(map.slotAfter(probe)).isEqualTo(Objects.requireNonNullElse(model.higherKey(probe), 0L));
            assertThat(map.values()).isEqualTo(List.copyOf(model.values()));
            assertThat(map.isEmpty()).isEqualTo(model.isEmpty());
        }
    }
}

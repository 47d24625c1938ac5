// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredRepliesTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 9, 40, 600, 5_000})
    void behavesAsAQueueAndNeverChangesWhatItHasReturned(int lengthMax) {
        Random random = new Random(lengthMax);
        StoredReplies stored = new StoredReplies();
        ArrayDeque<Reply> model = new ArrayDeque<>();
        for (int round = 0; round < 100; round++) {
            List<Reply> returned = stored.toList();
            List<Reply> expected = List.copyOf(model);
            for (int i = random.nextInt(60); i > 0; i--) {
                byte[] bytes = new byte[random.nextInt(lengthMax)];
                if (random.nextBoolean()) {
                    random.nextBytes(bytes);
                }
                model.add(new Reply(Bytes.wrap(bytes), random.nextBoolean()));
                stored.add(model.getLast());
            }
            for (int i = random.nextInt(70); i > 0 && !model.isEmpty(); i--) {
                assertThat(stored.removeFirst()).isEqualTo(model.remove().heapBytes());
            }
            assertThat(stored.size()).isEqualTo(model.size());
            assertThat(returned).isEqualTo(expected);
        }
    }
}

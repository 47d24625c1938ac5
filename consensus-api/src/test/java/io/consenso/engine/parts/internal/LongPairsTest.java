// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIndexOutOfBoundsException;

import org.junit.jupiter.api.Test;

class LongPairsTest {
    private final LongPairs pairs = new LongPairs();

    @Test
    void keepsTheOrderWhileItWrapsAroundAndGrows() {
        long oldest = 0;
        for (long next = 0; next < 100; next++) {
            pairs.add(next, 0);
            pairs.setRight(pairs.size() - 1, -next);
            if (next % 3 == 1) {
                assertThat(pairs.removeFirst()).isEqualTo(-oldest);
                oldest++;
            }
            assertThat(pairs.size()).isEqualTo(next + 1 - oldest);
            for (int i = 0; i < pairs.size(); i++) {
                assertThat(pairs.left(i)).isEqualTo(oldest + i);
                assertThat(pairs.right(i)).isEqualTo(-oldest - i);
            }
        }
    }

    @Test
    void aRemovedPairCannotBeRead() {
        pairs.add(1, 2);
        pairs.clear();
        assertThat(pairs.isEmpty()).isTrue();
        assertThatIndexOutOfBoundsException().isThrownBy(() -> pairs.left(0));
    }
}

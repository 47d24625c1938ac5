// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.MemoryBudget;
import org.junit.jupiter.api.Test;

final class WaitingRepliesTest {
    private static final long THIRD = MemoryBudget.defaultBytes();

    private static WaitingReplies holding(long bytes) {
        WaitingReplies replies = new WaitingReplies(THIRD);
        replies.add(bytes);
        return replies;
    }

    @Test
    void aClientHasItsWholeLimitWhateverOthersHold() {
        assertThat(holding(THIRD).hasRoom(0)).isFalse();
        assertThat(holding(THIRD - 1).hasRoom(0)).isTrue();
    }
}

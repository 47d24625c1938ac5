// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import org.junit.jupiter.api.Test;

final class WaitingRepliesTest {
    private static final long THIRD = MemoryBudget.defaultBytes();

    private final Host host = new ReplicaHost(Host.system());

    private static WaitingReplies holding(Host host, long bytes) {
        WaitingReplies replies = new WaitingReplies(host, THIRD);
        replies.add(bytes);
        return replies;
    }

    @Test
    void theClientsOfAProcessShareHalfOfTheHeap() {
        WaitingReplies first = holding(host, THIRD - 1);
        assertThat(first.hasRoom(0)).isTrue();
        WaitingReplies second = holding(host, THIRD / 2 + 1);
        assertThat(second.hasRoom(0)).isFalse();
        first.add(-1_000);
        assertThat(second.hasRoom(0)).isTrue();
    }

    @Test
    void aFullProcessStopsNeitherItsQuickClientsNorAnotherProcess() {
        assertThat(holding(host, 2 * THIRD).hasRoom(0)).isFalse();
        assertThat(holding(host, 1_000).hasRoom(0)).isTrue();
        assertThat(holding(new ReplicaHost(Host.system()), THIRD - 1).hasRoom(0))
                .isTrue();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.MemoryBudget;
import org.junit.jupiter.api.Test;

/** Tests how the send queues of a node divide their share. */
class SendQuotaTest {
    private static final int MIB = 1 << 20;

    /** The default for a heap of 256 MiB. */
    private final Memory memory = new Memory(MemoryBudget.of(85 * MIB));

    private SendQuota besideSlowPeers(boolean isForClient) {
        for (int peer = 0; peer < 2; peer++) {
            SendQuota slow = new SendQuota(memory, isForClient);
            for (int frame = 0; frame < 3; frame++) {
                var _ = slow.tryAcquire(4 * MIB);
            }
        }
        return new SendQuota(memory, isForClient);
    }

    @Test
    void slowMembersLeaveAnotherOneFrameAtATime() {
        SendQuota healthy = besideSlowPeers(false);

        assertThat(healthy.hasRoom(MIB)).isTrue();
        assertThat(healthy.tryAcquire(MIB)).isNotNull();
        assertThat(healthy.hasRoom(MIB)).isFalse();
        assertThat(healthy.tryAcquire(MIB)).isNull();
    }

    @Test
    void clientsGetNoFramePastTheirShare() {
        assertThat(besideSlowPeers(true).tryAcquire(MIB)).isNull();
    }
}

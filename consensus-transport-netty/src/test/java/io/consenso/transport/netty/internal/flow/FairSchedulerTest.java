// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairSchedulerTest {
    private static final long TURN_NANOS = 1_000_000;

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final FairScheduler scheduler = new FairScheduler(channel.eventLoop());
    private final List<Integer> served = new ArrayList<>();

    @Test
    void aLightClientGoesBeforeBusyOnesWhichShareTheRest() {
        FairScheduler.Share light = scheduler.newShare();
        List<Integer> before = new ArrayList<>();
        for (int id = 0; id < 100; id++) {
            FairScheduler.Share busy = scheduler.newShare();
            repeat(id, busy, 5, () -> {
                if (served.size() == 350) {
                    light.await(() -> before.add(served.size()));
                }
            });
        }
        while (served.size() < 500) {
            channel.runScheduledPendingTasks();
        }
        assertThat(before).containsExactly(350);
        assertThat(served.subList(100, 200)).doesNotHaveDuplicates();
    }

    private void repeat(int id, FairScheduler.Share client, int times, Runnable afterEach) {
        client.await(() -> {
            served.add(id);
            client.spend(TURN_NANOS);
            afterEach.run();
            if (times > 1) {
                repeat(id, client, times - 1, afterEach);
            }
        });
    }
}

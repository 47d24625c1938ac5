// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.Surroundings;
import org.junit.jupiter.api.Test;

class ShortStackTest {
    @Test
    void aLatchRefusesACallBeforeItChangesAnything() {
        try (OneLog log = new OneLog()) {
            Coordination client = log.open("a");
            LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
            log.run(latch::campaign);
            log.runLeases(1);
            assertThat(log.ask(() -> isRefused(latch::close))).isTrue();
            assertThat(log.ask(() -> isRefused(latch::campaign))).isTrue();
            assertThat(log.ask(() -> isRefused(() -> latch.listen(_ -> {})))).isTrue();
            assertThat(log.ask(() -> isRefused(() -> {
                        var _ = latch.resign();
                    })))
                    .isTrue();
            assertThat(log.ask(() -> isRefused(() -> {
                        var _ = client.leaderLatch("other");
                    })))
                    .isTrue();
            log.runLeases(1);
            assertThat(log.ask(latch::leader)).isPresent();
        }
    }

    /** Makes the call some frames below the last one that has room for it. */
    @SuppressWarnings("InfiniteRecursion") // the overflow ends it
    private static boolean isRefused(Runnable call) {
        try {
            Surroundings.requireStack();
        } catch (StackOverflowError _) {
            return isRefusedBelow(60, call);
        }
        return isRefused(call);
    }

    private static boolean isRefusedBelow(int frames, Runnable call) {
        if (frames > 0) {
            return isRefusedBelow(frames - 1, call);
        }
        try {
            call.run();
            return false;
        } catch (StackOverflowError _) {
            return true;
        }
    }
}

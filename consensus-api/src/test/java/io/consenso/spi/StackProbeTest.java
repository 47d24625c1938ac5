// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.internal.stack.StackProbe;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class StackProbeTest {
    private int depth;

    @Test
    @Tag("slow")
    void aCompiledProbeStillNeedsItsRoom() throws Exception {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            for (int calls = 1; calls < 20_000_000; calls *= 4) {
                for (int i = 0; i < calls; i++) {
                    StackProbe.CALL.require();
                }
                assertThat(framesLeftAtRefusal()).as("after %s calls", calls).isGreaterThan(100);
            }
            return true;
        });
        new Thread(null, task, "deep", 256 << 10).start();
        assertThat(task.get()).isTrue();
    }

    private int framesLeftAtRefusal() {
        if (StackProbe.CALL.fits()) {
            return framesLeftAtRefusal();
        }
        depth = 0;
        try {
            descend();
            return 0;
        } catch (StackOverflowError _) {
            return depth;
        }
    }

    private void descend() {
        if (++depth > 0) {
            descend();
        }
    }
}

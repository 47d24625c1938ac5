// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What a sender may send while one command that is longer than its whole window is under way. */
class LongCommandTest {
    private static final long TIMEOUT_NANOS = 10_000_000_000L;
    private static final int LONG_BYTES = 4 << 20;
    private static final int SHORT_BYTES = 64 << 10;

    private final SendQueue<Command> queue = new SendQueue<>(TIMEOUT_NANOS);
    private long batches;

    private record Command(int bytes, long deadlineNanos) implements SendQueue.Item {}

    @Test
    void shortCommandsFollowItUpToTheWindow() {
        assertThat(offer(1, LONG_BYTES)).isOne();

        assertThat(offer(100, SHORT_BYTES)).isEqualTo(8);
    }

    @Test
    void aLongCommandDirectlyAfterItWaits() {
        assertThat(offer(2, LONG_BYTES)).isOne();
    }

    /** Adds these commands, and returns how many are sent without any answer. */
    private int offer(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            queue.add(new Command(bytes, TIMEOUT_NANOS));
        }
        int sent = 0;
        while (queue.beginBatch(0)) {
            for (; queue.next() != null; sent++) {
                queue.take();
            }
            queue.endBatch(++batches, 0);
        }
        return sent;
    }
}

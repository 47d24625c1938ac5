// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.autopilot.proto.Poll;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
    private final ChangeLog log = new ChangeLog(7);

    private Poll ask(long logId, long position) {
        return log.answer(
                Poll.newBuilder().setLogId(logId).setPosition(position).build());
    }

    @Test
    void namesTheGroupsThatHaveChangedAfterThePosition() {
        log.add("old");
        long position = ask(0, 0).getPosition();
        log.add("a");
        log.add("b");
        log.add("a");

        assertThat(ask(7, position).getComplete()).isTrue();
        assertThat(ask(7, position).getChangedList()).containsExactlyInAnyOrder(97, 98);
    }

    @Test
    void isIncompleteForAnotherStartAndForAPositionThatItLacks() {
        for (int i = 0; i <= ChangeLog.CHANGES_MAX; i++) {
            log.add("g" + i);
        }

        assertThat(ask(7, 1).getChangedList()).hasSize(ChangeLog.CHANGES_MAX);
        assertThat(ask(8, 1).getComplete()).isFalse();
        for (long position : new long[] {0, -1, ChangeLog.CHANGES_MAX + 2, Long.MIN_VALUE, Long.MAX_VALUE}) {
            assertThat(ask(7, position).getComplete()).isFalse();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LearnWindowTest {
    private final PaxosOptions options = PaxosOptions.builder().build();
    private final long election = options.electionTimeout().toNanos();
    private final LearnWindow window = new LearnWindow(options);

    @Test
    void longAnswersThatComeTwiceRaiseTheTimeoutUntilAnswersAreQuickAgain() {
        for (int i = 0; i < 10; i++) {
            window.repeated(100_000);
        }
        assertThat(window.timeoutNanos()).isEqualTo(8 * election);

        window.asked(0);
        window.answered(3 * election);
        assertThat(window.timeoutNanos()).isEqualTo(8 * election);

        for (int i = 0; i < 4; i++) {
            window.asked(0);
            window.answered(1_000);
        }
        assertThat(window.timeoutNanos()).isLessThanOrEqualTo(election / 2);
    }

    @Test
    void lossesAndShortRepetitionsDoNot() {
        for (int i = 0; i < 10; i++) {
            window.lost();
            window.repeated(100);
        }
        assertThat(window.timeoutNanos()).isEqualTo(election / 2);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AutopilotChecksTest {
    private static final String CLOCKS = "synchronize the clocks: the clock of a is 9 s behind the group; the log time"
            + " is 9 s ahead of the time on a, and stands still until most voters have reached it";

    @Test
    void wrongClocksExcuseNoOtherAdvice() {
        assertThat(CLOCKS).matches(AutopilotChecks.CLOCKS_ONLY);
        assertThat(CLOCKS + "; the consumer outbox waits").doesNotMatch(AutopilotChecks.CLOCKS_ONLY);
        assertThat("b is down; " + CLOCKS).doesNotMatch(AutopilotChecks.CLOCKS_ONLY);
    }
}

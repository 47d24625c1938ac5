// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import org.junit.jupiter.api.Test;

class StoredStateTest {
    @Test
    void theConfigurationOfAPeerCannotForgeOrFillTheLog() {
        GroupConfig.Builder config = GroupConfig.newBuilder()
                .addVoters("a\r")
                .setSettings("x\nFORGED")
                .addContinuations(Continuation.newBuilder().setAuthor("y\nFORGED"));

        assertThat(GroupSetup.describe(config.build()))
                .startsWith("[a\\r] (x\\nFORGED)")
                .contains("y\\nFORGED");
        assertThat(GroupSetup.describe(config.setSettings("x".repeat(100_000)).build()))
                .hasSizeLessThanOrEqualTo(4_000);
    }
}

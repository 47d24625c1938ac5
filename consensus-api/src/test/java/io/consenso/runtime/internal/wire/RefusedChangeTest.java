// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.proto.ClientFailure;
import org.junit.jupiter.api.Test;

final class RefusedChangeTest {
    @Test
    void theWordsCountOnlyIfAnOlderReleaseHasSentNoFlag() {
        var missing = ClientFailure.newBuilder().setMessage("the group has no consumer mail, only []");
        var running = ClientFailure.newBuilder().setMessage("the consumer mail runs on a");
        assertThat(isNotFound(missing)).isTrue();
        assertThat(isNotFound(running)).isFalse();
        assertThat(isNotFound(missing.setNotFound(false))).isFalse();
        assertThat(isNotFound(running.setNotFound(true))).isTrue();
    }

    private static boolean isNotFound(ClientFailure.Builder failure) {
        return ClientFrame.refusal(failure.build()).isNotFound();
    }
}

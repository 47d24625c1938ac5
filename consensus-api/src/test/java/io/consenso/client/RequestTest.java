// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.internal.calls.Origin;
import org.junit.jupiter.api.Test;

final class RequestTest {
    /** The executor would report the error to another logger than that of the client, and only as a warning. */
    @Test
    void anErrorOfTheCompletionDoesNotReachTheExecutor() {
        Request<String> request = new Request<>(Origin.APPLICATION, 0, false, 0) {
            @Override
            void begin(long nowNanos) {}
        };
        request.setOutcome("reply", null, _ -> {
            throw new StackOverflowError();
        });
        assertThatCode(request::run).doesNotThrowAnyException();
    }
}

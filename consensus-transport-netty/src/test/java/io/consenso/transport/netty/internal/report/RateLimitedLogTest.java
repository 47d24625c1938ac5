// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.transport.netty.LogCapture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RateLimitedLogTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RateLimitedLog log = new RateLimitedLog(PeerId.of("a"), nanos::get);

    @Test
    void aTopicIsLoggedOnceAMinuteWithTheNumberOfLinesLeftOut() {
        try (LogCapture capture = new LogCapture()) {
            for (int second = 0; second <= 150; second++) {
                nanos.set(TimeUnit.SECONDS.toNanos(second));
                log.warn("foreign", "connection " + second);
            }
            assertThat(capture.warnings("a"))
                    .containsExactly(
                            "a: connection 0",
                            "a: connection 61 (60 similar lines suppressed)",
                            "a: connection 122 (60 similar lines suppressed)");
        }
    }

    @Test
    void manyTopicsDoNotFillTheLogAndDoNotSilenceItForEver() {
        try (LogCapture capture = new LogCapture()) {
            for (int i = 0; i < 10_000; i++) {
                log.warn("topic " + i, "line " + i);
            }
            assertThat(capture.warnings("a")).hasSize(256);
            nanos.set(TimeUnit.SECONDS.toNanos(61));
            log.warn("another topic", "another line");
            assertThat(capture.warnings("a")).last().isEqualTo("a: another line");
        }
    }
}

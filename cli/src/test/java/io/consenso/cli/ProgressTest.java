// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProgressTest {
    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    @Test
    void repeatsTheCurrentStep() throws InterruptedException {
        try (Progress progress = new Progress("opening", Duration.ofMillis(1), lines::add)) {
            assertThat(lines.take()).matches("opening \\(\\d+ s\\)");
            progress.step("reading", () -> 3 << 20);
            lines.clear();
            assertThat(lines.take()).startsWith("reading: 3 MiB (");
            assertThat(lines.take()).startsWith("reading: 3 MiB (");
        }
    }

    @Test
    void aQuickCommandPrintsNothing() {
        try (Progress progress = new Progress("opening", Duration.ofHours(1), lines::add)) {
            progress.step("reading");
        }
        assertThat(lines).isEmpty();
    }
}

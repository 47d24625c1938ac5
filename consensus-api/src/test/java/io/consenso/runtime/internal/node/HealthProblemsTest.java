// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.Host;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class HealthProblemsTest {
    /** A virtual thread may check the health, and lose its carrier at any point. */
    @Test
    void aReaderThatStallsDelaysNoReport() {
        HealthProblems problems = new HealthProblems(Host.system());
        problems.report(HealthProblems.Kind.SNAPSHOT_FAILS, null, "first", () -> {
            FutureTask<Boolean> report =
                    new FutureTask<>(() -> problems.report(HealthProblems.Kind.FETCH_FAILS, "second"));
            new Thread(report).start();
            assertThat(report).succeedsWithin(30, TimeUnit.SECONDS);
            return true;
        });

        assertThat(problems.warnings()).containsExactly("first");
        assertThat(problems.explanations()).containsExactly("first", "second");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.locks;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.examples.lock.GuardedFile.Line;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockScenarioTest {
    @Test
    void detectsTwoWriters() {
        assertThatCode(() ->
                        LockScenario.requireOneWriter(List.of(new Line(1, "a"), new Line(1, "a"), new Line(2, "b"))))
                .doesNotThrowAnyException();
        assertThatIllegalStateException()
                .isThrownBy(() -> LockScenario.requireOneWriter(List.of(new Line(2, "b"), new Line(1, "a"))));
        assertThatIllegalStateException()
                .isThrownBy(() -> LockScenario.requireOneWriter(List.of(new Line(1, "a"), new Line(1, "b"))));
    }
}

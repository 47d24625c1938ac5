// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Quantities;
import io.consenso.tests.runtime.fixture.Warnings;
import java.util.List;
import org.junit.jupiter.api.Test;

class DurationWarningTest {
    @Test
    void warnsOnlyOfWhatLooksLikeMonths() {
        try (Warnings warnings = new Warnings(Quantities.class.getName())) {
            List.of("1m", "1MIN", "1MS", "1H30M", "PT1M").forEach(Quantities::parseDuration);
            assertThat(Quantities.parseBytes("1M")).isEqualTo(1_000_000);
            assertThat(warnings.take()).isEmpty();
            assertThat(Quantities.parseDuration("1M")).hasMinutes(1);
            assertThat(warnings.take()).singleElement().asString().contains("'1M' means minutes");
        }
    }
}

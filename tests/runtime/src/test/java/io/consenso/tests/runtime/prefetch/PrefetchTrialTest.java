// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.prefetch;

import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.EngineTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PrefetchTrialTest extends EngineTest {
    @Test
    void prefetchingChangesNoOutcomeUnderAnyFault() {
        for (int seed = 1; seed <= Seeds.share(10); seed++) {
            PrefetchTrial.run(protocol, seed);
        }
    }
}

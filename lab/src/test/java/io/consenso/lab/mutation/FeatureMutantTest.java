// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Shows that a trial with files, views, timers and a feed can fail, and that the unchanged code passes it. */
final class FeatureMutantTest extends MutantTest {
    private static final Mutant MUTANT = new Mutant(
            "timer-fires-early",
            "A timer fires only when the log time has reached it.",
            "consensus-api/Timers.java",
            "first.due() <= timeMillis",
            "first.due() <= timeMillis + 20");

    FeatureMutantTest() {
        super(TestedRaft.class, List.of(MUTANT), FeatureProbe.class);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;

/** Tests the bugs of {@link AutopilotMutants} with one engine, because the autopilot is the same for all engines. */
final class AutopilotMutantTest extends MutantTest {
    AutopilotMutantTest() {
        super(TestedRaft.class, AutopilotMutants.all(), AutopilotProbe.class);
    }
}

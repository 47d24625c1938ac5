// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Shows that a trial with an autopilot can fail, and that the unchanged code passes it. */
final class AutopilotMutantTest extends MutantTest {
    private static final Mutant MUTANT = new Mutant(
            "silence-removes",
            "A wanted member that is silent stays.",
            "consensus-api/MembershipReconciler.java",
            "isSurplus(peer) && !peerHealth.isHealthy(peer)",
            "!peerHealth.isHealthy(peer)");

    AutopilotMutantTest() {
        super(TestedRaft.class, List.of(MUTANT), AutopilotProbe.class);
    }
}

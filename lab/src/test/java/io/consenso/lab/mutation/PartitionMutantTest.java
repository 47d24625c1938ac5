// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;
import java.util.List;

/** Shows that a trial with partitions can fail, and that the unchanged code passes it. */
final class PartitionMutantTest extends MutantTest {
    private static final Mutant MUTANT = new Mutant(
            "deletes-on-the-word-of-the-directory",
            "A node deletes data only after the partition has committed the removal.",
            "consensus-partitions/DeletionGuard.java",
            "answer != null && isProof(answer, held.replica(), duty);",
            "duty.hasIdentity();");

    PartitionMutantTest() {
        super(TestedRaft.class, List.of(MUTANT), PartitionProbe.class);
    }
}

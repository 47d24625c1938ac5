// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;

/** Tests the bugs of {@link RaftMutants}. */
final class RaftMutantTest extends MutantTest {
    RaftMutantTest() {
        super(TestedRaft.class, RaftMutants.all());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.paxos.TestedPaxos;

/** Tests the bugs of {@link PaxosMutants}. */
final class PaxosMutantTest extends MutantTest {
    PaxosMutantTest() {
        super(TestedPaxos.class, PaxosMutants.all());
    }
}

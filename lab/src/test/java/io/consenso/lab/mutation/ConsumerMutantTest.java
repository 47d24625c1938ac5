// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;

/** Tests the bugs of {@link ConsumerMutants} with one engine, because the runtime is the same for all engines. */
final class ConsumerMutantTest extends MutantTest {
    ConsumerMutantTest() {
        super(TestedRaft.class, ConsumerMutants.all(), FeatureProbe.class);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.raft.TestedRaft;

/** Tests the bugs of {@link FeatureMutants} with one engine, because the runtime is the same for all engines. */
final class FeatureMutantTest extends MutantTest {
    FeatureMutantTest() {
        super(TestedRaft.class, FeatureMutants.all(), FeatureProbe.class);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.testkit.engine.TestedEngine;
import io.consenso.tests.runtime.archivetrial.ArchiveTrial;
import io.consenso.tests.runtime.fixture.Protocol;

/** Runs one trial of the archive, which begins with Raft. */
final class ArchiveProbe extends SeedProbe {
    @Override
    <M> void run(TestedEngine<M> engine, long seed) {
        ArchiveTrial.run(Protocol.RAFT, seed);
    }
}

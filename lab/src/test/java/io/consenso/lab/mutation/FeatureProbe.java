// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.machine.FeaturedRegisters;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;

/** Runs one trial of registers with files, views, timers and a feed. */
final class FeatureProbe extends SeedProbe {
    @Override
    <M> void run(TestedEngine<M> engine, long seed) {
        Trial.of(engine.factory(), () -> FeaturedRegisters.of(new RegisterMachine(), FeaturedRegisters.Features.ALL))
                .replicas(3)
                .clients(8)
                .workload(Workload.registers(6))
                .electionTimeout(engine.timeout())
                .comparingWholeStates()
                .runOnce(seed);
    }
}

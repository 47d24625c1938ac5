// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;

/** Runs one trial with partitions. */
final class PartitionProbe extends SeedProbe {
    @Override
    <M> void run(TestedEngine<M> engine, long seed) {
        Trial.ofPartitions(engine.factory(), _ -> new RegisterMachine())
                .clients(2)
                .workload(Workload.registers(6))
                .electionTimeout(engine.timeout())
                .runOnce(seed);
    }
}

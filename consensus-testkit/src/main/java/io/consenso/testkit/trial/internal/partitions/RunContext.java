// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.testkit.simulation.Simulation;

/** The parts of a run that its faults and checks share. */
record RunContext(
        Simulation simulation,
        Shape shape,
        SimulatedPartitions cluster,
        SafetyRules rules,
        Lists lists,
        Operator operator,
        Recovery recovery) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.RemoteClient;
import java.util.Optional;

/**
 * What all groups of a run share.
 *
 * @param groups the number of groups on each node
 * @param mayFailWrites whether the faults of the trial include failed writes
 * @param rollout empty if the trial has only one build
 */
record Nodes(
        Simulation simulation,
        int groups,
        boolean mayFailWrites,
        Verdict verdict,
        Application application,
        boolean compressesSnapshots,
        Optional<Rollout> rollout,
        Optional<RemoteClient> remote) {}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.ReplicatedState;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.Workload;
import io.consenso.testkit.trial.internal.check.SnapshotSize;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.load.Requests;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The settings of a trial, from which each run draws its conditions.
 *
 * @param clients the possible numbers of clients
 * @param isRetried whether a command is sent again after an unknown outcome
 * @param faults changes which faults occur
 * @param faultyFor how long faults occur, in virtual time
 */
public record TrialPlan<S extends ReplicatedState>(
        EnginePlan engine,
        MachinePlan<S> machine,
        Optional<UpgradePlan> upgrade,
        ClusterPlan cluster,
        List<Integer> clients,
        Workload workload,
        Predicate<Workload.Request> isRetried,
        UnaryOperator<FaultOptions> faults,
        Duration faultyFor) {
    Environment drawEnvironment(RandomGenerator random, Machines<S> drawn, boolean isAdvised) {
        return Environment.draw(
                        random,
                        cluster.replicas(),
                        clients,
                        engine.electionTimeout(),
                        engine.drawsLimits(),
                        drawn.isActive(),
                        isAdvised)
                .fitTo(drawn, random);
    }

    /** Returns the source of the requests for one group, or for all partitions. */
    public Requests requests(Simulation simulation, Optional<Rollout> rollout, IntSupplier version) {
        return new Requests(
                simulation,
                random -> rollout.map(builds -> builds.workload(workload, version.getAsInt(), random))
                        .orElse(workload),
                isRetried);
    }

    /** Draws the options of a schedule. In a quarter of the runs, any number of nodes is down or cut off at once. */
    public FaultOptions drawFaults(int size, RandomGenerator random) {
        FaultOptions minority = FaultOptions.everything((size - 1) / 2);
        return faults.apply(random.nextInt(4) == 0 ? minority.withLimits(size, size) : minority);
    }

    /** Returns whether the members of a group may change although the schedule lets no node leave. */
    boolean mayChangeMembers(int size, FaultOptions options) {
        return options.kinds().contains(FaultKind.LEAVE) && engine.usesMajorities(size);
    }

    void equip(SimulatedCluster<?> group, SnapshotSize snapshots) {
        engine.wrong().apply(group.peers().size()).ifPresent(group::wrongEngine);
        group.closingMachines();
        cluster.equip(group, snapshots);
    }
}

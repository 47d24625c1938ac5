// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.Workload;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/** The two builds of an upgrade, and the requests of their clients. {@link RolloutSteps} replaces the processes. */
public final class Rollout {
    private final Build old;
    private final Build next;
    private final Machines<?> oldMachines;
    private final RolloutSteps steps;
    private boolean hasRisen;

    /** Throws {@link IllegalArgumentException} if only one of the builds has effects. */
    public Rollout(Simulation simulation, Build old, Build next, Machines<?> newMachines) {
        this.old = old;
        this.next = next;
        oldMachines = Machines.of(_ -> old.machines().get());
        steps = new RolloutSteps(simulation, next.version() > old.version());
        if (oldMachines.hasEffects() != newMachines.hasEffects()) {
            throw new IllegalArgumentException(
                    "the builds must be both an EffectSource, as every TypedStateMachine is, or neither");
        }
    }

    public Build old() {
        return old;
    }

    public Build next() {
        return next;
    }

    /** Returns the version that a process of the new build declares if it starts now. */
    public int declaredVersion() {
        return (steps.isHeldBack() ? old : next).version();
    }

    public Machines<?> oldMachines() {
        return oldMachines;
    }

    /**
     * Spreads the steps for the nodes of these groups over this time.
     *
     * @param applied returns how many commands the group with the load has applied
     */
    public void start(List<? extends SimulatedCluster<?>> groups, Duration within, IntSupplier applied) {
        steps.start(groups.getFirst().nodes(), within, applied, () -> hasRisen(groups));
    }

    public RolloutSteps steps() {
        return steps;
    }

    /** A replica has met this version in its log. */
    public void reached(int version) {
        hasRisen |= version > old.version();
    }

    private boolean hasRisen(List<? extends SimulatedCluster<?>> groups) {
        groups.forEach(group -> group.peers()
                .forEach(peer -> group.replica(peer)
                        .ifPresent(replica -> reached(replica.status().version().application()))));
        return hasRisen;
    }

    /** Draws the workload of the next request to a group that has this version. */
    public Workload workload(Workload standard, int version, RandomGenerator drawn) {
        boolean isNew = steps.drawsNewClient(drawn);
        if (isNew && sendsNewRequest(next, version, drawn)) {
            return next.newRequests().orElseThrow();
        }
        if (isNew && next.workload().isPresent()) {
            return next.workload().get();
        }
        Optional<Workload> ofOld = sendsNewRequest(old, version, drawn) ? old.newRequests() : old.workload();
        return ofOld.orElse(standard);
    }

    private static boolean sendsNewRequest(Build build, int versionOfGroup, RandomGenerator drawn) {
        return build.newRequests().isPresent() && versionOfGroup >= build.version() && drawn.nextBoolean();
    }
}

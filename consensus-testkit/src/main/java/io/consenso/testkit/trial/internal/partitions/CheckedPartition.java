// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.testkit.history.History;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.TimedMachine;
import io.consenso.testkit.trial.internal.check.AgreementCheck;
import io.consenso.testkit.trial.internal.check.CheckedMachine;
import io.consenso.testkit.trial.internal.check.EffectsCheck;
import io.consenso.testkit.trial.internal.check.HistoryCheck;
import io.consenso.testkit.trial.internal.check.Retries;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.StateDisks;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.run.GroupMachines;
import io.consenso.testkit.trial.internal.run.MachinePlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The state machines and the history of one partition. */
final class CheckedPartition<S extends ReplicatedState> {
    private final String group;
    private final MachinePlan<S> plan;
    private final Machines<S> kind;
    private final History history;
    private final Retries retries = new Retries();
    private final AgreementCheck agreement;
    private final EffectsCheck effects;
    private final StateDisks disks;
    private final Application application;
    private final Optional<Rollout> rollout;
    private final GroupMachines<S> builds;
    private final Map<PeerId, CheckedMachine<?>> machines = new TreeMap<>();

    /** The commands that one process has submitted together, in that order. */
    private final List<List<Long>> sequences = new ArrayList<>();

    CheckedPartition(
            String group,
            MachinePlan<S> plan,
            Machines<S> kind,
            Optional<Rollout> rollout,
            Simulation simulation,
            Application application,
            Verdict verdict) {
        this.group = group;
        this.plan = plan;
        this.kind = kind;
        this.rollout = rollout;
        this.application = application;
        Consumer<AssertionError> finding = error -> verdict.found(named(error));
        history = new History(simulation::now);
        agreement = new AgreementCheck(finding, rollout.isEmpty());
        effects = new EffectsCheck(history, finding, rollout.isEmpty());
        disks = new StateDisks(
                simulation, application, verdict, false, kind, simulation.random("state disks/" + group));
        builds = new GroupMachines<>(plan, kind, rollout, verdict);
    }

    private AssertionError named(AssertionError error) {
        return new AssertionError(group + ": " + error.getMessage(), error);
    }

    History history() {
        return history;
    }

    Retries retries() {
        return retries;
    }

    void countRetriesIn(Map<String, Long> counts) {
        retries.countIn(counts, agreement);
    }

    List<Bytes> events() {
        return effects.events();
    }

    int applied() {
        return agreement.size();
    }

    /** Returns the highest version of the application that a state machine has reached. */
    int version() {
        return agreement.version();
    }

    Machines<S> kind() {
        return kind;
    }

    GroupMachines<S> builds() {
        return builds;
    }

    ReplicatedState newMachine(SimulatedNode node, boolean isOld, CheckedMachine.LoadFault fault) {
        GroupMachines.Started started =
                builds.start(node.peer(), isOld && rollout.isPresent(), ofBuild -> disks.start(node, group, ofBuild));
        CheckedMachine.Checks<ReplicatedState> checks = new CheckedMachine.Checks<>(
                agreement,
                effects,
                _ -> started.digest().getAsLong(),
                new Environment.StateSize(0, Duration.ZERO, Duration.ZERO, 0),
                application);
        CheckedMachine<?> machine = new CheckedMachine<>(node.peer(), started.state(), checks, started.disk(), _ -> {});
        machine.beforeLoad(fault);
        machines.put(node.peer(), machine);
        return TimedMachine.of(node, true, machine.asReplicated());
    }

    void expectInOrder(List<Long> commands) {
        sequences.add(commands);
    }

    boolean hasAppliedAll(PeerId holder) {
        return Objects.requireNonNull(machines.get(holder)).applied() == agreement.size();
    }

    void requireRightHistory() {
        try {
            HistoryCheck check = new HistoryCheck(history, agreement);
            check.requireExactlyOnce();
            sequences.forEach(check::requireInOrder);
            plan.requireLinearizable(check.merging(retries), kind, rollout, effects);
        } catch (AssertionError e) {
            throw named(e);
        }
    }
}

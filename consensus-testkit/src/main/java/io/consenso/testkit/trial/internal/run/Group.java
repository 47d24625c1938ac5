// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Log;
import io.consenso.testkit.engine.DurableLogs;
import io.consenso.testkit.engine.EngineInvariants;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.ObservedEngines;
import io.consenso.testkit.engine.Observers;
import io.consenso.testkit.engine.UnsyncedBytes;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.history.History;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.MemberSetup;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trace.TracedEngine;
import io.consenso.testkit.trial.internal.check.AgreementCheck;
import io.consenso.testkit.trial.internal.check.CheckedMachine;
import io.consenso.testkit.trial.internal.check.Costs;
import io.consenso.testkit.trial.internal.check.Divergences;
import io.consenso.testkit.trial.internal.check.EffectsCheck;
import io.consenso.testkit.trial.internal.check.SnapshotSize;
import io.consenso.testkit.trial.internal.check.VersionCheck;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.StateDisks;
import io.consenso.testkit.trial.internal.load.Load;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The replicas of a run and the observers of their engines, state machines and listeners. */
final class Group<S extends ReplicatedState> {
    private static final Duration OPERATOR_INTERVAL = Duration.ofMillis(100);

    private final TrialPlan<S> plan;
    private final Simulation simulation;
    private final Environment environment;
    private final Application application;
    private final Consumer<AssertionError> finding;
    private final AgreementCheck agreement;
    private final Machines<S> kind;
    private final Optional<Rollout> rollout;
    private final GroupMachines<S> builds;
    private final EffectsCheck effects;
    private final StateDisks disks;
    private final Divergences divergences;
    private final VersionCheck versions;
    private final CountedStorages counted;
    private final Costs costs;
    private final EngineObserver<?> observer;
    private final SimulatedCluster<ReplicatedState> cluster;
    private final SnapshotSize snapshotSize;

    /** The machines of the replicas that are running. */
    private final Map<PeerId, CheckedMachine<?>> machines = new HashMap<>();

    private @Nullable Faults faults;
    private UnaryOperator<EngineFactory<?>> watcher = UnaryOperator.identity();

    /** Creates a group with this engine and these state machines. */
    interface NewCluster {
        SimulatedCluster<ReplicatedState> of(EngineFactory<?> engine, Function<PeerId, ReplicatedState> machines);
    }

    Group(
            TrialPlan<S> plan,
            Machines<S> kind,
            Nodes nodes,
            Environment environment,
            Load load,
            History history,
            NewCluster newCluster) {
        this.kind = kind;
        costs = new Costs(() -> history.open().size());
        this.plan = plan;
        this.environment = environment;
        simulation = nodes.simulation();
        application = nodes.application();
        finding = nodes.verdict()::found;
        rollout = nodes.rollout();
        builds = new GroupMachines<>(plan.machine(), kind, rollout, nodes.verdict());
        agreement = new AgreementCheck(finding, rollout.isEmpty());
        effects = new EffectsCheck(history, finding, rollout.isEmpty());
        divergences = new Divergences(finding);
        versions = new VersionCheck(finding);
        counted = new CountedStorages(what -> finding.accept(new AssertionError("one storage: " + what)));
        cluster = newCluster
                .of(plan.engine().create(environment.limits()), this::newMachine)
                .options(peer -> load.bounded(
                        environment.options(setup(peer)).toBuilder()
                                .compressSnapshots(nodes.compressesSnapshots())
                                .version(version(peer))
                                .build(),
                        peer.equals(cluster().peers().getFirst())))
                .setups(
                        plan.engine().drawsLimits()
                                ? EnumSet.allOf(MemberSetup.Kind.class)
                                : EnumSet.of(MemberSetup.Kind.AGREED))
                .listener(Listener::new)
                .listener(divergences::listener)
                .listener(application::listener)
                .host((_, host) -> application.host(host));
        disks = new StateDisks(
                simulation,
                application,
                nodes.verdict(),
                nodes.mayFailWrites(),
                kind,
                simulation.random("state disks/" + cluster.name()));
        observer = observer();
        cluster.engine(peer -> watcher.apply(counted.watch(
                cluster, peer, observed(plan.engine().create(environment.limits(setup(peer))), peer))));
        snapshotSize = new SnapshotSize(cluster);
        plan.equip(cluster, snapshotSize);
    }

    /** Sets the faults that affect the nodes, before they start. */
    void suffers(Faults injected) {
        faults = injected;
    }

    /** Wraps the engines, before the nodes start. */
    void watchEngines(UnaryOperator<EngineFactory<?>> wrap) {
        watcher = wrap;
    }

    /** Call this before the disk of a node is replaced by an empty one. */
    void diskLost(PeerId peer) {
        observer.diskLost(peer);
    }

    SnapshotSize snapshotSize() {
        return snapshotSize;
    }

    SimulatedCluster<ReplicatedState> cluster() {
        return cluster;
    }

    Faults faults() {
        return Objects.requireNonNull(faults, "faults begin at the start");
    }

    AgreementCheck agreement() {
        return agreement;
    }

    CountedStorages counted() {
        return counted;
    }

    EffectsCheck effects() {
        return effects;
    }

    Costs costs() {
        return costs;
    }

    StateDisks disks() {
        return disks;
    }

    Divergences divergences() {
        return divergences;
    }

    boolean hasOldAccepted() {
        return builds.hasOldAccepted();
    }

    void checkAtEnd(PeerId peer) {
        builds.checkAtEnd(peer);
    }

    CheckedMachine<?> machine(PeerId peer) {
        return Objects.requireNonNull(machines.get(peer), "a machine that has not started");
    }

    private long setup(PeerId peer) {
        return cluster().setup(peer).number();
    }

    /** Returns whether all other replicas with a state run newer builds than this one. */
    boolean isOldest(PeerId peer) {
        return versions.isOldest(peer, cluster().peersWithData());
    }

    /** Returns the version that a replica supports if it starts now. */
    private int version(PeerId peer) {
        return builds.version(peer, cluster().setup(peer), simulation.now());
    }

    private <M> EngineObserver<M> observer() {
        Function<PeerId, Log> durable =
                DurableLogs.ofRuntime(peer -> cluster.node(peer).disk().durable(cluster.name()));
        List<EngineObserver<M>> observers = new ArrayList<>();
        observers.add(new EngineInvariants<M>(durable).quorum(plan.engine().quorum()));
        if (kind.isActive()) {
            // In other styles, entries contain replies of any length.
            observers.add(new UnsyncedBytes<>(environment.unsyncedBytesEver()));
        }
        observers.add(costs.log());
        observers.addAll(plan.engine().newObservers(durable));
        return Observers.of(observers);
    }

    /** Wraps the engine of a new process. The observer receives its events until this process ends. */
    private <M> EngineFactory<M> observed(EngineFactory<M> engine, PeerId peer) {
        EngineFactory<M> traced = TracedEngine.of(engine, simulation.trace());
        if (plan.cluster().replacesStorage()) {
            // It is unknown what another storage loses in a power failure.
            return traced;
        }
        SimulatedNode node = cluster.node(peer);
        int incarnation = node.incarnations();
        @SuppressWarnings("unchecked") // all engines of a plan have the same messages
        EngineObserver<M> own = (EngineObserver<M>) observer;
        return ObservedEngines.observe(traced, own, _ -> node.isUp() && node.incarnations() == incarnation);
    }

    private ReplicatedState newMachine(PeerId peer) {
        GroupMachines.Started started = builds.start(
                peer,
                builds.startsOld(peer, cluster.setup(peer)),
                ofBuild -> disks.start(cluster.node(peer), cluster.name(), ofBuild));
        CheckedMachine.Checks<ReplicatedState> checks = new CheckedMachine.Checks<>(
                agreement, effects, _ -> started.digest().getAsLong(), environment.state(), application);
        CheckedMachine<?> machine = new CheckedMachine<>(peer, started.state(), checks, started.disk(), version -> {
            rollout.ifPresent(upgrade -> upgrade.reached(version));
            versions.raised(peer, version, membersWithCommands(peer));
        });
        versions.started(peer, version(peer));
        machines.put(peer, machine);
        return machine.asReplicated();
    }

    /** Returns the members with commands that a replica knows; none while it starts. */
    private Set<PeerId> membersWithCommands(PeerId peer) {
        Set<PeerId> members = new TreeSet<>();
        cluster.replica(peer)
                .ifPresent(replica ->
                        members.addAll(replica.status().membership().members().keySet()));
        members.removeIf(cluster::isWitness);
        return members;
    }

    /**
     * Returns whether a replica may halt: its disk has failed or is damaged, it could not hand over a task, it has an
     * old build and no vote or has gone back too late, or the trial has corrupted it.
     */
    private boolean mayHalt(PeerId peer, Throwable cause) {
        if (divergences.isCorrupted(peer)) {
            return true;
        }
        if ((cause instanceof OutOfMemoryError && application.timesOutOfThreads() > 0)
                || disks.hasHalted(peer, cause)) {
            simulation.after(OPERATOR_INTERVAL, () -> restart(peer));
            return true;
        }
        boolean isTooOld = cause instanceof IllegalArgumentException
                && String.valueOf(cause.getMessage()).contains("only supports");
        if (isTooOld && cluster.setup(peer).kind() == MemberSetup.Kind.OLDER_BUILD) {
            return true;
        }
        if (isTooOld && (builds.hasMetNewVersion(peer, cause) || isWithoutVote(peer))) {
            simulation.after(OPERATOR_INTERVAL, () -> restart(peer));
            return true;
        }
        return (cause instanceof IOException || cause instanceof UncheckedIOException)
                && faults().mayHaveHalted().contains(peer);
    }

    /** The replica itself may not know yet that it was removed. */
    private boolean isWithoutVote(PeerId peer) {
        return statuses().anyMatch(status -> !status.membership().isVoter(peer));
    }

    private Stream<Status> statuses() {
        return cluster.peers().stream()
                .flatMap(peer -> cluster.replica(peer).stream())
                .map(Replica::status);
    }

    private void restart(PeerId peer) {
        if (cluster.isHalted(peer)) {
            cluster.node(peer).kill();
            cluster.restart(peer);
        }
    }

    private final class Listener implements ReplicaListener {
        private final PeerId peer;

        Listener(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void onRole(Role role, long epoch) {
            if (role == Role.LEADER) {
                costs.elected();
            }
        }

        @Override
        public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
            // A witness fetches no data, so it may install a snapshot whenever it is behind.
            if (installed && !cluster.isWitness(peer)) {
                costs.installed(peer);
            }
        }

        @Override
        public void onHalted(Throwable cause) {
            if (cause instanceof AssertionError violation) {
                finding.accept(violation);
            } else if (!mayHalt(peer, cause)) {
                finding.accept(new AssertionError(
                        peer + " of the group " + cluster.name() + " halted: " + cause + builds.lastFailure(peer),
                        cause));
            }
        }
    }
}

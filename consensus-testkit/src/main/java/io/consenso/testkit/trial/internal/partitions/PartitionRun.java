// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.faults.Fault;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.Requests;
import io.consenso.testkit.trial.internal.run.FailedRun;
import io.consenso.testkit.trial.internal.run.Run;
import io.consenso.testkit.trial.internal.run.TrialPlan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One run of a trial with partitions: load and faults, then the recovery, then the check of each history. */
public final class PartitionRun<S extends ReplicatedState> implements AutoCloseable {
    private static final String NAME = "trial";

    /** The kinds that need the operator of a single group. {@link Operator} loses disks and lets nodes leave. */
    private static final Set<FaultKind> UNSCHEDULED = EnumSet.of(
            FaultKind.TRANSFER,
            FaultKind.CHANGED_OPTIONS,
            FaultKind.OLDER_BUILD,
            FaultKind.OTHER_VOTERS,
            FaultKind.OTHER_SETTINGS,
            FaultKind.LEAVE,
            FaultKind.ROT_ENTRY,
            FaultKind.ROT_VOTE,
            FaultKind.ROT_SNAPSHOT,
            FaultKind.LOST_DISK,
            FaultKind.WIPED_DISK);

    private final TrialPlan<S> plan;
    private final Simulation simulation;
    private final RandomGenerator random;
    private final Verdict verdict;
    private final Application application;
    private final Shape shape;
    private final EngineFactory<?> engine;
    private final FaultSchedule schedule;
    private final SimulatedPartitions cluster;
    private final List<CheckedPartition<S>> partitions = new ArrayList<>();
    private final SafetyRules rules;
    private final Lists lists;
    private final Operator operator;
    private final Callers callers;
    private final RunContext context;
    private final NodeFaults nodeFaults;
    private final Versions versions;
    private final LoadFaults loads;
    private final Optional<MemoryLimits> memory;
    private final FeedReaders feeds;
    private final long startedNanos = System.nanoTime();
    private Optional<Faults> faults = Optional.empty();

    public PartitionRun(
            TrialPlan<S> plan, PartitionPlan<S> divided, long seed, Optional<FaultSchedule> given, Trace trace) {
        this.plan = plan;
        simulation = new Simulation(seed, trace);
        random = simulation.random("environment");
        verdict = new Verdict(simulation);
        application = new Application(simulation, verdict::found);
        shape = Shape.draw(random, divided, plan.engine().electionTimeout());
        engine = plan.engine().create(new EngineLimits(plan.engine().electionTimeout(), 1L << random.nextInt(12, 24)));
        FaultOptions options = plan.drawFaults(shape.nodes().size(), simulation.random("fault limits"));
        schedule = given.orElseGet(() -> drawSchedule(options));
        cluster = new SimulatedPartitions(simulation, NAME, new Program());
        Machines<S> same = plan.machine().draw(simulation.random("machines"));
        Optional<Rollout> rollout =
                plan.upgrade().map(builds -> new Rollout(simulation, builds.old(), builds.next(), same));
        for (int number = 0; number < shape.count(); number++) {
            int partition = number;
            Machines<S> kind = divided.machines()
                    .map(factory -> Machines.<S>of(_ -> factory.apply(partition)))
                    .orElse(same);
            partitions.add(new CheckedPartition<>(
                    cluster.group(partition, shape.count()),
                    plan.machine(),
                    kind,
                    rollout,
                    simulation,
                    application,
                    verdict));
        }
        rules = new SafetyRules(shape, cluster, verdict);
        lists = new Lists(shape, simulation.random("lists"));
        operator = new Operator(simulation, shape, cluster, rules, lists, options.kinds());
        Requests requests = plan.requests(simulation, rollout, this::lowestVersion);
        callers = new Callers(simulation, shape, cluster, partitions, requests, lists::newest);
        Recovery recovery =
                new Recovery(simulation, shape, cluster, rules, lists, operator, callers, this::passInterval);
        context = new RunContext(simulation, shape, cluster, rules, lists, operator, recovery);
        nodeFaults = NodeFaults.draw(
                simulation.random("whole node faults"),
                options.kinds(),
                plan.engine().drawsLimits());
        versions = new Versions(context, partitions, rollout, nodeFaults.rollsOut());
        loads = new LoadFaults(
                context, partitions.stream().noneMatch(each -> each.kind().hasOwnFiles()));
        memory = nodeFaults.limitsMemory() ? Optional.of(new MemoryLimits(context)) : Optional.empty();
        feeds = new FeedReaders(context, application, verdict);
    }

    private ReplicaOptions limited(ReplicaOptions options) {
        return memory.map(limits -> limits.limit(options)).orElse(options);
    }

    private int lowestVersion() {
        return partitions.stream().mapToInt(CheckedPartition::version).min().orElseThrow();
    }

    private FaultSchedule drawSchedule(FaultOptions options) {
        List<Fault> drawn = FaultSchedule.draw(
                        simulation.random("faults"), options, shape.nodes().size(), plan.faultyFor())
                .faults();
        return new FaultSchedule(drawn.stream()
                .filter(fault -> !UNSCHEDULED.contains(fault.kind()))
                .toList());
    }

    /** Executes the run. Throws {@link FailedRun} if a check fails. */
    public TrialReport go() {
        try {
            return live();
        } catch (RuntimeException | AssertionError e) {
            Throwable cause = verdict.finding().isPresent() ? verdict.finding().get() : e;
            String reason = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
            simulation.trace().failure(reason);
            String story = reason + "\n" + shape + "\n" + String.join("\n", operator.actions());
            throw new FailedRun(schedule, new AssertionError(story, cause));
        }
    }

    private TrialReport live() {
        List<SimulatedNode> nodes = shape.nodes().stream().map(simulation::node).toList();
        simulation.network().options(random.nextInt(4) == 0 ? LinkOptions.hostile() : LinkOptions.reliable());
        Recovery recovery = context.recovery();
        operator.begin();
        // Otherwise many runs would spend all their faults on the founding.
        if (random.nextInt(3) > 0) {
            recovery.require(recovery.within(600, rules::isFoundedEverywhere), "the partitions are not founded");
        }
        versions.start(nodes, plan.faultyFor());
        loads.disturb(nodeFaults.disturbsLoads());
        callers.start(Shape.oneOf(random, plan.clients()));
        long keptBytes = limited(shape.options()).feedBytesMax();
        IntStream.range(0, shape.count())
                .filter(number -> partitions.get(number).kind().hasEffects())
                .forEach(number -> feeds.follow(number, partitions.get(number).events(), keptBytes));
        Faults injected = schedule.applyTo(simulation, nodes, this::leader);
        faults = Optional.of(injected);
        for (long left = plan.faultyFor().dividedBy(shape.interval()); left > 0; left--) {
            operator.disturb();
            passInterval();
        }
        injected.stopAndMend();
        application.calm();
        versions.calm();
        loads.disturb(false);
        simulation.network().options(LinkOptions.reliable());
        passInterval();
        operator.mend();
        boolean isAtRest = recovers(recovery);
        partitions.forEach(CheckedPartition::requireRightHistory);
        return report(injected, isAtRest);
    }

    /** Runs the checks that follow the faults. Returns whether the partitions have come to rest. */
    private boolean recovers(Recovery recovery) {
        boolean isAtRest = recovery.run(versions::finish);
        if (isAtRest && nodeFaults.breaksCopy()) {
            loads.check();
        }
        if (isAtRest && nodeFaults.fillsDisks()) {
            new FullDisks(context).check();
        }
        callers.stop();
        // A remote client may first wait for the number of partitions.
        int deadline = (int) shape.options().requestTimeout().multipliedBy(3).dividedBy(shape.interval());
        recovery.require(
                recovery.within(
                        deadline,
                        () -> partitions.stream()
                                .allMatch(each -> each.history().open().isEmpty())),
                "a request is never answered");
        if (isAtRest) {
            feeds.catchUp();
            memory.ifPresent(MemoryLimits::check);
            IntStream.range(0, shape.count()).forEach(partition -> converges(recovery, partition));
        }
        return isAtRest;
    }

    /** Returns the leader of the directory or of a partition. */
    private Optional<PeerId> leader() {
        return cluster.replicasOf(cluster.group(random.nextInt(-1, shape.count()), shape.count()))
                .filter(replica -> replica.status().role() == Role.LEADER)
                .map(replica -> replica.node().self())
                .findFirst();
    }

    private void passInterval() {
        if (verdict.passUntil(versions::beginsToRise, shape.interval())) {
            versions.interruptRise();
        }
        rules.check();
        operator.watch();
        versions.watch();
        loads.watch();
        verdict.finding().ifPresent(error -> {
            throw error;
        });
    }

    private void converges(Recovery recovery, int number) {
        CheckedPartition<S> partition = partitions.get(number);
        Set<PeerId> holders = rules.partition(number).voters();
        recovery.require(
                recovery.within(100, () -> holders.stream().allMatch(partition::hasAppliedAll)),
                "the holders of partition " + number + " do not apply all commands");
        holders.forEach(partition.builds()::checkAtEnd);
    }

    private TrialReport report(Faults injected, boolean isAtRest) {
        Map<String, Long> effects = new TreeMap<>(operator.effects());
        effects.putAll(versions.effects());
        if (plan.upgrade().isPresent() && isAtRest) {
            effects.put(
                    Run.OLD_BUILD_ACCEPTS,
                    partitions.stream().anyMatch(each -> each.builds().hasOldAccepted()) ? 1L : 0L);
        }
        partitions.forEach(partition -> partition.countRetriesIn(effects));
        effects.put("moved copies", rules.moves());
        effects.put("deleted copies", (long) cluster.deletions().size());
        return new TrialReport(
                1,
                count(Operation.Outcome.OK),
                count(Operation.Outcome.FAILED),
                count(Operation.Outcome.UNKNOWN),
                partitions.stream().mapToLong(CheckedPartition::applied).sum(),
                Duration.ofNanos(simulation.now()),
                Duration.ofNanos(System.nanoTime() - startedNanos),
                simulation.eventsFired(),
                simulation.network().delivered(),
                Stream.of(SimulatedNetwork.Loss.values())
                        .mapToLong(simulation.network()::lost)
                        .sum(),
                injected.injected(),
                effects,
                simulation.trace().hash());
    }

    private long count(Operation.Outcome outcome) {
        return partitions.stream()
                .mapToLong(partition -> partition.history().count(outcome))
                .sum();
    }

    @Override
    public void close() {
        simulation.close();
    }

    private final class Program implements SimulatedPartitions.Program {
        @Override
        public Partitions start(SimulatedNode process, Node node) throws IOException {
            int incarnation = process.incarnations();
            return shape.configure(Partitions.builder(NAME), process.peer())
                    .options(limited(versions.starts(process.peer())))
                    .engine(engine)
                    .stateMachine(partition -> {
                        if (!process.isUp() || process.incarnations() != incarnation) {
                            throw new IOException("the process has died");
                        }
                        return newMachine(process, node, partition);
                    })
                    .listener(partition -> new Listener(process.peer(), partition))
                    .start(node, lists.source(process.peer()));
        }

        private ReplicatedState newMachine(SimulatedNode process, Node node, int partition) throws IOException {
            String group = cluster.group(partition, shape.count());
            loads.mayDisturb(process, group);
            return partitions.get(partition).newMachine(process, versions.runsOld(process.peer()), () -> {
                // A running replica that installs a snapshot has the faults of the schedule.
                if (!node.groups().containsKey(group)) {
                    loads.loads(process, group);
                }
            });
        }

        @Override
        public NodeOptions nodeOptions() {
            return memory.map(MemoryLimits::options).orElseGet(NodeOptions::defaults);
        }

        @Override
        public Transport transport(SimulatedNode process) {
            return plan.cluster()
                    .transport()
                    .map(own -> own.apply(process, process.transport()))
                    .orElseGet(process::transport);
        }
    }

    private final class Listener implements ReplicaListener {
        private final PeerId node;
        private final int partition;

        Listener(PeerId node, int partition) {
            this.node = node;
            this.partition = partition;
        }

        @Override
        public void onMembership(Membership membership) {
            // The next change may follow within the same interval.
            simulation.after(Duration.ZERO, rules::check);
        }

        @Override
        public void onHalted(Throwable cause) {
            boolean isOfDisk = (cause instanceof IOException || cause instanceof UncheckedIOException)
                    && faults.filter(injected -> injected.mayHaveHalted().contains(node))
                            .isPresent();
            if (cause instanceof AssertionError violation) {
                verdict.found(violation);
            } else if (!isOfDisk && !versions.explainsHalt(node, cause)) {
                verdict.found(new AssertionError(
                        "partition " + partition + " halts on " + node + ": " + cause
                                + partitions.get(partition).builds().lastFailure(node),
                        cause));
            }
        }
    }
}

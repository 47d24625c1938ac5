// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.runtime.Replica;
import io.consenso.testkit.faults.Fault;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.history.Operation.Outcome;
import io.consenso.testkit.simulation.RandomAdvice;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNetwork.Loss;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.Work;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.internal.check.Traffic;
import io.consenso.testkit.trial.internal.environment.Application;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.Load;
import io.consenso.testkit.trial.internal.load.LocalScans;
import io.consenso.testkit.trial.internal.load.RemoteClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run of a trial under one seed: first load and faults together, then the faults end and the group must answer
 * requests, then the history is checked.
 */
public final class Run<S extends ReplicatedState> implements AutoCloseable {
    /** Counts the upgrades whose builds had something to compare. A run that ends early leaves this effect out. */
    public static final String OLD_BUILD_ACCEPTS = "runs in which the old build accepts commands";

    /** An upper limit for the frames that the load can cause. */
    private static final long FRAMES_PER_SECOND = 2_000;

    private final TrialPlan<S> plan;
    private final Machines<S> machines;
    private final Environment environment;
    private final FaultSchedule schedule;
    private final boolean changesMembers;
    private final Simulation simulation;
    private final Verdict verdict;
    private final Nodes nodes;
    private final Traffic traffic;
    private final List<GroupChecks<S>> groups = new ArrayList<>();

    /** The group with the load. Faults of the leader refer to it. */
    private final GroupChecks<S> first;

    private final SimulatedCluster<ReplicatedState> cluster;
    private final BudgetCheck budgets;
    private final Optional<AutopilotChecks> autopilot;
    private final long startedNanos = System.nanoTime();
    private Optional<LogTimeCheck> logTime = Optional.empty();
    private boolean formsWithoutLate;
    private boolean joinsLate;
    private boolean grows;
    private boolean isStopped;
    private boolean hasRecovered;

    public Run(TrialPlan<S> plan, long seed, Optional<FaultSchedule> given, Trace trace) {
        this.plan = plan;
        simulation = new Simulation(seed, trace);
        verdict = new Verdict(simulation);
        machines = plan.machine().draw(simulation.random("machines"));
        boolean isAdvised = Math.floorMod(seed, 16) == 7 && !plan.cluster().replacesStorage();
        if (isAdvised) {
            RandomAdvice.giveIn(simulation);
        }
        Environment drawn = plan.drawEnvironment(simulation.random("environment"), machines, isAdvised);
        FaultOptions options = plan.drawFaults(drawn.replicas(), simulation.random("fault limits"));
        schedule = given.orElseGet(
                () -> FaultSchedule.draw(simulation.random("faults"), options, drawn.replicas(), plan.faultyFor()));
        RandomGenerator random = simulation.random("groups");
        boolean mayChange = plan.mayChangeMembers(drawn.replicas(), options);
        int count = mayChange ? plan.cluster().drawGroups(random) : 1;
        environment = count > 1 && random.nextInt(4) > 0 ? drawn.withSlowClocks() : drawn;
        changesMembers = mayChange
                && (random.nextBoolean() || count > 1 || plan.cluster().hasWitness() || letsNodesLeave());
        traffic = new Traffic(simulation::now, environment.links().delayMin().multipliedBy(2));
        nodes = nodes(count, options);
        Load load = environment.hasLongReplies()
                ? Load.BURSTS
                : Load.draw(simulation.random("load"), environment.clients());
        first = new GroupChecks<>(
                plan,
                machines,
                nodes,
                environment,
                load,
                (engine, each) -> SimulatedCluster.ofEach(simulation, engine, drawn.replicas(), each));
        cluster = first.cluster();
        groups.add(first);
        for (int number = 2; number <= count; number++) {
            String name = "group" + number;
            groups.add(new GroupChecks<>(
                    plan,
                    machines,
                    nodes,
                    environment.ofFurtherGroup(random),
                    Load.LIGHT,
                    (engine, each) -> cluster.furtherGroup(name, engine, each)));
        }
        budgets = new BudgetCheck(
                plan,
                machines.isActive(),
                nodes,
                environment,
                groups.stream().map(GroupChecks::cluster).toList());
        autopilot = plan.cluster().hasAutopilot()
                ? Optional.of(new AutopilotChecks(first, environment, verdict, options))
                : Optional.empty();
    }

    private boolean letsNodesLeave() {
        return schedule.faults().stream().anyMatch(fault -> fault.kind() == FaultKind.LEAVE);
    }

    private Nodes nodes(int groupsOnEach, FaultOptions options) {
        boolean hasRemote =
                environment.clients() > 1 && simulation.random("remote").nextBoolean();
        return new Nodes(
                simulation,
                groupsOnEach,
                options.kinds().contains(FaultKind.FAILED_WRITE),
                verdict,
                new Application(simulation, verdict::found),
                drawsCompression(),
                plan.upgrade().map(builds -> new Rollout(simulation, builds.old(), builds.next(), machines)),
                hasRemote ? Optional.of(new RemoteClient(simulation, environment.options())) : Optional.empty());
    }

    /** Compression would remove the padding of a large state or of long replies, so such runs get none. */
    private boolean drawsCompression() {
        return simulation.random("compression").nextInt(6) == 0
                && environment.state().bytes() == 0
                && !environment.hasLongReplies();
    }

    /** Executes the run. Throws {@link FailedRun} if a check fails. */
    public TrialReport go() {
        try {
            return live();
        } catch (RuntimeException | AssertionError e) {
            Throwable cause = verdict.finding().isPresent() ? verdict.finding().get() : e;
            simulation.trace().failure(String.valueOf(cause.getMessage()));
            throw new FailedRun(schedule, withHints(cause));
        }
    }

    /** Adds the mistakes with files that may have caused a failure. */
    private Throwable withHints(Throwable cause) {
        String message = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        String hints = groups.stream()
                .flatMap(group -> group.group().disks().hints(message).stream())
                .distinct()
                .map(hint -> System.lineSeparator() + "possible cause: " + hint)
                .collect(Collectors.joining());
        return hints.isEmpty() ? cause : new AssertionError(message + hints, cause);
    }

    private TrialReport live() {
        start();
        List<FeedChecks> feeds = machines.hasEffects()
                ? groups.stream()
                        .map(group -> new FeedChecks(nodes, group, environment))
                        .toList()
                : List.of();
        groups.forEach(group -> watchTraffic(group.cluster().name(), 0));
        groups.forEach(GroupChecks::watchDeadlines);
        budgets.watch();
        if (environment.hasLongReplies()) {
            watchSnapshots();
        }
        if (outlastsFaults()) {
            recovers(feeds);
            hasRecovered = true;
        }
        groups.forEach(GroupChecks::requireRightHistory);
        return report();
    }

    /** Returns whether each write quorum has a voter with a right clock, and its leader asks that voter. */
    private boolean outvotesWrongClock() {
        return LogTimeCheck.appliesTo(schedule)
                && environment.replicas() >= 3
                && !grows
                && autopilot.isEmpty()
                && plan.engine().create(environment.limits()).writeQuorum(Membership.of(cluster.peers())) > 1;
    }

    /** Returns false if a group has lost too many disks to go on. */
    private boolean outlastsFaults() {
        if (autopilot.isEmpty()) {
            verdict.pass(plan.faultyFor());
            mend();
            isStopped = !groups.stream().allMatch(GroupChecks::outlastsEarlyLosses);
            return !isStopped;
        }
        if (!autopilot.get().pass(plan.faultyFor())) {
            return false;
        }
        mend();
        boolean goesOn = autopilot.get().reachesWantedMembers();
        // Each addition may have installed snapshots.
        first.costs().mended();
        return goesOn;
    }

    private void recovers(List<FeedChecks> feeds) {
        RecoveryChecks<S> recovery = new RecoveryChecks<>(plan, environment, nodes, groups);
        long settledAt = recovery.serves();
        recovery.servesWithoutItsLeader(settledAt);
        recovery.servesThoughADiskHangs();
        nodes.rollout().ifPresent(recovery::servesAfterTheUpgrade);
        groups.forEach(GroupChecks::servesRemotely);
        groups.forEach(GroupChecks::reachesNewestLibraryVersion);
        clientsStop();
        groups.forEach(GroupChecks::converges);
        groups.forEach(GroupChecks::requireLittleLogging);
        recovery.logsCommandsOnceAfterALoss(traffic);
        first.requireNone(traffic.excessRepetitions());
        logTime.ifPresent(LogTimeCheck::requirePresent);
        new IdleChecks<>(plan, environment, nodes, groups).rests(feeds);
        budgets.requireIdle(first.timeToCatchUp());
        new DigestChecks<>(plan, nodes, first).run();
        replacesLeadersThatCannotServe(recovery);
        closes();
        budgets.requireEmpty();
    }

    /** Needs a group that tolerates a failure, so it skips the runs that have corrupted a replica. */
    private void replacesLeadersThatCannotServe(RecoveryChecks<S> recovery) {
        if (environment.replicas() < 3
                || cluster.peers().stream().anyMatch(first.group().divergences()::isCorrupted)) {
            return;
        }
        // Another transport may bypass the simulated network.
        if (plan.cluster().transport().isEmpty()) {
            new IsolationChecks(nodes, first, recovery::isWitnessAheadWithout).run();
        }
        new HangChecks(nodes, first).run();
        clientsStop();
    }

    private void start() {
        long nowMillis = cluster.nodes().getFirst().host().wallMillis();
        simulation.network().filter(traffic);
        simulation.network().options(environment.links());
        for (SimulatedNode node : cluster.nodes()) {
            node.disk().options(environment.disk());
            node.workTakes(Work.WRITE_SNAPSHOT, environment.state().writing());
            node.workTakes(Work.RESTORE, environment.state().restoring());
        }
        cluster.listener(simulation.trace()::listener).onDiskReplaced(this::diskLost);
        List<SimulatedCluster<ReplicatedState>> clusters =
                groups.stream().map(GroupChecks::cluster).toList();
        Faults faults = autopilot.map(checks -> checks.start(schedule, plan)).orElseGet(() -> withOperator(clusters));
        if (outvotesWrongClock()) {
            logTime = Optional.of(new LogTimeCheck(simulation, groups, plan.faultyFor(), nowMillis));
        }
        if (!plan.cluster().replacesStorage()) {
            faults.loseDisksAtAnyTime();
        }
        groups.forEach(group -> group.group().suffers(faults));
        nodes.rollout()
                .ifPresent(rollout ->
                        rollout.start(clusters, plan.faultyFor(), first.group().agreement()::size));
        nodes.remote()
                .ifPresent(remote ->
                        remote.injectFaults(cluster.peers(), plan.faultyFor().toNanos()));
        cluster.start();
        groups.forEach(group -> group.clients().start());
        if (machines.hasViews()) {
            new LocalScans(cluster, nodes.application()).start();
        }
    }

    private Faults withOperator(List<SimulatedCluster<ReplicatedState>> clusters) {
        mayFormWithoutLate(clusters);
        mayGrow(clusters);
        return changesMembers ? schedule.applyToAll(clusters) : schedule.applyTo(cluster);
    }

    private void diskLost(PeerId peer) {
        groups.forEach(group -> group.group().diskLost(peer));
        autopilot.ifPresent(checks -> checks.diskLost(peer));
    }

    /** If some replicas start late, the others form the groups without them in half of the runs. Some of these start with {@code join}. */
    private void mayFormWithoutLate(List<SimulatedCluster<ReplicatedState>> clusters) {
        PeerId[] late = schedule.faults().stream()
                .filter(fault -> fault.kind() == FaultKind.LATE_START)
                .flatMap(fault -> fault.nodes().stream())
                .filter(number -> number != Fault.LEADER)
                .map(cluster::peer)
                .distinct()
                .toArray(PeerId[]::new);
        RandomGenerator random = simulation.random("formation");
        formsWithoutLate = late.length > 0 && 2 * late.length < cluster.peers().size() && random.nextBoolean();
        // With other quorums than majorities, the founders may need the late ones.
        joinsLate = formsWithoutLate && changesMembers && random.nextBoolean();
        if (joinsLate) {
            clusters.forEach(group -> group.joining(List.of(late)));
        }
        if (formsWithoutLate) {
            clusters.forEach(group -> group.formWithout(late));
        }
    }

    /** In some runs, only the first nodes found the groups. The operator adds the others in the first change. */
    private void mayGrow(List<SimulatedCluster<ReplicatedState>> clusters) {
        List<PeerId> all = cluster.peers();
        RandomGenerator random = simulation.random("founders");
        grows = changesMembers && !formsWithoutLate && all.size() > 1 && random.nextInt(3) == 0;
        if (grows) {
            int founders = random.nextBoolean() ? all.size() - 1 : random.nextInt(1, all.size());
            clusters.forEach(
                    group -> group.voters(_ -> all.subList(0, founders)).joining(all.subList(founders, all.size())));
        }
    }

    private void mend() {
        faults().stopAndMend();
        nodes.application().calm();
        nodes.rollout().ifPresent(rollout -> rollout.steps().pause());
        first.clients().endOverload();
        simulation.network().options(environment.linksAtRest());
        for (GroupChecks<S> group : groups) {
            group.costs().mended();
            group.requireNone(group.costs().excessElections(causesOfElections()));
        }
    }

    private Faults faults() {
        return first.group().faults();
    }

    /**
     * Counts the faults and the upgrades. If one group needs a restart of a node, the others may lose their leader. A disk
     * that is replaced without a change of the members takes its promise with it, so a leader may need a new ballot.
     */
    private long causesOfElections() {
        long restarts = groups.size() == 1
                ? 0
                : cluster.nodes().stream()
                        .mapToLong(node -> node.incarnations() - 1)
                        .sum();
        return restarts
                + groups.stream()
                        .mapToLong(group -> group.group().disks().interruptions())
                        .sum()
                + (changesMembers ? 0 : faults().replacements())
                + autopilot.map(AutopilotChecks::causesOfElections).orElse(0L)
                + nodes.rollout().map(rollout -> rollout.steps().restarts()).orElse(0L)
                + nodes.application().timesOutOfThreads()
                + faults().injected().values().stream()
                        .mapToLong(count -> count)
                        .sum();
    }

    /** A group under load sends a bounded number of messages. */
    private void watchTraffic(String group, long sentBefore) {
        long sent = simulation.network().sent(group);
        long allowed = FRAMES_PER_SECOND * environment.replicas();
        if (sent - sentBefore > allowed && sent - sentBefore > allowed + framesForSnapshots()) {
            verdict.found(new AssertionError("too many messages: " + (sent - sentBefore) + " within a second"));
        }
        simulation.after(Duration.ofSeconds(1), () -> watchTraffic(group, sent));
    }

    /**
     * Returns how many frames the transfer of a snapshot to every replica may take in a second. Each piece takes a
     * request and an answer. After a restart, pieces may be four times smaller.
     */
    private long framesForSnapshots() {
        return 2L * 4 * first.group().snapshotSize().pieces(environment) * environment.replicas();
    }

    /** The replies that sessions store are bounded. Each snapshot contains them. */
    private void watchSnapshots() {
        first.costs()
                .excessSnapshot(first.group().snapshotSize().bytes())
                .ifPresent(excess -> verdict.found(new AssertionError(excess)));
        simulation.after(Duration.ofMillis(500), this::watchSnapshots);
    }

    private void clientsStop() {
        groups.forEach(group -> group.clients().stop());
        verdict.pass(environment.options().requestTimeout().plus(first.timeouts(2)));
        groups.forEach(GroupChecks::hasAnsweredAll);
    }

    /** A replica that closes completes every future. */
    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    private void closes() {
        groups.forEach(group -> group.clients().askEverywhere());
        for (PeerId peer : cluster.peers()) {
            groups.forEach(group ->
                    cluster.node(peer).run(() -> group.cluster().replica(peer).ifPresent(Replica::close)));
        }
        verdict.pass(first.timeouts(1));
        groups.forEach(GroupChecks::hasAnsweredAll);
    }

    private TrialReport report() {
        return new TrialReport(
                1,
                count(Outcome.OK),
                count(Outcome.FAILED),
                count(Outcome.UNKNOWN),
                groups.stream()
                        .mapToLong(group -> group.group().agreement().size())
                        .sum(),
                Duration.ofNanos(simulation.now()),
                Duration.ofNanos(System.nanoTime() - startedNanos),
                simulation.eventsFired(),
                simulation.network().delivered(),
                Stream.of(Loss.values()).mapToLong(simulation.network()::lost).sum(),
                faults().injected(),
                effects(),
                simulation.trace().hash());
    }

    private long count(Outcome outcome) {
        return groups.stream()
                .mapToLong(group -> group.history().count(outcome))
                .sum();
    }

    private Map<String, Long> effects() {
        Map<String, Long> effects = new TreeMap<>(nodes.application().effects());
        effects.putAll(first.clients().effects());
        groups.forEach(group -> group.countRetriesIn(effects));
        effects.putAll(faults().effects());
        nodes.rollout().ifPresent(rollout -> effects.putAll(rollout.steps().effects()));
        if (nodes.rollout().isPresent() && hasRecovered) {
            effects.put(OLD_BUILD_ACCEPTS, first.group().hasOldAccepted() ? 1L : 0L);
        }
        autopilot.ifPresent(checks -> effects.putAll(checks.effects()));
        for (Work what : Work.values()) {
            long times = cluster.nodes().stream()
                    .mapToLong(node -> node.worked(what))
                    .sum();
            effects.put("slow " + what.name().toLowerCase(Locale.ROOT).replace('_', ' '), times);
        }
        effects.put(
                "long replies",
                environment.hasLongReplies() ? (long) first.group().agreement().size() : 0);
        effects.put("runs that exhaust a budget", budgets.wasExhausted() ? 1L : 0L);
        groups.forEach(group -> countFeatures(group.group(), effects));
        effects.put("replica sleeps", traffic.slept());
        effects.put("queued frames", simulation.network().queued());
        effects.put("nodes with an empty disk", (long) faults().wiped().size());
        effects.put("formed without late nodes", formsWithoutLate ? 1L : 0L);
        effects.put("runs that add nodes to the founders", grows ? 1L : 0L);
        effects.put("late nodes that start with join", joinsLate ? 1L : 0L);
        effects.put("runs that an early loss has stopped", isStopped ? 1L : 0L);
        effects.put("further groups", groups.size() - 1L);
        effects.put("runs with slow clocks", environment.slowdown(groups.size()) > 1 ? 1L : 0L);
        effects.put(
                "faults of the remote client",
                nodes.remote().map(RemoteClient::faults).orElse(0L));
        return effects;
    }

    /** Leaves out what cannot occur with the state machines of this run. */
    private void countFeatures(Group<S> group, Map<String, Long> effects) {
        if (machines.hasEffects()) {
            effects.merge("timers fired", group.effects().timersFired(), Long::sum);
        }
        if (machines.hasFiles()) {
            effects.put("runs with a state in files", 1L);
            effects.merge("failed disks of state machines", (long) group.disks().failures(), Long::sum);
        }
    }

    @Override
    public void close() {
        simulation.close();
    }
}

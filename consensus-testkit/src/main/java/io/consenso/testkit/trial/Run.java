// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.runtime.Replica;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.faults.Fault;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.history.Operation.Outcome;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNetwork.Loss;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.Work;
import io.consenso.testkit.trace.Trace;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One run of a trial under one seed: first load and faults together, then the faults end and the group must answer
 * requests, then the history is checked.
 */
final class Run<S extends ReplicatedState> implements AutoCloseable {
    /** An upper limit for the frames that the load can cause. */
    private static final long FRAMES_PER_SECOND = 2_000;

    /**
     * Frames may arrive again for this time after the faults end. A late request for a snapshot keeps the snapshot, and
     * a late heartbeat delays elections.
     */
    private static final Duration LATE_FRAMES = Duration.ofSeconds(30);

    /**
     * Snapshots with more pieces take too long to fetch while frames are lost. Each lost piece delays the transfer by
     * half a second.
     */
    private static final int PIECES_UNDER_LOSS = 20;

    /**
     * An idle replica only exchanges heartbeats. More events in a second mean a busy loop or too many messages.
     */
    private static final long IDLE_EVENTS_PER_SECOND = 400;

    private static final int COMMANDS_AFTER_LOSS = 24;

    /** How often the leader may crash while only it and a witness have the last entries. */
    private static final int FAILOVERS_MAX = 8;

    private final Trial<S> trial;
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
    private final long startedNanos = System.nanoTime();
    private boolean formsWithoutLate;

    Run(Trial<S> trial, long seed, Optional<FaultSchedule> given, Trace trace) {
        this.trial = trial;
        simulation = new Simulation(seed, trace);
        verdict = new Verdict(simulation);
        Environment drawn = trial.environment(simulation.random("environment"));
        FaultOptions options = trial.faults(drawn.replicas(), simulation.random("fault limits"));
        schedule = given.orElseGet(
                () -> FaultSchedule.draw(simulation.random("faults"), options, drawn.replicas(), trial.faultyFor()));
        RandomGenerator random = simulation.random("groups");
        boolean mayChange = trial.mayChangeMembers(drawn.replicas(), options);
        int count = mayChange ? trial.groups(random) : 1;
        environment = count > 1 && random.nextInt(4) > 0 ? drawn.withSlowClocks() : drawn;
        changesMembers = mayChange && (random.nextBoolean() || count > 1 || trial.hasWitness() || letsNodesLeave());
        traffic = new Traffic(simulation::now, environment.links().delayMin().multipliedBy(2));
        nodes = nodes(count);
        Load load = environment.hasLongReplies()
                ? Load.BURSTS
                : Load.draw(simulation.random("load"), environment.clients());
        first = new GroupChecks<>(
                trial,
                nodes,
                environment,
                load,
                (engine, machines) -> SimulatedCluster.ofEach(simulation, engine, drawn.replicas(), machines));
        cluster = first.cluster();
        groups.add(first);
        for (int number = 2; number <= count; number++) {
            String name = "group" + number;
            groups.add(new GroupChecks<>(
                    trial,
                    nodes,
                    environment.ofFurtherGroup(random),
                    Load.LIGHT,
                    (engine, machines) -> cluster.furtherGroup(name, engine, machines)));
        }
        budgets = new BudgetCheck(
                trial,
                nodes,
                environment,
                groups.stream().map(GroupChecks::cluster).toList());
    }

    private boolean letsNodesLeave() {
        return schedule.faults().stream().anyMatch(fault -> fault.kind() == FaultKind.LEAVE);
    }

    private Nodes nodes(int groupsOnEach) {
        boolean hasRemote =
                environment.clients() > 1 && simulation.random("remote").nextBoolean();
        return new Nodes(
                simulation,
                groupsOnEach,
                verdict,
                new Application(simulation, verdict::found),
                new LibraryVersions(simulation, environment),
                hasRemote ? Optional.of(new RemoteClient(simulation, environment.options())) : Optional.empty());
    }

    FaultSchedule schedule() {
        return schedule;
    }

    Simulation simulation() {
        return simulation;
    }

    /** Executes the run. Throws {@link FailedRun} if a check fails. */
    TrialReport go() {
        try {
            return live();
        } catch (RuntimeException | AssertionError e) {
            Throwable cause = verdict.finding().isPresent() ? verdict.finding().get() : e;
            simulation.trace().failure(String.valueOf(cause.getMessage()));
            throw new FailedRun(schedule, cause);
        }
    }

    private TrialReport live() {
        start();
        groups.forEach(group -> watchTraffic(group.cluster().name(), 0));
        groups.forEach(GroupChecks::watchDeadlines);
        budgets.watch();
        if (environment.hasLongReplies()) {
            watchSnapshots();
        }
        verdict.pass(trial.faultyFor());
        mend();
        long settledAt = serves();
        servesWithoutItsLeader(settledAt);
        servesThoughADiskHangs();
        groups.forEach(GroupChecks::servesRemotely);
        groups.forEach(group -> group.reachesLibraryVersion(nodes.library().expected()));
        clientsStop();
        groups.forEach(GroupChecks::converges);
        groups.forEach(GroupChecks::requireLittleLogging);
        logsCommandsOnceAfterALoss();
        first.requireNone(traffic.excessRepetitions());
        rests();
        budgets.requireIdle(first.timeToCatchUp());
        closes();
        budgets.requireEmpty();
        groups.forEach(GroupChecks::requireRightHistory);
        return report();
    }

    private void start() {
        simulation.network().filter(traffic);
        simulation.network().options(environment.links());
        for (SimulatedNode node : cluster.nodes()) {
            node.disk().options(environment.disk());
            node.workTakes(Work.WRITE_SNAPSHOT, environment.state().writing());
            node.workTakes(Work.RESTORE, environment.state().restoring());
        }
        cluster.listener(simulation.trace()::listener)
                .onDiskReplaced(peer -> groups.forEach(group -> group.group().diskLost(peer)));
        List<SimulatedCluster<ReplicatedState>> clusters =
                groups.stream().map(GroupChecks::cluster).toList();
        mayFormWithoutLate(clusters);
        Faults faults = changesMembers ? schedule.applyToAll(clusters) : schedule.applyTo(cluster);
        groups.forEach(group -> group.group().suffers(faults));
        nodes.library().start(clusters, trial.faultyFor());
        nodes.remote()
                .ifPresent(remote ->
                        remote.injectFaults(cluster.peers(), trial.faultyFor().toNanos()));
        cluster.start();
        groups.forEach(group -> group.clients().start());
    }

    /** If some replicas start late, the others form the groups without them in half of the runs. */
    private void mayFormWithoutLate(List<SimulatedCluster<ReplicatedState>> clusters) {
        PeerId[] late = schedule.faults().stream()
                .filter(fault -> fault.kind() == FaultKind.LATE_START)
                .flatMap(fault -> fault.nodes().stream())
                .filter(number -> number != Fault.LEADER)
                .map(cluster::peer)
                .distinct()
                .toArray(PeerId[]::new);
        formsWithoutLate = late.length > 0
                && 2 * late.length < cluster.peers().size()
                && simulation.random("formation").nextBoolean();
        if (formsWithoutLate) {
            clusters.forEach(group -> group.formWithout(late));
        }
    }

    private void mend() {
        faults().stopAndMend();
        nodes.application().calm();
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
                + (changesMembers ? 0 : faults().replacements())
                + nodes.library().upgrades()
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
        return 2L * 4 * piecesOfSnapshot() * environment.replicas();
    }

    /** The replies that sessions store are bounded. Each snapshot contains them. */
    private void watchSnapshots() {
        first.costs().excessSnapshot(snapshotBytes()).ifPresent(excess -> verdict.found(new AssertionError(excess)));
        simulation.after(Duration.ofMillis(500), this::watchSnapshots);
    }

    /**
     * After the faults, each group must soon have a leader, and new requests must succeed on every replica. Returns when the
     * after-effects of the faults are over.
     */
    private long serves() {
        groups.forEach(GroupChecks::electsALeader);
        awaitRepairs();
        awaitAllMembers();
        long settledAt = simulation.now() + first.timeouts(5).toNanos();
        for (GroupChecks<S> group : groups) {
            group.settlesAt(settledAt);
            group.serves();
            group.requireNone(group.costs().excessInstallations());
        }
        return settledAt;
    }

    /** Waits until the replicas have repaired the damage that needs no operator. */
    private void awaitRepairs() {
        if (faults().isRepairing() && !verdict.poll(() -> !faults().isRepairing(), first.timeoutsToCatchUp(150))) {
            throw new AssertionError(groups.stream()
                    .map(group -> group.cluster().describe())
                    .collect(Collectors.joining(System.lineSeparator(), "damage is not repaired: ", "")));
        }
    }

    /** Waits until the operator has added all removed replicas. */
    private void awaitAllMembers() {
        if (!verdict.poll(faults()::areAllMembers, first.timeoutsToCatchUp(150))) {
            throw new AssertionError(groups.stream()
                    .map(group -> group.cluster().describe())
                    .collect(Collectors.joining(System.lineSeparator(), "not all replicas are members again: ", "")));
        }
    }

    /** Waits for a leader of all replicas. Only then may one of them fail. */
    private PeerId awaitLeaderOfAll() {
        first.awaitLeader();
        awaitAllMembers();
        return first.awaitLeader();
    }

    /**
     * A follower restarts after a while, and then the leader crashes. The others must execute requests without it, on
     * links that lose frames. A replica that is behind must not prevent an election. Continuous queries must not
     * prevent the new leader from sending lost entries again.
     */
    private void servesWithoutItsLeader(long settledAt) {
        if (environment.replicas() < 3) {
            return;
        }
        passWithoutLoadUntil(settledAt);
        if (faults().injected().containsKey(FaultKind.REPLAY)) {
            // A repeated heartbeat of the crashed leader would delay the election.
            passWithoutLoadUntil(
                    trial.faultyFor().plus(LATE_FRAMES).plus(first.timeouts(1)).toNanos());
        }
        PeerId leader = awaitLeaderOfAll();
        PeerId follower = cluster.peers().get(leader.equals(cluster.peers().get(0)) ? 1 : 0);
        cluster.crash(follower);
        verdict.pass(first.timeouts(2));
        cluster.restart(follower);
        verdict.passUntil(
                () -> groups.stream()
                        .allMatch(group -> group.cluster().replica(follower).isPresent()),
                first.timeoutsToCatchUp(1));
        PeerId last = crashLeader();
        groups.forEach(GroupChecks::awaitLeader);
        simulation
                .network()
                .options(isQuicklyFetched() ? environment.links().withLoss(0.05) : environment.linksAtRest());
        first.clients().startReader();
        verdict.pass(first.timeouts(2));
        groups.forEach(group -> group.servesWithout(last));
        first.clients().stopReader();
        simulation.network().options(environment.linksAtRest());
        cluster.restart(last);
        groups.forEach(GroupChecks::serves);
    }

    /**
     * Crashes the leader under load, and returns it. A group stops if only that node and a witness have an entry. So the
     * other replicas must catch up first. If one falls behind again just before the crash, the leader returns for another
     * attempt.
     */
    private PeerId crashLeader() {
        for (int attempt = 1; ; attempt++) {
            if (trial.hasWitness()) {
                // After a restart or an election, a replica is late until the leader has found the end of its log.
                awaitAllMembers();
                groups.forEach(GroupChecks::serves);
                verdict.pass(first.timeouts(attempt));
            }
            PeerId leader = awaitLeaderOfAll();
            first.require(
                    verdict.passUntil(() -> !isWitnessAheadWithout(leader), first.timeToCatchUp()),
                    "no replica with data catches up with the witness");
            cluster.crash(leader);
            if (!trial.hasWitness()) {
                return leader;
            }
            // The last frames of the leader may still arrive.
            verdict.pass(first.timeouts(1));
            if (!isWitnessAheadWithout(leader)) {
                return leader;
            }
            first.require(attempt < FAILOVERS_MAX, "the replicas with data are behind at every crash of the leader");
            cluster.restart(leader);
            groups.forEach(GroupChecks::electsALeader);
        }
    }

    /** Returns whether, in some group, the witness is needed for a majority and has an entry that the others lack. */
    private boolean isWitnessAheadWithout(PeerId failed) {
        if (!trial.hasWitness() || environment.replicas() > 4) {
            return false;
        }
        return groups.stream()
                .map(GroupChecks::cluster)
                .anyMatch(group -> group.peersWithData().stream()
                        .filter(peer -> !peer.equals(failed))
                        .noneMatch(peer -> hasEntriesOfWitness(group, peer)));
    }

    /** Compares each entry, because a log of Multi-Paxos can have gaps. */
    private boolean hasEntriesOfWitness(SimulatedCluster<?> group, PeerId peer) {
        Log own = group.node(peer).disk().durable(group.name());
        Log ofWitness = group.node(group.peer(environment.replicas())).disk().durable(group.name());
        long committed = group.replica(peer)
                .map(replica -> replica.status().commitIndex())
                .orElse(0L);
        return LongStream.rangeClosed(committed + 1, ofWitness.lastIndex())
                .allMatch(index -> own.epochAt(index).orElse(-1)
                        >= ofWitness.epochAt(index).orElse(Long.MAX_VALUE));
    }

    /** The disk of the leader hangs, and the others must answer. Checked in the runs that fill its buffers, and some more. */
    private void servesThoughADiskHangs() {
        boolean isDrawn = simulation.random("hanging disk").nextInt(8) == 0;
        if (environment.replicas() < 3 || trial.replacesStorage() || !(environment.hasSmallLimits() || isDrawn)) {
            return;
        }
        PeerId leader = awaitLeaderOfAll();
        long electionsBefore = first.costs().elections();
        long end = simulation.now() + first.slowTimeouts(30).toNanos();
        cluster.node(leader).disk().stall(first.slowTimeouts(30));
        verdict.pass(first.timeouts(10));
        first.servesWithout(leader);
        first.require(
                simulation.now() < end || first.costs().elections() > electionsBefore,
                "the group waited for the disk of its leader");
        passWithoutLoadUntil(end);
    }

    /** Returns whether a snapshot arrives within seconds although some of its pieces are lost. */
    private boolean isQuicklyFetched() {
        if (environment.isSlow()) {
            return false;
        }
        return piecesOfSnapshot() < PIECES_UNDER_LOSS;
    }

    /** Returns the number of pieces of the longest snapshot. */
    private long piecesOfSnapshot() {
        return snapshotBytes() / environment.options().snapshotChunkBytes();
    }

    private long snapshotBytes() {
        return cluster.nodes().stream()
                .filter(SimulatedNode::isUp)
                .flatMap(node -> newestSnapshot(node.storage()).stream())
                .mapToLong(SnapshotStore.Stored::length)
                .max()
                .orElse(0);
    }

    /** Returns nothing while the description of the snapshot is damaged. */
    private static Optional<SnapshotStore.Stored> newestSnapshot(Storage storage) {
        try {
            return storage.snapshots(Group.NAME).latest();
        } catch (UncheckedIOException e) {
            if (storage.damage(Group.NAME).isEmpty()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private void clientsStop() {
        groups.forEach(group -> group.clients().stop());
        verdict.pass(environment.options().requestTimeout().plus(first.timeouts(2)));
        groups.forEach(GroupChecks::hasAnsweredAll);
    }

    /** A follower forwards commands one by one, and the first one is lost. The others must not be logged twice. */
    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    private void logsCommandsOnceAfterALoss() {
        PeerId leader = first.awaitLeader();
        Optional<PeerId> follower = cluster.peersWithData().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst();
        if (follower.isEmpty() || !trial.isActive() || first.maySessionsExpire() || environment.hasLongReplies()) {
            return;
        }
        first.serves(follower.get(), false);
        cluster.awaitConverged(first.timeToCatchUp());
        int before = first.history().operations().size();
        first.costs().countLoggingAnew();
        traffic.loseNextForward();
        for (int i = 0; i < COMMANDS_AFTER_LOSS; i++) {
            first.clients().first().ask(follower.get(), false);
            verdict.pass(Duration.ofNanos(10_000));
        }
        simulation.runUntil(() -> first.history().open().isEmpty(), first.timeToCatchUp());
        cluster.awaitConverged(first.timeToCatchUp());
        first.requireNone(first.costs()
                .repeatedLogging(
                        environment.replicas(),
                        first.history()
                                .operations()
                                .subList(before, first.history().operations().size())));
    }

    /** An idle group elects no leader and sends few messages. */
    private void rests() {
        long electionsBefore = elections();
        long eventsBefore = simulation.eventsFired();
        Duration rest = first.timeouts(20);
        verdict.pass(rest);
        first.require(elections() == electionsBefore, "an idle group changed its leader");
        long events = simulation.eventsFired() - eventsBefore;
        long allowed = IDLE_EVENTS_PER_SECOND * environment.replicas() * groups.size() * rest.toSeconds();
        first.require(events <= allowed, "an idle group had " + events + " events within " + rest);
        requireShortLog();
    }

    private long elections() {
        return groups.stream().mapToLong(group -> group.costs().elections()).sum();
    }

    /**
     * No request is open. After a snapshot, the log has at most the configured length, as soon as no peer fetches the
     * previous snapshot.
     */
    private void requireShortLog() {
        for (PeerId peer : cluster.peers()) {
            first.require(cluster.status(peer).pending() == 0, peer + " still has requests to answer");
        }
        long deadline = simulation.now()
                + LATE_FRAMES.toNanos()
                + first.timeoutsToCatchUp(20).toNanos();
        Optional<PeerId> keeping = Optional.of(cluster.peers().get(0));
        while (keeping.isPresent()) {
            first.require(simulation.now() < deadline, keeping.get() + " keeps too much of the log");
            // If nothing was applied since the last snapshot, a new one does not shorten the log.
            first.serves(cluster.peers().get(0));
            cluster.awaitConverged(first.timeToCatchUp());
            cluster.peers()
                    .forEach(peer -> cluster.await(
                            cluster.checkpoint(peer),
                            first.timeoutsToCatchUp(10).plus(LATE_FRAMES)));
            verdict.pass(first.timeouts(1));
            keeping = cluster.peers().stream().filter(this::isLogTooLong).findFirst();
            if (keeping.isPresent()) {
                verdict.pass(first.timeouts(5));
            }
        }
    }

    private boolean isLogTooLong(PeerId peer) {
        if (trial.replacesStorage()) {
            return false;
        }
        Log log = cluster.node(peer).storage().log(Group.NAME);
        // A witness learns late what is committed, so its snapshot may end before the last entries.
        long end = cluster.isWitness(peer) ? cluster.status(peer).snapshotIndex() : log.lastIndex();
        return end - log.floor().index() > environment.options().trailingEntries() + 2;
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
        effects.putAll(faults().effects());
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
        effects.put("replica sleeps", traffic.slept());
        effects.put("queued frames", simulation.network().queued());
        effects.put("nodes with an empty disk", (long) faults().wiped().size());
        effects.put("formed without late nodes", formsWithoutLate ? 1L : 0L);
        effects.put("further groups", groups.size() - 1L);
        effects.put("runs with slow clocks", environment.slowdown(groups.size()) > 1 ? 1L : 0L);
        effects.put("upgraded libraries", nodes.library().upgrades());
        effects.put(
                "faults of the remote client",
                nodes.remote().map(RemoteClient::faults).orElse(0L));
        return effects;
    }

    /** Lets time pass in which no check needs the load, which costs much CPU time. */
    private void passWithoutLoadUntil(long end) {
        Duration time = Duration.ofNanos(Math.max(0, end - simulation.now()));
        groups.forEach(group -> group.clients().pause(time));
        verdict.pass(time);
    }

    @Override
    public void close() {
        simulation.close();
    }
}

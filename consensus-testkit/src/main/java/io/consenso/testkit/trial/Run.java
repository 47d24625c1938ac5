// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Status;
import io.consenso.runtime.Replica;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.history.History;
import io.consenso.testkit.history.Operation.Outcome;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNetwork.Loss;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.Work;
import io.consenso.testkit.trace.Trace;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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

    private final Trial<S> trial;
    private final Environment environment;
    private final FaultSchedule schedule;
    private final Simulation simulation;
    private final Group<S> group;
    private final SimulatedCluster<ReplicatedState> cluster;
    private final Costs costs;
    private final Traffic traffic;
    private final History history;
    private final Application application;
    private final Clients clients;
    private final long startedNanos = System.nanoTime();
    private Optional<AssertionError> finding = Optional.empty();

    /** The time limits for requests count from this time at the earliest, because the faults have after-effects. */
    private long settledAt;

    Run(Trial<S> trial, long seed, Optional<FaultSchedule> given, Trace trace) {
        this.trial = trial;
        simulation = new Simulation(seed, trace);
        history = new History(simulation::now);
        environment = trial.environment(simulation.random("environment"));
        traffic = new Traffic(simulation::now, environment.links().delayMin().multipliedBy(2));
        simulation.network().filter(traffic);
        schedule = given.orElseGet(() -> FaultSchedule.draw(
                simulation.random("faults"),
                trial.faults(environment.replicas()),
                environment.replicas(),
                trial.faultyFor()));
        Load load = environment.hasLongReplies()
                ? Load.BURSTS
                : Load.draw(simulation.random("load"), environment.clients());
        application = new Application(simulation, this::found);
        costs = new Costs(() -> history.open().size());
        group = new Group<>(trial, simulation, environment, load, application, costs, this::found);
        cluster = group.cluster();

        clients = new Clients(cluster, history, trial.workload(), environment, load, application);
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
            Throwable cause = finding.isPresent() ? finding.get() : e;
            simulation.trace().failure(String.valueOf(cause.getMessage()));
            throw new FailedRun(schedule, cause);
        }
    }

    private TrialReport live() {
        group.start(schedule);
        clients.start();
        watchTraffic(0);
        watchDeadlines();
        if (environment.hasLongReplies()) {
            watchSnapshots();
        }
        pass(trial.faultyFor());
        group.faults().stopAndMend();
        application.calm();
        clients.endOverload();
        costs.mended();
        simulation.network().options(environment.linksAtRest());
        requireNone(costs.excessElections(faults()));
        serves();
        requireNone(costs.excessInstallations());
        servesWithoutItsLeader();
        servesThoughADiskHangs();
        clients.remote().ifPresent(this::servesRemotely);
        clientsStop();
        converges();
        requireLittleLogging();
        logsCommandsOnceAfterALoss();
        requireNone(traffic.excessRepetitions());
        rests();
        closes();
        new HistoryCheck(history, group.agreement())
                .require(trial.newModel(operation -> group.agreement().appliedAs(operation.id())));
        return report();
    }

    private long faults() {
        return application.timesOutOfThreads()
                + group.faults().injected().values().stream()
                        .mapToLong(count -> count)
                        .sum();
    }

    /** A group under load sends a bounded number of messages. */
    private void watchTraffic(long sentBefore) {
        long sent = simulation.network().sent();
        long allowed = FRAMES_PER_SECOND * environment.replicas();
        if (sent - sentBefore > allowed && sent - sentBefore > allowed + framesForSnapshots()) {
            found(new AssertionError("too many messages: " + (sent - sentBefore) + " within a second"));
        }
        simulation.after(Duration.ofSeconds(1), () -> watchTraffic(sent));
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
        costs.excessSnapshot(snapshotBytes()).ifPresent(excess -> found(new AssertionError(excess)));
        simulation.after(Duration.ofMillis(500), this::watchSnapshots);
    }

    /** Every request is answered before its deadline, also during faults. */
    private void watchDeadlines() {
        clients.overdue()
                .ifPresent(late -> found(new AssertionError(late + System.lineSeparator() + cluster.describe())));
        simulation.after(Duration.ofMillis(100), this::watchDeadlines);
    }

    /**
     * After the faults, the group must soon have a leader, and new requests must succeed on every replica.
     */
    private void serves() {
        // A replica that closes waits for the snapshot that it restores or writes. Its next start restores it again.
        cluster.awaitLeader(timeouts(10)
                .plus(environment.state().restoring().multipliedBy(2))
                .plus(environment.state().writing()));
        awaitAllMembers();
        settledAt = simulation.now() + timeouts(5).toNanos();
        cluster.peersWithData().forEach(this::serves);
    }

    /** Waits until the operator has added all removed replicas. */
    private void awaitAllMembers() {
        require(
                simulation.runUntil(group.faults()::areAllMembers, timeoutsToCatchUp(150)),
                "not all replicas are members again");
    }

    /** Waits for a leader of all replicas. Only then may one of them fail. */
    private PeerId awaitLeaderOfAll() {
        cluster.awaitLeader(timeouts(10));
        awaitAllMembers();
        return cluster.awaitLeader(timeouts(10));
    }

    /**
     * A follower restarts after a while, and then the leader crashes. The others must execute requests without it, on
     * links that lose frames. A replica that is behind must not prevent an election. Continuous queries must not
     * prevent the new leader from sending lost entries again.
     */
    private void servesWithoutItsLeader() {
        if (environment.replicas() < 3) {
            return;
        }
        passWithoutLoadUntil(settledAt);
        if (group.faults().injected().containsKey(FaultKind.REPLAY)) {
            // A repeated heartbeat of the crashed leader would delay the election.
            passWithoutLoadUntil(
                    trial.faultyFor().plus(LATE_FRAMES).plus(timeouts(1)).toNanos());
        }
        PeerId leader = awaitLeaderOfAll();
        PeerId follower = cluster.peers().get(leader.equals(cluster.peers().get(0)) ? 1 : 0);
        cluster.crash(follower);
        pass(timeouts(2));
        cluster.restart(follower);
        simulation.runUntil(() -> cluster.replica(follower).isPresent(), timeoutsToCatchUp(1));
        PeerId last = awaitLeaderOfAll();
        awaitDataFor(last);
        cluster.crash(last);
        cluster.awaitLeader(timeouts(10));
        simulation
                .network()
                .options(isQuicklyFetched() ? environment.links().withLoss(0.05) : environment.linksAtRest());
        clients.startReader();
        pass(timeouts(2));
        cluster.peersWithData().stream().filter(peer -> !peer.equals(last)).forEach(this::serves);
        clients.stopReader();
        simulation.network().options(environment.linksAtRest());
        cluster.restart(last);
        cluster.peersWithData().forEach(this::serves);
    }

    /**
     * The disk of the leader hangs. When its buffers are full, another replica must lead. Not checked in other
     * replication styles, because their entries contain replies of any length.
     */
    private void servesThoughADiskHangs() {
        if (environment.replicas() < 3 || !environment.hasSmallLimits() || !trial.isActive()) {
            return;
        }
        PeerId leader = awaitLeaderOfAll();
        awaitDataFor(leader);
        long electionsBefore = costs.elections();
        long end = simulation.now() + timeouts(30).toNanos();
        cluster.node(leader).disk().stall(timeouts(30));
        pass(timeouts(10));
        cluster.peersWithData().stream().filter(peer -> !peer.equals(leader)).forEach(this::serves);
        require(
                simulation.now() < end || costs.elections() > electionsBefore,
                "the group waited for the disk of its leader");
        passWithoutLoadUntil(end);
    }

    /**
     * In a group with a witness, waits until no replica is late. Otherwise only the leader and the witness might have a
     * command, and the others could not lead. Under load, a slow write or a snapshot can make a replica late at any
     * time. So the clients pause, and then send requests for less than a heartbeat interval.
     */
    private void awaitDataFor(PeerId leader) {
        if (trial.hasWitness()) {
            long deadline = simulation.now() + timeToCatchUp().toNanos();
            boolean haveLog = false;
            while (!haveLog) {
                require(simulation.now() < deadline, "not all replicas have the commands of the leader");
                clients.pause(timeouts(3));
                pass(timeouts(2));
                haveLog = cluster.peersWithData().stream().allMatch(peer -> hasLogOf(leader, peer));
                // The leader must learn it, too.
                pass(timeouts(1));
            }
            pass(timeouts(1).dividedBy(20));
        }
    }

    private boolean hasLogOf(PeerId leader, PeerId peer) {
        Status status = cluster.status(peer);
        return status.unsyncedBytes() == 0
                && status.commitIndex()
                        >= cluster.node(leader).storage().log(Group.NAME).lastIndex();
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
                .flatMap(node -> node.storage().snapshots(Group.NAME).latest().stream())
                .mapToLong(SnapshotStore.Stored::length)
                .max()
                .orElse(0);
    }

    private void servesRemotely(Client remote) {
        serves("the remote client gets no answer to a command", () -> remote.askRemotely(false));
        serves("the remote client gets no answer to a query", () -> remote.askRemotely(true));
    }

    private void clientsStop() {
        clients.stop();
        pass(environment.options().requestTimeout().plus(timeouts(2)));
        require(history.open().isEmpty(), "never answered: " + history.open());
    }

    private void serves(PeerId peer) {
        serves(peer, false);
        serves(peer, true);
    }

    private void serves(PeerId peer, boolean isQuery) {
        serves(
                peer + " answers no " + (isQuery ? "query" : "command"),
                () -> clients.first().ask(peer, isQuery));
    }

    /**
     * Repeats a request until the replica answers it. The first attempts may fail because of messages from before the
     * end of the faults.
     */
    private void serves(String otherwise, Supplier<CompletableFuture<Bytes>> request) {
        long deadline = Math.max(simulation.now(), settledAt) + timeToCatchUp().toNanos();
        boolean isServed = false;
        while (!isServed) {
            require(simulation.now() < deadline, otherwise);
            var answer = request.get();
            simulation.runUntil(() -> answer.isDone() || hasFinding(), timeouts(10));
            isServed = answer.isDone() && !answer.isCompletedExceptionally();
            if (!isServed) {
                pass(timeouts(1).dividedBy(10));
            }
        }
    }

    /** All replicas run and have applied the same commands. */
    private void converges() {
        cluster.awaitConverged(timeToCatchUp());
        for (PeerId peer : cluster.peersWithData()) {
            int applied = group.machine(peer).applied();
            require(
                    applied == group.agreement().size(),
                    peer + " holds " + applied + " of " + group.agreement().size() + " commands");
        }
        cluster.peersWithData()
                .forEach(peer -> trial.checkAtEnd(group.machine(peer).machine()));
    }

    /**
     * Each command is written once if the links keep the order of frames. Other links cause retries. In other
     * replication styles the log contains updates or decisions instead of commands.
     */
    private void requireLittleLogging() {
        if (environment.links().inOrder() && trial.isActive()) {
            requireNone(costs.excessLogging(environment.replicas(), history.operations(), maySessionsExpire()));
        }
    }

    /** A follower forwards commands one by one, and the first one is lost. The others must not be logged twice. */
    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    private void logsCommandsOnceAfterALoss() {
        PeerId leader = cluster.awaitLeader(timeouts(10));
        Optional<PeerId> follower = cluster.peersWithData().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst();
        if (follower.isEmpty() || !trial.isActive() || maySessionsExpire() || environment.hasLongReplies()) {
            return;
        }
        serves(follower.get(), false);
        cluster.awaitConverged(timeToCatchUp());
        int before = history.operations().size();
        costs.countLoggingAnew();
        traffic.loseNextForward();
        for (int i = 0; i < COMMANDS_AFTER_LOSS; i++) {
            clients.first().ask(follower.get(), false);
            pass(Duration.ofNanos(10_000));
        }
        simulation.runUntil(() -> history.open().isEmpty(), timeToCatchUp());
        cluster.awaitConverged(timeToCatchUp());
        requireNone(costs.repeatedLogging(
                environment.replicas(),
                history.operations().subList(before, history.operations().size())));
    }

    private boolean maySessionsExpire() {
        return environment.options().sessionTtl().toNanos() < simulation.now()
                || group.faults().injected().containsKey(FaultKind.CLOCK_JUMP);
    }

    private void requireNone(Optional<String> excess) {
        require(excess.isEmpty(), excess.orElse(""));
    }

    /** An idle group elects no leader and sends few messages. */
    private void rests() {
        long electionsBefore = costs.elections();
        long eventsBefore = simulation.eventsFired();
        Duration rest = timeouts(20);
        pass(rest);
        require(costs.elections() == electionsBefore, "an idle group changed its leader");
        long events = simulation.eventsFired() - eventsBefore;
        long allowed = IDLE_EVENTS_PER_SECOND * environment.replicas() * rest.toSeconds();
        require(events <= allowed, "an idle group had " + events + " events within " + rest);
        requireShortLog();
    }

    /**
     * No request is open. After a snapshot, the log has at most the configured length, as soon as no peer fetches the
     * previous snapshot.
     */
    private void requireShortLog() {
        for (PeerId peer : cluster.peers()) {
            require(cluster.status(peer).pending() == 0, peer + " still has requests to answer");
        }
        long deadline =
                simulation.now() + LATE_FRAMES.toNanos() + timeoutsToCatchUp(20).toNanos();
        Optional<PeerId> keeping = Optional.of(cluster.peers().get(0));
        while (keeping.isPresent()) {
            require(simulation.now() < deadline, keeping.get() + " keeps too much of the log");
            // If nothing was applied since the last snapshot, a new one does not shorten the log.
            serves(cluster.peers().get(0));
            cluster.awaitConverged(timeToCatchUp());
            cluster.peers()
                    .forEach(peer -> cluster.await(
                            cluster.checkpoint(peer), timeoutsToCatchUp(10).plus(LATE_FRAMES)));
            pass(timeouts(1));
            keeping = cluster.peers().stream().filter(this::isLogTooLong).findFirst();
            if (keeping.isPresent()) {
                pass(timeouts(5));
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
        clients.askEverywhere();
        for (PeerId peer : cluster.peers()) {
            cluster.node(peer).run(() -> cluster.replica(peer).ifPresent(Replica::close));
        }
        pass(timeouts(1));
        require(history.open().isEmpty(), "closed, but never answered: " + history.open());
    }

    private TrialReport report() {
        return new TrialReport(
                1,
                history.count(Outcome.OK),
                history.count(Outcome.FAILED),
                history.count(Outcome.UNKNOWN),
                group.agreement().size(),
                Duration.ofNanos(simulation.now()),
                Duration.ofNanos(System.nanoTime() - startedNanos),
                simulation.eventsFired(),
                simulation.network().delivered(),
                Stream.of(Loss.values()).mapToLong(simulation.network()::lost).sum(),
                group.faults().injected(),
                effects(),
                simulation.trace().hash());
    }

    private Map<String, Long> effects() {
        Map<String, Long> effects = new TreeMap<>(application.effects());
        effects.putAll(clients.effects());
        effects.putAll(group.faults().effects());
        for (Work what : Work.values()) {
            long times = cluster.nodes().stream()
                    .mapToLong(node -> node.worked(what))
                    .sum();
            effects.put("slow " + what.name().toLowerCase(Locale.ROOT).replace('_', ' '), times);
        }
        effects.put(
                "long replies",
                environment.hasLongReplies() ? (long) group.agreement().size() : 0);
        effects.put("replica sleeps", traffic.slept());
        effects.put("queued frames", simulation.network().queued());
        effects.put("nodes with an empty disk", (long) group.faults().wiped().size());
        effects.put("formed without late nodes", group.formsWithoutLate() ? 1L : 0L);
        return effects;
    }

    /** Lets time pass until a check has failed, and then throws its error. */
    private void pass(Duration time) {
        simulation.runUntil(this::hasFinding, time);
        finding.ifPresent(error -> {
            throw error;
        });
    }

    private void passWithoutLoadUntil(long end) {
        Duration time = Duration.ofNanos(Math.max(0, end - simulation.now()));
        clients.pause(time);
        pass(time);
    }

    private boolean hasFinding() {
        return finding.isPresent();
    }

    private void found(AssertionError error) {
        if (finding.isEmpty()) {
            finding = Optional.of(error);
        }
    }

    private void require(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError(what + System.lineSeparator() + cluster.describe());
        }
    }

    private Duration timeouts(int count) {
        return environment.limits().electionTimeout().multipliedBy(count);
    }

    /** With small limits, a replica receives the missing entries in many small messages. */
    private Duration timeToCatchUp() {
        return timeoutsToCatchUp(environment.hasSmallLimits() ? 60 : 10);
    }

    /** Returns this number of election timeouts, plus the time to fetch and restore a snapshot. */
    private Duration timeoutsToCatchUp(int count) {
        return timeouts(count).plus(environment.catchingUp());
    }

    @Override
    public void close() {
        simulation.close();
    }
}

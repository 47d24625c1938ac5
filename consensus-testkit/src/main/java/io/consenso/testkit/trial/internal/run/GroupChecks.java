// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.history.History;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.check.Costs;
import io.consenso.testkit.trial.internal.check.HistoryCheck;
import io.consenso.testkit.trial.internal.check.Retries;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Machines;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.Clients;
import io.consenso.testkit.trial.internal.load.Load;
import io.consenso.testkit.trial.internal.load.Requests;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** A group with its clients, and the checks that every group of a run must pass. */
final class GroupChecks<S extends ReplicatedState> {
    private final TrialPlan<S> plan;
    private final Machines<S> machines;
    private final Optional<Rollout> rollout;
    private final Simulation simulation;
    private final Verdict verdict;
    private final Environment environment;
    private final int slowdown;
    private final History history;
    private final Retries retries = new Retries();
    private final Costs costs;
    private final Group<S> group;
    private final SimulatedCluster<ReplicatedState> cluster;
    private final Clients clients;

    /** The time limits for requests count from this time at the earliest, because the faults have after-effects. */
    private long settledAt;

    /** Creates the group and its clients. */
    GroupChecks(
            TrialPlan<S> plan,
            Machines<S> machines,
            Nodes nodes,
            Environment environment,
            Load load,
            Group.NewCluster newCluster) {
        this.plan = plan;
        this.machines = machines;
        this.environment = environment;
        simulation = nodes.simulation();
        verdict = nodes.verdict();
        slowdown = environment.slowdown(nodes.groups());
        history = new History(simulation::now);
        group = new Group<>(plan, machines, nodes, environment, load, history, newCluster);
        costs = group.costs();
        cluster = group.cluster();
        rollout = nodes.rollout();
        Requests requests = plan.requests(simulation, rollout, group.agreement()::version);
        clients = new Clients(
                cluster, history, retries, requests, environment, load, nodes.application(), nodes.remote());
    }

    Machines<S> machines() {
        return machines;
    }

    Group<S> group() {
        return group;
    }

    SimulatedCluster<ReplicatedState> cluster() {
        return cluster;
    }

    Clients clients() {
        return clients;
    }

    History history() {
        return history;
    }

    void countRetriesIn(Map<String, Long> effects) {
        retries.countIn(effects, group.agreement());
    }

    Costs costs() {
        return costs;
    }

    /** Every request is answered before its deadline, also during faults. */
    void watchDeadlines() {
        clients.overdue().ifPresent(late -> verdict.found(error(late)));
        simulation.after(Duration.ofMillis(100), this::watchDeadlines);
    }

    /** Soon after the faults, a majority of the voters follows a leader, even if only one voter is left. */
    void electsALeader() {
        awaitLeader(timeToElect());
    }

    private Duration timeToElect() {
        // A replica that closes waits for the snapshot that it restores or writes. Its next start restores it again.
        return slowTimeouts(10)
                .plus(environment.state().restoring().multipliedBy(2))
                .plus(environment.state().writing());
    }

    /** As {@link #electsALeader}, but returns false if an {@link EarlyLoss} has stopped the group for good. */
    boolean outlastsEarlyLosses() {
        EarlyLoss loss = new EarlyLoss(group, plan.engine().create(environment.limits()));
        if (group.faults().replacements() == 0 && group.faults().mayBeHalted().isEmpty()) {
            return true;
        }
        boolean goesOn = verdict.poll(() -> hasLeader() && !loss.hasStoppedGroup(), timeToElect());
        require(goesOn || loss.hasStoppedGroup(), "no leader within " + timeToElect());
        return goesOn;
    }

    PeerId awaitLeader() {
        return awaitLeader(slowTimeouts(10));
    }

    private PeerId awaitLeader(Duration limit) {
        require(verdict.passUntil(this::hasLeader, limit), "no leader within " + limit);
        return cluster.leader().orElseThrow();
    }

    boolean hasLeader() {
        Optional<PeerId> leader = cluster.leader();
        if (leader.isEmpty()) {
            return false;
        }
        Membership members = cluster.status(leader.get()).membership();
        long followers = members.voters().stream()
                .flatMap(peer -> cluster.replica(peer).stream())
                .filter(replica -> replica.status().leader().equals(leader))
                .count();
        return followers >= members.majority();
    }

    /** The time limits for requests begin to count at this time. */
    void settlesAt(long nanos) {
        settledAt = nanos;
    }

    /** New requests succeed on every replica. */
    void serves() {
        cluster.peersWithData().forEach(this::serves);
    }

    void servesWithout(PeerId failed) {
        cluster.peersWithData().stream().filter(peer -> !peer.equals(failed)).forEach(this::serves);
    }

    void servesRemotely() {
        clients.remote().ifPresent(remote -> {
            serves("the remote client gets no answer to a command", () -> remote.askRemotely(false));
            serves("the remote client gets no answer to a query", () -> remote.askRemotely(true));
        });
    }

    /** A command succeeds on the replica that leads at that time. */
    void servesOnItsLeader() {
        serves("the leader answers no command", () -> clients.first().ask(awaitLeader(), false));
    }

    void serves(PeerId peer) {
        serves(peer, false);
        serves(peer, true);
    }

    void serves(PeerId peer, boolean isQuery) {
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
        String lastFailure = "";
        while (!isServed) {
            require(simulation.now() < deadline, otherwise + lastFailure);
            var answer = request.get();
            verdict.passUntil(answer::isDone, timeouts(10));
            isServed = answer.handle((_, failure) -> failure == null || isRejection(failure))
                    .getNow(false);
            if (!isServed) {
                lastFailure = answer.handle((_, failure) -> "; the last one fails with " + failure)
                        .getNow("");
                verdict.pass(timeouts(1).dividedBy(10));
            }
        }
    }

    /** The state machine has run, so the replica serves. */
    private static boolean isRejection(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof ConsensusException.Rejected;
    }

    /** Every replica reaches the newest version of the library. */
    void reachesNewestLibraryVersion() {
        int expected = ReplicaOptions.defaults().libraryVersion();
        require(
                verdict.poll(
                        () -> cluster.peersWithData().stream()
                                .allMatch(peer -> cluster.replica(peer)
                                        .filter(replica ->
                                                replica.status().version().library() == expected)
                                        .isPresent()),
                        timeToCatchUp()),
                "the group does not reach version " + expected + " of the library");
    }

    /** The state machines are told this version of the application. */
    void reachesVersion(int expected) {
        require(
                verdict.passUntil(() -> group.agreement().version() >= expected, timeoutsToCatchUp(150)),
                "the group does not reach version " + expected + " of the application");
    }

    /** All replicas run and have applied the same commands. */
    void converges() {
        cluster.awaitConverged(timeToCatchUp());
        if (machines.hasEffects()) {
            // A timer may just have fired.
            verdict.passUntil(
                    () -> cluster.peersWithData().stream()
                            .allMatch(peer -> group.machine(peer).applied()
                                    == group.agreement().size()),
                    timeToCatchUp());
        }
        for (PeerId peer : cluster.peersWithData()) {
            int applied = group.machine(peer).applied();
            require(
                    applied == group.agreement().size(),
                    peer + " holds " + applied + " of " + group.agreement().size() + " commands");
        }
        cluster.peersWithData().forEach(group::checkAtEnd);
    }

    /**
     * Each command is written once if the links keep the order of frames. Other links cause retries. In other
     * replication styles the log contains updates or decisions instead of commands.
     */
    void requireLittleLogging() {
        if (environment.links().inOrder() && machines.isActive()) {
            requireNone(costs.excessLogging(environment.replicas(), history.operations(), maySessionsExpire()));
        }
    }

    boolean maySessionsExpire() {
        return environment.options().sessionTtl().toNanos() < simulation.now()
                || group.faults().injected().containsKey(FaultKind.CLOCK_JUMP);
    }

    void requireNone(Optional<String> excess) {
        require(excess.isEmpty(), excess.orElse(""));
    }

    /** No request is open. */
    void hasAnsweredAll() {
        require(history.open().isEmpty(), "never answered: " + history.open());
    }

    void requireRightHistory() {
        HistoryCheck check = new HistoryCheck(history, group.agreement());
        check.requireExactlyOnce();
        plan.machine().requireLinearizable(check.merging(retries), machines, rollout, group.effects());
    }

    void require(boolean condition, String what) {
        if (!condition) {
            throw error(what);
        }
    }

    private AssertionError error(String what) {
        String end = System.lineSeparator();
        return new AssertionError(what + end + "group " + cluster.name() + ", " + cluster.describe());
    }

    Duration timeouts(int count) {
        return environment.limits().electionTimeout().multipliedBy(count);
    }

    /** Returns how long this number of election timeouts can take while all groups are awake. */
    Duration slowTimeouts(int count) {
        return timeouts(count * slowdown);
    }

    /** With small limits, a replica receives the missing entries in many small messages. */
    Duration timeToCatchUp() {
        return timeoutsToCatchUp(environment.hasSmallLimits() ? 60 : 10);
    }

    /** Returns this number of election timeouts, plus the time to fetch and restore a snapshot. */
    Duration timeoutsToCatchUp(int count) {
        return slowTimeouts(count).plus(environment.catchingUp());
    }
}

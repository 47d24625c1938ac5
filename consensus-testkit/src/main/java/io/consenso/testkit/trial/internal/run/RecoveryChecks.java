// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.spi.Log;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.check.Traffic;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Rollout;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** The scripted failures that follow the random faults of a {@link Run}. The groups must serve after each of them. */
final class RecoveryChecks<S extends ReplicatedState> {
    /**
     * Frames may arrive again for this time after the faults end. A late request for a snapshot keeps the snapshot, and
     * a late heartbeat delays elections.
     */
    static final Duration LATE_FRAMES = Duration.ofSeconds(30);

    /**
     * Snapshots with more pieces take too long to fetch while frames are lost. Each lost piece delays the transfer by
     * half a second.
     */
    private static final int PIECES_UNDER_LOSS = 20;

    private static final int COMMANDS_AFTER_LOSS = 24;

    /** How often the leader may crash while only it and a witness have the last entries. */
    private static final int FAILOVERS_MAX = 8;

    private final TrialPlan<S> plan;
    private final Environment environment;
    private final Simulation simulation;
    private final Verdict verdict;
    private final List<GroupChecks<S>> groups;
    private final GroupChecks<S> first;
    private final SimulatedCluster<ReplicatedState> cluster;

    /** The first of the groups has the load. */
    RecoveryChecks(TrialPlan<S> plan, Environment environment, Nodes nodes, List<GroupChecks<S>> groups) {
        this.plan = plan;
        this.environment = environment;
        this.groups = List.copyOf(groups);
        simulation = nodes.simulation();
        verdict = nodes.verdict();
        first = groups.getFirst();
        cluster = first.cluster();
    }

    /**
     * After the faults, each group must soon have a leader, and new requests must succeed on every replica. Returns when the
     * after-effects of the faults are over.
     */
    long serves() {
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

    /** Completes an upgrade. When the groups have the new version, all nodes crash and apply their logs again. */
    void servesAfterTheUpgrade(Rollout rollout) {
        awaitAllMembers();
        if (rollout.steps().returnIfHeldBack()) {
            servesAfterRestarts();
        }
        for (int left = rollout.steps().missingCommands(); left > 0; left--) {
            first.serves(cluster.peersWithData().getFirst(), false);
        }
        awaitAllMembers();
        while (rollout.steps().step()) {
            servesAfterRestarts();
        }
        groups.forEach(group -> group.reachesVersion(rollout.next().version()));
        verdict.pass(first.timeouts(2));
        rollout.steps().restartAll();
        servesAfterRestarts();
    }

    private void servesAfterRestarts() {
        groups.forEach(GroupChecks::electsALeader);
        groups.forEach(GroupChecks::serves);
        awaitAllMembers();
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
    void servesWithoutItsLeader(long settledAt) {
        if (environment.replicas() < 3) {
            return;
        }
        passWithoutLoadUntil(settledAt);
        if (faults().injected().containsKey(FaultKind.REPLAY)) {
            // A repeated heartbeat of the crashed leader would delay the election.
            passWithoutLoadUntil(
                    plan.faultyFor().plus(LATE_FRAMES).plus(first.timeouts(1)).toNanos());
        }
        PeerId leader = awaitLeaderOfAll();
        PeerId follower = cluster.peers().get(leader.equals(cluster.peers().getFirst()) ? 1 : 0);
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
            if (plan.cluster().hasWitness()) {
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
            if (!plan.cluster().hasWitness()) {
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
    boolean isWitnessAheadWithout(PeerId failed) {
        if (!plan.cluster().hasWitness() || environment.replicas() > 4) {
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
    void servesThoughADiskHangs() {
        boolean isDrawn = simulation.random("hanging disk").nextInt(8) == 0;
        if (environment.replicas() < 3
                || plan.cluster().replacesStorage()
                || !(environment.hasSmallLimits() || isDrawn)) {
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
        return first.group().snapshotSize().piecesWithFiles(environment) < PIECES_UNDER_LOSS;
    }

    /** A follower forwards commands one by one, and the first one is lost. The others must not be logged twice. */
    @SuppressWarnings("FutureReturnValueIgnored") // the history has the outcome
    void logsCommandsOnceAfterALoss(Traffic traffic) {
        PeerId leader = first.awaitLeader();
        Optional<PeerId> follower = cluster.peersWithData().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst();
        if (follower.isEmpty()
                || !first.machines().isActive()
                || first.maySessionsExpire()
                || environment.hasLongReplies()) {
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

    /** Lets time pass in which no check needs the load, which costs much CPU time. */
    private void passWithoutLoadUntil(long end) {
        Duration time = Duration.ofNanos(Math.max(0, end - simulation.now()));
        groups.forEach(group -> group.clients().pause(time));
        verdict.pass(time);
    }

    private Faults faults() {
        return first.group().faults();
    }
}

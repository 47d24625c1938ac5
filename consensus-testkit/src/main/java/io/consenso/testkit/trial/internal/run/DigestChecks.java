// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.ReplicatedState;
import io.consenso.client.Admin;
import io.consenso.client.StateDigest;
import io.consenso.runtime.internal.wire.CheckProblems;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.trial.internal.check.Divergences;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Ends some runs with a replica that is corrupted on purpose, in one reply or in its whole state. The group must name it
 * with the right entry, and it must halt. It must not halt if all others run newer builds.
 */
final class DigestChecks<S extends ReplicatedState> {
    private static final int ATTEMPTS_MAX = 3;
    private static final int RUNS_PER_CHECK = 8;
    private static final int REPLICAS_MIN = 3;
    private static final int QUICK_COMMANDS = 6;

    private final TrialPlan<S> plan;
    private final Nodes nodes;
    private final GroupChecks<S> group;
    private final SimulatedCluster<?> cluster;
    private final Divergences divergences;
    private final RandomGenerator random;
    private final PeerId victim;
    private final PeerId other;
    private long index = -1;

    DigestChecks(TrialPlan<S> plan, Nodes nodes, GroupChecks<S> group) {
        this.plan = plan;
        this.nodes = nodes;
        this.group = group;
        cluster = group.cluster();
        divergences = group.group().divergences();
        random = nodes.simulation().random("corruption");
        List<PeerId> peers = cluster.peersWithData();
        int drawn = random.nextInt(peers.size());
        victim = peers.get(drawn);
        other = peers.get((drawn + 1) % peers.size());
    }

    void run() {
        if (cluster.peersWithData().size() < REPLICAS_MIN) {
            return;
        }
        int drawn = random.nextInt(RUNS_PER_CHECK);
        // With passive replication, the replies are in the log.
        if (drawn == 0 && !(group.group().machine(victim).machine() instanceof PrimaryStateMachine)) {
            findsAWrongReply();
        } else if (drawn < 3 && canCompareStates() && nodes.remote().isPresent()) {
            findsEqualStates();
            findsAWrongState();
        }
    }

    /** A state on disk can write itself only through a view. */
    private boolean canCompareStates() {
        return plan.machine().comparesWholeStates()
                && (group.machines().hasViews() || !group.machines().isDiskState());
    }

    private void findsAWrongReply() {
        divergences.corrupts(victim);
        group.group().machine(victim).corruptReply(entry -> index = entry);
        // Further entries follow at once, so that the first difference is not also the last one.
        for (int i = 0; i < QUICK_COMMANDS && !isFound(); i++) {
            var reply = group.clients().first().ask(other, false);
            nodes.verdict().passUntil(reply::isDone, group.timeouts(1));
        }
        long deadline = nodes.simulation().now() + group.timeToCatchUp().toNanos();
        while (!isFound() && nodes.simulation().now() < deadline) {
            var _ = group.clients().first().ask(other, false);
            nodes.verdict().passUntil(this::isFound, group.timeouts(1));
        }
        // A workload may have no command that succeeds.
        if (index >= 0) {
            requireFound(false);
            nodes.application().count("wrong replies found");
        }
    }

    /** A replica that is writing a snapshot skips a check. Any entry, such as that of a timer, can begin the next snapshot. */
    private void finishSnapshots() {
        for (PeerId peer : cluster.peersWithData()) {
            var taken = cluster.checkpoint(peer);
            group.require(
                    nodes.verdict().passUntil(taken::isDone, group.timeoutsToCatchUp(60)),
                    "digest: " + peer + " takes no snapshot");
        }
        nodes.verdict().pass(group.timeouts(1));
    }

    private void findsEqualStates() {
        Set<String> digests = new TreeSet<>();
        boolean isSkipped = true;
        for (int i = 0; i < ATTEMPTS_MAX && isSkipped; i++) {
            finishSnapshots();
            long checked = check();
            digests.clear();
            isSkipped = false;
            for (PeerId peer : cluster.peersWithData()) {
                StateDigest digest = result(peer, checked);
                isSkipped |= isSkipped(digest);
                digests.add(digest.value()
                        .orElseGet(() -> peer + ": " + digest.problem().orElse("no result")));
            }
        }
        group.require(digests.size() == 1, "digest: equal states have the digests " + digests);
    }

    private static boolean isSkipped(StateDigest digest) {
        return digest.problem().filter(CheckProblems.WRITING_SNAPSHOT::equals).isPresent();
    }

    private StateDigest result(PeerId peer, long checked) {
        long deadline = nodes.simulation().now() + group.timeToCatchUp().toNanos();
        while (true) {
            StateDigest digest = ask(admin -> admin.checked(peer, checked));
            if (digest.value().isPresent()
                    || digest.problem().isPresent()
                    || nodes.simulation().now() > deadline) {
                return digest;
            }
            nodes.verdict().pass(group.timeouts(1).dividedBy(2));
        }
    }

    private void findsAWrongState() {
        finishSnapshots();
        divergences.corrupts(victim);
        group.group().machine(victim).corruptState();
        for (int i = 1; ; i++) {
            index = check();
            nodes.verdict().passUntil(this::isFound, group.timeToCatchUp());
            if (i == ATTEMPTS_MAX || cluster.isHalted(victim) || isFound() || !isSkipped(result(victim, index))) {
                break;
            }
            finishSnapshots();
        }
        requireFound(true);
        nodes.application().count("wrong states found");
    }

    private long check() {
        return ask(Admin::check);
    }

    private <T> T ask(Function<Admin, CompletableFuture<T>> request) {
        long deadline = nodes.simulation().now() + group.timeToCatchUp().toNanos();
        while (true) {
            try {
                return cluster.await(
                        nodes.remote().orElseThrow().administer(cluster.name(), request), group.timeToCatchUp());
            } catch (ConsensusException e) {
                group.require(nodes.simulation().now() < deadline, "digest: the check fails with " + e);
                nodes.verdict().pass(group.timeouts(1));
            }
        }
    }

    /** A replica may first name a later entry, until the digests of the victim have arrived. */
    private boolean isFound() {
        return cluster.isHalted(victim) != group.group().isOldest(victim)
                && cluster.peersWithData().stream()
                        .filter(peer -> !peer.equals(victim))
                        .flatMap(peer -> divergences.reportedBy(peer).stream())
                        .anyMatch(found -> found.index() == index && (found.isFirst() || found.isOfState()));
    }

    private void requireFound(boolean isOfState) {
        String difference = "digest: " + victim + " differs in entry " + index + ", but ";
        for (PeerId peer : cluster.peersWithData()) {
            divergences.reportedBy(peer).ifPresent(found -> {
                boolean isTrue = found.isFirst() ? found.index() == index : found.index() >= index;
                group.require(isTrue && found.isOfState() == isOfState, difference + peer + " reports that " + found);
            });
        }
        if (group.group().isOldest(victim)) {
            nodes.verdict().pass(group.timeouts(10));
            group.require(!cluster.isHalted(victim), difference + "newer builds must not halt it");
        }
        group.require(isFound(), difference + "does not halt, or no other replica names that entry");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.spi.Log;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.environment.Environment;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Checks the groups of a {@link Run} after the load has ended. */
final class IdleChecks<S extends ReplicatedState> {
    /**
     * An idle replica only exchanges heartbeats. More events in a second mean a busy loop or too many messages.
     */
    private static final long IDLE_EVENTS_PER_SECOND = 400;

    private final TrialPlan<S> plan;
    private final Environment environment;
    private final Simulation simulation;
    private final Verdict verdict;
    private final List<GroupChecks<S>> groups;
    private final GroupChecks<S> first;
    private final SimulatedCluster<ReplicatedState> cluster;

    /** The first of the groups has the load. */
    IdleChecks(TrialPlan<S> plan, Environment environment, Nodes nodes, List<GroupChecks<S>> groups) {
        this.plan = plan;
        this.environment = environment;
        this.groups = List.copyOf(groups);
        simulation = nodes.simulation();
        verdict = nodes.verdict();
        first = groups.getFirst();
        cluster = first.cluster();
    }

    /** An idle group elects no leader and sends few messages. Its timers fire, and its subscribers catch up. */
    void rests(List<FeedChecks> feeds) {
        long electionsBefore = elections();
        long eventsBefore = simulation.eventsFired();
        Duration rest = first.timeouts(20);
        verdict.pass(rest);
        first.require(elections() == electionsBefore, "an idle group changed its leader");
        long events = simulation.eventsFired() - eventsBefore;
        long allowed = IDLE_EVENTS_PER_SECOND * environment.replicas() * groups.size() * rest.toSeconds();
        first.require(events <= allowed, "an idle group had " + events + " events within " + rest);
        feeds.forEach(FeedChecks::catchUp);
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
                + RecoveryChecks.LATE_FRAMES.toNanos()
                + first.timeoutsToCatchUp(20).toNanos();
        Optional<PeerId> keeping = Optional.of(cluster.peers().getFirst());
        while (keeping.isPresent()) {
            first.require(simulation.now() < deadline, keeping.get() + " keeps too much of the log");
            // If nothing was applied since the last snapshot, a new one does not shorten the log.
            first.serves(cluster.peers().getFirst());
            cluster.awaitConverged(first.timeToCatchUp());
            cluster.peers()
                    .forEach(peer -> cluster.await(
                            cluster.checkpoint(peer),
                            first.timeoutsToCatchUp(10).plus(RecoveryChecks.LATE_FRAMES)));
            verdict.pass(first.timeouts(1));
            keeping = cluster.peers().stream().filter(this::isLogTooLong).findFirst();
            if (keeping.isPresent()) {
                verdict.pass(first.timeouts(5));
            }
        }
    }

    private boolean isLogTooLong(PeerId peer) {
        if (plan.cluster().replacesStorage()) {
            return false;
        }
        Log log = cluster.node(peer).storage().log(Environment.FIRST_GROUP);
        // A witness learns late what is committed, so its snapshot may end before the last entries. Timers add entries.
        long end = cluster.isWitness(peer) || first.machines().hasEffects()
                ? cluster.status(peer).snapshotIndex()
                : log.lastIndex();
        // The seal follows the snapshot, and for a witness the leader may add an empty entry after it.
        int later = plan.cluster().hasWitness() ? 4 : 3;
        return end - log.floor().index() > environment.options().trailingEntries() + later;
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.PeerId;
import io.consenso.PrimaryStateMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Work;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.Client;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * Lets code of the application hang in half of the runs, until the group has shown that it goes on without that
 * replica. All replicas get requests meanwhile, so {@link GroupChecks#watchDeadlines} also tests those that hang.
 * In the other runs, only a batch blocks.
 */
final class HangChecks {
    /** Enough for a group to notice that a replica hangs, and for most requests to reach their deadlines. */
    private static final Duration DETECTION = Duration.ofSeconds(8);

    /** A hand-over takes seconds, but each one during the random faults may have doubled that time. */
    private static final Duration HAND_OVER_MAX = Duration.ofMinutes(2);

    private static final Duration FOREVER = Duration.ofDays(1);
    private static final int PAUSE_MILLIS_MAX = 4_000;
    private static final int BATCH_MAX = 3;
    private static final int ATTEMPTS_MAX = 5;
    private static final int TIMEOUTS_TO_SLEEP = 5;

    private final Nodes nodes;
    private final Verdict verdict;
    private final GroupChecks<?> group;
    private final SimulatedCluster<?> cluster;
    private final Client client;
    private final RandomGenerator random;
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private boolean isCallbackBlocked;

    HangChecks(Nodes nodes, GroupChecks<?> group) {
        this.nodes = nodes;
        this.group = group;
        verdict = nodes.verdict();
        cluster = group.cluster();
        client = group.clients().first();
        random = nodes.simulation().random("hangs");
    }

    void run() {
        if (random.nextBoolean()) {
            batchBlocks();
            return;
        }
        PeerId leader = group.awaitLeader();
        switch (random.nextInt(4)) {
            case 0 -> followerHangs(leader);
            case 1 -> allHang(leader);
            default -> leaderHangs(leader);
        }
        group.settlesAt(nodes.simulation().now());
        released.complete(true);
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, Duration.ZERO));
        group.serves();
        cluster.awaitConverged(group.timeToCatchUp());
    }

    /** A batch waits for its own request, after a pause in which some groups fall asleep. */
    private void batchBlocks() {
        verdict.pass(group.timeouts(TIMEOUTS_TO_SLEEP));
        List<PeerId> peers = cluster.peersWithData();
        var answer = client.askAndBlockBatch(peers.get(random.nextInt(peers.size())), FOREVER);
        // The check of the deadlines ends this wait if the request does not.
        verdict.passUntil(answer::isDone, FOREVER);
    }

    private void leaderHangs(PeerId leader) {
        if (hang(leader)) {
            passUnderLoad(DETECTION);
            servesWithout(leader);
        }
    }

    /** The leader restarts, so the replica that hangs has a chance to be elected. */
    private void followerHangs(PeerId leader) {
        List<PeerId> followers = cluster.peersWithData().stream()
                .filter(peer -> !peer.equals(leader))
                .toList();
        PeerId follower = followers.get(random.nextInt(followers.size()));
        if (hang(follower)) {
            passUnderLoad(DETECTION);
            cluster.crash(leader);
            cluster.restart(leader);
            group.serves(leader);
            servesWithout(follower);
        }
    }

    /** A command that is slow everywhere is no reason for a series of elections. */
    private void allHang(PeerId leader) {
        // Only a primary executes commands, so each replica seems healthy until it has led.
        int allowed = group.group().machine(leader).machine() instanceof PrimaryStateMachine
                ? cluster.peersWithData().size()
                : 1;
        long before = group.costs().elections();
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, FOREVER));
        nodes.application().count("apply hangs everywhere");
        passUnderLoad(DETECTION.multipliedBy(allowed + 2L));
        long elections = group.costs().elections() - before;
        group.require(elections <= allowed, elections + " elections while apply hangs on every replica");
    }

    /** Only a leader that applies commands fires timers and answers remote clients. */
    private void servesWithout(PeerId hanging) {
        group.settlesAt(nodes.simulation().now() + HAND_OVER_MAX.toNanos());
        try {
            group.servesOnItsLeader();
            group.servesWithout(hanging);
            group.servesRemotely();
        } catch (AssertionError e) {
            throw new AssertionError(
                    "while " + (isCallbackBlocked ? "a callback" : "apply") + " hangs on " + hanging + ", "
                            + e.getMessage(),
                    e);
        }
    }

    /** Returns false if nothing hangs, because no command of the workload has reached the state machine. */
    private boolean hang(PeerId peer) {
        SimulatedNode node = cluster.node(peer);
        if (random.nextBoolean()) {
            return sendUntil(() -> isCallbackBlocked, peer, () -> block(node), "callback hangs");
        }
        long before = node.worked(Work.APPLY);
        node.workTakes(Work.APPLY, FOREVER);
        return sendUntil(() -> node.worked(Work.APPLY) > before, peer, () -> {}, "apply hangs");
    }

    private void block(SimulatedNode node) {
        isCallbackBlocked = true;
        node.host().await(released, FOREVER.toNanos());
    }

    private boolean sendUntil(BooleanSupplier hangs, PeerId peer, Runnable callback, String effect) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            var _ = client.ask(peer, false).thenRun(callback);
            if (verdict.passUntil(hangs, group.timeouts(1))) {
                nodes.application().count(effect);
                return true;
            }
        }
        return false;
    }

    /** The pauses are long enough for some groups to fall asleep while requests are open. */
    private void passUnderLoad(Duration time) {
        long end = nodes.simulation().now() + time.toNanos();
        while (nodes.simulation().now() < end) {
            for (PeerId peer : cluster.peersWithData()) {
                if (random.nextBoolean()) {
                    client.askTogether(peer, 1 + random.nextInt(BATCH_MAX));
                } else {
                    var _ = client.ask(peer, random.nextBoolean());
                }
            }
            var _ = group.clients().remote().map(remote -> remote.askRemotely(random.nextBoolean()));
            verdict.pass(Duration.ofMillis(random.nextInt(PAUSE_MILLIS_MAX)));
        }
    }
}

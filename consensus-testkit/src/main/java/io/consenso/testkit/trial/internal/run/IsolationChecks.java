// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.testkit.history.Operation;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.testkit.trial.internal.environment.Verdict;
import io.consenso.testkit.trial.internal.load.Client;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Cuts the leader off from the other members right after a command, when its lease is longest. It must step down, and
 * must answer no query once its successor has acknowledged a command.
 *
 * <p>Random faults rarely test either rule. Most of them end before a leader must step down, and a stale read needs a
 * command and a query of the same key within a fraction of an election timeout.
 */
final class IsolationChecks {
    private static final int TIMEOUTS_MAX = 20;
    private static final int RUNS_PER_SILENT_CUT = 4;

    /** The contract of an engine does not demand it, so other engines may keep an isolated leader. */
    private static final List<String> ENGINES_THAT_STEP_DOWN = List.of("raft", "paxos");

    private final Nodes nodes;
    private final Verdict verdict;
    private final GroupChecks<?> group;
    private final SimulatedCluster<?> cluster;
    private final SimulatedNetwork network;
    private final Client client;
    private final Predicate<PeerId> isNeeded;

    /** The predicate tells whether the group must wait for a replica, because only a witness has its entries too. */
    IsolationChecks(Nodes nodes, GroupChecks<?> group, Predicate<PeerId> isNeeded) {
        this.nodes = nodes;
        this.group = group;
        this.isNeeded = isNeeded;
        verdict = nodes.verdict();
        cluster = group.cluster();
        network = nodes.simulation().network();
        client = group.clients().first();
    }

    void run() {
        group.servesOnItsLeader();
        PeerId old = group.awaitLeader();
        isolate(old);
        await(() -> hasSuccessor(old) || isNeeded.test(old), "no other replica leads while " + old + " is isolated");
        if (hasSuccessor(old)) {
            answersNoStaleQuery(old, cluster.leader().orElseThrow());
        }
        if (ENGINES_THAT_STEP_DOWN.contains(cluster.status(old).engine())) {
            await(
                    () -> cluster.status(old).role() != Role.LEADER,
                    "the isolated leader " + old + " does not step down");
        }
        if (!isNeeded.test(old)) {
            group.servesWithout(old);
            group.servesRemotely();
        }
        network.heal();
        group.serves();
    }

    /** If the connections close, the others begin an election before the lease has ended. */
    private void isolate(PeerId leader) {
        boolean closes = nodes.simulation().random("isolation").nextInt(RUNS_PER_SILENT_CUT) > 0;
        for (PeerId peer : cluster.peers()) {
            if (!peer.equals(leader)) {
                network.cut(leader, peer);
                if (closes) {
                    network.reset(leader, peer);
                }
            }
        }
        nodes.application().count("isolated leaders");
    }

    private boolean hasSuccessor(PeerId old) {
        return cluster.leader().filter(leader -> !leader.equals(old)).isPresent();
    }

    /** Sends requests meanwhile, because a sleeping replica need not notice the cut. */
    private void await(BooleanSupplier condition, String otherwise) {
        for (int i = 0; !verdict.passUntil(condition, group.slowTimeouts(1)); i++) {
            group.require(i < TIMEOUTS_MAX, otherwise);
            cluster.peersWithData().forEach(peer -> client.askTogether(peer, 1));
        }
    }

    /** The old leader cannot know the command, so any answer is stale, whichever keys the workload has drawn. */
    private void answersNoStaleQuery(PeerId old, PeerId successor) {
        CompletableFuture<Bytes> command = client.ask(successor, false);
        List<Operation> sent = group.history().operations();
        // A workload may have only queries.
        if (sent.getLast().kind() != Operation.Kind.COMMAND || !succeeds(command)) {
            return;
        }
        // At least one of two consecutive queries relies on the lease.
        for (CompletableFuture<Bytes> query : List.of(client.ask(old, true), client.ask(old, true))) {
            group.require(
                    !succeeds(query),
                    "stale read: the isolated leader " + old + " answers after " + successor
                            + " has acknowledged a command");
        }
    }

    private boolean succeeds(CompletableFuture<Bytes> answer) {
        return verdict.passUntil(answer::isDone, group.timeouts(2)) && !answer.isCompletedExceptionally();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.simulation.SimulationFailure;
import io.consenso.tests.processes.change.Application.Request;
import io.consenso.tests.processes.change.Changes.Change;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Upgrades a simulated group of three node by node, goes back if a member refuses, and compares with the model. */
final class Rollout {
    private static final Duration LIMIT = Duration.ofSeconds(15);

    /**
     * The circumstances of a rollout.
     *
     * @param stopsCleanly whether a member takes a snapshot when it stops, so that the next build replays nothing
     * @param raisesVersion whether the next build declares a higher version even if its code needs none
     */
    record Plan(Protocol protocol, boolean sendsCommands, boolean stopsCleanly, boolean raisesVersion) {}

    /** A member has failed to start, has halted, or stays unready. */
    private static final class Refusal extends Exception {
        private static final long serialVersionUID = 1;

        Refusal(String message) {
            super(message);
        }
    }

    private final Simulation simulation;
    private final Change change;
    private final Plan plan;
    private final Build next;
    private final RandomGenerator random;
    private final ShopModel model;
    private final SimulatedCluster<Application> cluster;
    private final Set<PeerId> upgraded = new HashSet<>();

    /** The requests that the model contains, but the group has not confirmed. A confirmed one is never sent again. */
    private final Queue<Request> unconfirmed = new ArrayDeque<>();

    Rollout(Simulation simulation, BuildCompiler compiler, Change change, Plan plan) {
        this.simulation = simulation;
        this.change = change;
        this.plan = plan;
        next = plan.raisesVersion() ? change.next().withVersion(change.former().version() + 1) : change.next();
        random = simulation.random(change.name());
        model = new ShopModel(random);
        var engine = plan.protocol().engine(Protocol.ELECTION_TIMEOUT);
        cluster = SimulatedCluster.ofEach(simulation, engine, 3, peer -> compiler.newMachine(buildOf(peer)))
                .options(this::optionsOf);
    }

    /** Returns whether the change was accepted. Throws {@link AssertionError} if it did harm. */
    boolean run() {
        try {
            fill();
            boolean isAccepted = tryUpgrade();
            if (!isAccepted) {
                goBack();
            }
            return isAccepted;
        } catch (Refusal e) {
            throw new AssertionError("the former build is refused: " + e.getMessage(), e);
        }
    }

    private void fill() throws Refusal {
        cluster.start();
        awaitVersion(change.former().version());
        for (int i = 0; i < ShopModel.FIRST_ORDERS; i++) {
            unconfirmed.add(model.place());
        }
        sendUnconfirmed(cluster.peer(1));
        sendCommands(cluster.peer(1));
    }

    private boolean tryUpgrade() {
        try {
            upgrade();
            return true;
        } catch (Refusal e) {
            if (change.followsGuide()) {
                throw new AssertionError("a correct build is refused: " + e.getMessage(), e);
            }
            return false;
        }
    }

    private void upgrade() throws Refusal {
        List<PeerId> order = new ArrayList<>(cluster.peers());
        Collections.shuffle(order, new Random(random.nextLong()));
        for (PeerId peer : order) {
            upgraded.add(peer);
            restart(peer);
            awaitReady();
            check(peer, "after its upgrade");
            if (plan.sendsCommands()) {
                sendDuringRollout();
            }
        }
        awaitVersion(next.version());
        // The build must also accept the data that it has migrated and stored itself.
        restart(anyMember());
        awaitReady();
        finish("after the rollout");
    }

    /**
     * A new build that keeps the version number can outvote the last old member. Its replies are final, so going back would
     * lose them. The rollout then continues, and must end with the right answers.
     */
    private void sendDuringRollout() throws Refusal {
        try {
            sendCommands(anyMember());
        } catch (Refusal e) {
            boolean isOutvoted = next.version() == change.former().version()
                    && upgraded.size() == 2
                    && cluster.peers().stream().allMatch(peer -> cluster.isHalted(peer) != upgraded.contains(peer));
            if (change.followsGuide() || !isOutvoted) {
                throw e;
            }
        }
    }

    private void goBack() throws Refusal {
        for (PeerId peer : cluster.peers()) {
            if (upgraded.remove(peer) || cluster.isHalted(peer)) {
                restart(peer);
            }
        }
        awaitReady();
        finish("after the rollback");
    }

    private void finish(String when) throws Refusal {
        sendCommands(anyMember());
        simulation.run(ShopModel.LATE);
        model.fireLateTimers();
        awaitReady();
        for (PeerId peer : cluster.peers()) {
            check(peer, when);
        }
    }

    private void restart(PeerId peer) throws Refusal {
        if (plan.stopsCleanly()) {
            cluster.replica(peer).ifPresent(replica -> cluster.node(peer).run(replica::close));
        }
        cluster.node(peer).kill();
        cluster.restart(peer);
        try {
            simulation.runUntil(() -> cluster.replica(peer).isPresent() || cluster.isHalted(peer), LIMIT);
        } catch (SimulationFailure e) {
            // The cluster records other reasons for a failed start, but passes this one on.
            if (e.getCause() instanceof IllegalStateException cause) {
                throw new Refusal(peer + " has not started: " + cause);
            }
            throw e;
        }
    }

    private void sendCommands(PeerId peer) throws Refusal {
        unconfirmed.addAll(List.of(model.place(), model.place(), model.move(), model.cancel()));
        sendUnconfirmed(peer);
    }

    private void sendUnconfirmed(PeerId peer) throws Refusal {
        while (!unconfirmed.isEmpty()) {
            Request request = unconfirmed.element();
            Bytes command = cluster.machine(peer).encode(request);
            assertThat(call(peer, request.toString(), replica -> replica.propose(command)))
                    .isEqualTo("done");
            unconfirmed.remove();
        }
        awaitReady();
    }

    private void check(PeerId peer, String when) throws Refusal {
        for (var report : model.reports().entrySet()) {
            if (!buildOf(peer).removedReports().contains(report.getKey())) {
                String what = "the report of " + report.getKey() + " on " + peer + " " + when;
                assertThat(call(peer, what, replica -> replica.query(Bytes.ofUtf8(report.getKey()))))
                        .as(what)
                        .isEqualTo(report.getValue().toString());
            }
        }
    }

    /** Returns the reply. A request may fail only if a member refuses. */
    private String call(PeerId peer, String what, Function<Replica, CompletableFuture<Bytes>> request) throws Refusal {
        CompletableFuture<Bytes> reply = cluster.call(peer, request);
        if (simulation.runUntil(reply::isDone, LIMIT) && !reply.isCompletedExceptionally()) {
            return reply.join().toUtf8();
        }
        awaitReady();
        String failure = reply.handle((_, thrown) -> String.valueOf(thrown)).getNow("no reply");
        throw new AssertionError("all members are ready, but " + what + " fails: " + failure);
    }

    private void awaitVersion(int version) throws Refusal {
        awaitReady();
        boolean isReached = simulation.runUntil(
                () -> cluster.peers().stream()
                        .allMatch(peer -> cluster.status(peer).version().application() == version),
                LIMIT);
        awaitReady();
        assertThat(isReached)
                .as("version %s is reached: %s", version, cluster.describe())
                .isTrue();
    }

    /** Waits at least a second, in which the early timers fire and the members compare their outcomes. */
    private void awaitReady() throws Refusal {
        for (long second = 0; second < LIMIT.toSeconds(); second++) {
            simulation.run(Duration.ofSeconds(1));
            if (problems().isEmpty()) {
                return;
            }
        }
        throw new Refusal(problems().toString());
    }

    private List<String> problems() {
        List<String> problems = new ArrayList<>();
        for (PeerId peer : cluster.peers()) {
            cluster.replica(peer)
                    .ifPresentOrElse(
                            replica -> replica.health()
                                    .problem()
                                    .ifPresent(problem -> problems.add(peer + ": " + problem)),
                            () -> problems.add(peer + " has not started: "
                                    + cluster.halted().get(peer)));
        }
        return problems;
    }

    /** Only {@code replyAfterSeal} promises that a rollback keeps what a faulty build has confirmed. */
    private ReplicaOptions optionsOf(PeerId peer) {
        return ReplicaOptions.builder()
                .version(buildOf(peer).version())
                .replyAfterSeal(plan.sendsCommands() && !change.followsGuide())
                .build();
    }

    private Build buildOf(PeerId peer) {
        return upgraded.contains(peer) ? next : change.former();
    }

    private PeerId anyMember() {
        return cluster.peer(random.nextInt(1, 4));
    }
}

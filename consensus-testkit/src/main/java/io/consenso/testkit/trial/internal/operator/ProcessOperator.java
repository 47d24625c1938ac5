// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.operator;

import io.consenso.PeerId;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Starts and stops the processes of a group with an autopilot, and follows docs/operate/incidents/autopilot-waits.md. It never
 * calls a replica, except to close it.
 */
public final class ProcessOperator {
    private static final Pattern NAME = Pattern.compile("n\\d+");
    private static final Pattern SILENT =
            Pattern.compile("n\\d+ does not answer|waits for (an answer from )?\\[[^]]*]");
    private static final Pattern UNFORMED = Pattern.compile("If the group was never formed, delete the data of n\\d+");
    private static final Pattern TOO_OLD = Pattern.compile("adds n\\d+, but that fails: .*only supports");

    private final SimulatedCluster<?> cluster;
    private final Simulation simulation;
    private final Supplier<Set<PeerId>> wanted;
    private final Consumer<String> effects;
    private final Set<PeerId> closing = new TreeSet<>();
    private final Set<PeerId> stopped = new TreeSet<>();

    /** Processes that run because of an advice, although they are not wanted. */
    private final Set<PeerId> recalled = new TreeSet<>();

    public ProcessOperator(SimulatedCluster<?> cluster, Supplier<Set<PeerId>> wanted, Consumer<String> effects) {
        this.cluster = cluster;
        this.wanted = wanted;
        this.effects = effects;
        simulation = cluster.simulation();
    }

    /** Runs exactly the wanted processes from now on, as a StatefulSet does. */
    public void followList(Duration interval) {
        recalled.forEach(this::start);
        startWanted();
        stopUnneeded();
        simulation.after(interval, () -> followList(interval));
    }

    public void startWanted() {
        wanted.get().forEach(this::start);
    }

    /** Closes the unwanted processes, also those that an advice has asked for. Each ends when that has returned. */
    public void stopUnwanted() {
        recalled.clear();
        stopUnneeded();
    }

    public boolean isClosing() {
        return !closing.isEmpty();
    }

    private void stopUnneeded() {
        for (SimulatedNode node : cluster.nodes()) {
            PeerId peer = node.peer();
            if (!wanted.get().contains(peer) && !recalled.contains(peer) && node.isUp() && closing.add(peer)) {
                stop(node);
            }
        }
    }

    private void start(PeerId peer) {
        if (stopped.remove(peer) && !cluster.node(peer).isUp()) {
            cluster.restart(peer);
        }
    }

    private void stop(SimulatedNode node) {
        int incarnation = node.incarnations();
        Runnable end = () -> {
            closing.remove(node.peer());
            if (node.isUp() && node.incarnations() == incarnation) {
                effects.accept("unwanted processes stopped");
                node.kill();
                stopped.add(node.peer());
            }
        };
        var _ = cluster.closeAutopilot(node.peer()).whenComplete((_, _) -> simulation.after(Duration.ZERO, end));
    }

    public void restart(PeerId peer) {
        if (cluster.node(peer).isUp()) {
            cluster.node(peer).kill();
            cluster.restart(peer);
        }
    }

    /**
     * Does what the autopilots advise.
     *
     * @param isFormed whether a group was ever formed, which an operator knows from the logs
     */
    public void followAdvice(boolean isFormed) {
        if (!isFormed && cluster.peers().stream().anyMatch(this::knowsOfLostFounders)) {
            simulation.note("the operator follows the advice: begin empty");
            effects.accept("advice followed: begin empty");
            cluster.peers().stream().filter(peer -> cluster.node(peer).isUp()).forEach(cluster::loseDisk);
            return;
        }
        for (String advice : advice()) {
            List<PeerId> missing = (advice.toLowerCase(Locale.ROOT).contains("start the members")
                            ? cluster.peers()
                            : named(SILENT, advice))
                    .stream().filter(stopped::contains).toList();
            missing.stream()
                    .filter(peer -> !recalled.contains(peer))
                    .distinct()
                    .forEach(peer -> follow("start", peer, recalled::add));
            if (missing.isEmpty() && !isFormed && !named(UNFORMED, advice).isEmpty()) {
                follow("delete the data of", named(UNFORMED, advice).getFirst(), cluster::loseDisk);
                return;
            }
            named(TOO_OLD, advice).stream().limit(1).forEach(peer -> follow("upgrade", peer, this::restart));
        }
    }

    private boolean knowsOfLostFounders(PeerId peer) {
        return cluster.replica(peer)
                .flatMap(replica -> replica.health().problem())
                .filter(problem -> problem.contains("it was founded with another storage of"))
                .isPresent();
    }

    private void follow(String advice, PeerId peer, Consumer<PeerId> action) {
        simulation.note("the operator follows the advice: " + advice + " " + peer);
        effects.accept("advice followed: " + advice + " a process");
        action.accept(peer);
    }

    private static List<PeerId> named(Pattern phrase, String advice) {
        return phrase.matcher(advice)
                .results()
                .flatMap(found -> NAME.matcher(found.group()).results())
                .map(name -> PeerId.of(name.group()))
                .toList();
    }

    /** Returns what the running processes say. */
    public List<String> advice() {
        return cluster.peers().stream().flatMap(peer -> advice(peer).stream()).toList();
    }

    public Optional<String> advice(PeerId peer) {
        return cluster.replica(peer).flatMap(Replica::advice);
    }
}

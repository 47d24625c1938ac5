// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * A group of processes of any kind, one on each node of a simulation. A process uses the {@link SimulatedNode#host()
 * host}, the {@link SimulatedNode#transport() transport} and the {@link SimulatedNode#storage() storage} of its node.
 * For replicas, use {@link SimulatedCluster}.
 *
 * <p>Nodes may be crashed, restarted and paused directly or by {@link io.consenso.testkit.faults.Faults}. Each start of
 * a node starts its process.
 *
 * @param <T> the process, as its callers see it
 */
public sealed class SimulatedGroup<T> permits SimulatedCluster {
    static final String DEFAULT_NAME = "default";

    private final Simulation simulation;
    private final String name;
    private final List<PeerId> peers;
    private final Map<PeerId, Running<T>> running = new LinkedHashMap<>();

    private record Running<T>(int incarnation, T process) {}

    /** Creates a group of nodes with this prefix and a number from 1 on as names. */
    SimulatedGroup(Simulation simulation, String prefix, int size) {
        this(simulation, DEFAULT_NAME, prefix, size);
    }

    /** Creates a group with this name. Groups with the same prefix share their nodes. */
    SimulatedGroup(Simulation simulation, String name, String prefix, int size) {
        this.simulation = simulation;
        this.name = name;
        this.peers = IntStream.rangeClosed(1, size)
                .mapToObj(number -> PeerId.of(prefix + number))
                .toList();
    }

    /**
     * Creates processes named p1, p2 and so on. They begin at {@link #start()}.
     *
     * @param program starts a process, given its node and the names of all members
     */
    public static <T> SimulatedGroup<T> of(
            Simulation simulation, int size, BiFunction<SimulatedNode, List<PeerId>, T> program) {
        SimulatedGroup<T> group = new SimulatedGroup<>(simulation, "p", size);
        group.peers.forEach(peer -> group.program(peer, node -> Optional.of(program.apply(node, group.peers))));
        return group;
    }

    /** Sets what the member does at each start from now on. An empty result means that it refused to start. */
    final void program(PeerId peer, Function<SimulatedNode, Optional<T>> program) {
        node(peer).program(name, node -> {
            int incarnation = node.incarnations();
            program.apply(node).ifPresent(process -> running.put(peer, new Running<>(incarnation, process)));
        });
    }

    /** Starts all members. */
    public SimulatedGroup<T> start() {
        nodes().forEach(SimulatedNode::start);
        simulation.run(Duration.ofMillis(1));
        return this;
    }

    /** Returns the simulation that the members run in. */
    public final Simulation simulation() {
        return simulation;
    }

    /** Returns the name of the group in the storage and the transport of its nodes. */
    public final String name() {
        return name;
    }

    /** Returns the members in the order of their names. */
    public final List<PeerId> peers() {
        return peers;
    }

    /** Returns a member by its number, counted from 1 as in its name. */
    public final PeerId peer(int number) {
        return peers.get(number - 1);
    }

    /** Returns the node that a member runs on. */
    public final SimulatedNode node(PeerId peer) {
        return simulation.node(peer);
    }

    /** Returns the nodes that the members run on. */
    public final List<SimulatedNode> nodes() {
        return peers.stream().map(simulation::node).toList();
    }

    /** Returns a member's process; empty if it is down or refused to start. */
    public final Optional<T> process(PeerId peer) {
        SimulatedNode node = node(peer);
        Running<T> last = running.get(peer);
        return last != null && node.isUp() && last.incarnation == node.incarnations()
                ? Optional.ofNullable(last.process())
                : Optional.empty();
    }

    /** Calls into a member's process. The future fails with {@link ProcessCrashed} if the process dies or is down. */
    public final <V> CompletableFuture<V> call(PeerId peer, Function<T, CompletableFuture<V>> inside) {
        return process(peer)
                .map(process -> node(peer).call(() -> inside.apply(process)))
                .orElseGet(() -> CompletableFuture.failedFuture(down(peer)));
    }

    RuntimeException down(PeerId peer) {
        return new ProcessCrashed(peer.value());
    }

    /** Fails the power of a member's node. */
    public final void crash(PeerId peer) {
        node(peer).crash();
    }

    /** Restarts a member on the disk that it had. */
    public final void restart(PeerId peer) {
        node(peer).restart();
    }

    /**
     * Lets virtual time pass until the future is complete and returns its value. Throws the future's own exception if
     * it failed, and {@link AssertionError} if it is not complete within the limit.
     */
    public final <V> V await(CompletableFuture<V> future, Duration limit) {
        if (!simulation.runUntil(future::isDone, limit)) {
            throw new AssertionError("no answer within " + limit + ": " + describe());
        }
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns the seed and a line for each member, for messages of failed tests. */
    public String describe() {
        StringBuilder text = new StringBuilder("seed " + simulation.seed());
        peers.forEach(peer -> text.append(System.lineSeparator()).append(node(peer)));
        return text.toString();
    }
}

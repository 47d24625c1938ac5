// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The transport of one process. */
final class SimulatedTransport implements Transport {
    private final SimulatedProcess process;
    private final SimulatedNetwork network;
    private final Map<String, Receiver> receivers = new LinkedHashMap<>();
    private final Set<PeerId> added = new HashSet<>();
    private final Map<String, Arrivals> watched = new LinkedHashMap<>();
    private boolean closed;

    SimulatedTransport(SimulatedProcess process) {
        this.process = process;
        this.network = process.simulation.network();
    }

    @Override
    public PeerId self() {
        return process.node.peer();
    }

    /** Returns the id of the node, which is its address. */
    @Override
    public String address() {
        return self().value();
    }

    /** A node of a cluster has no address of a client, as in a real one. Every other node knows all nodes. */
    @Override
    public Set<PeerId> peers() {
        Stream<PeerId> given = process.simulation.nodes().stream()
                .filter(other -> other.isInCluster() || !process.node.isInCluster())
                .map(SimulatedNode::peer);
        return Stream.concat(given, added.stream()).collect(Collectors.toUnmodifiableSet());
    }

    /** Nodes connect at once, wherever frames can pass in both directions. */
    @Override
    public Optional<Set<PeerId>> peersInContact() {
        return Optional.of(process.simulation.nodes().stream()
                .filter(other -> other != process.node && other.isInCluster() && other.isUp())
                .map(SimulatedNode::peer)
                .filter(peer -> !network.isCut(self(), peer) && !network.isCut(peer, self()))
                .collect(Collectors.toUnmodifiableSet()));
    }

    /** Adds a peer. Every node is reachable under its id, so any other address is an error of the caller. */
    @Override
    public void connect(PeerId peer, String address) {
        if (!address.equals(peer.value())) {
            throw new IllegalArgumentException("the address of " + peer + " is its id, not '" + address + "'");
        }
        added.add(peer);
    }

    @Override
    public Optional<String> addressOf(PeerId peer) {
        boolean isKnown = process.simulation.find(peer) != null || added.contains(peer);
        return isKnown ? Optional.of(peer.value()) : Optional.empty();
    }

    @Override
    public void subscribe(String group, Receiver receiver) {
        if (receivers.putIfAbsent(group, receiver) != null) {
            throw new IllegalStateException("group " + group + " has a receiver already");
        }
    }

    @Override
    public void unsubscribe(String group) {
        receivers.remove(group);
    }

    @Override
    public int frameBytesMax() {
        return network.frameBytesMax();
    }

    @Override
    public void send(String group, PeerId to, Frame frame) {
        if (closed || !process.mayAct()) {
            return;
        }
        network.depart(process.node, to, group, frame.toBytes());
    }

    /** Simulated bytes flow without gaps, so only those that arrive at this moment count. */
    @Override
    public long congestionNanos(PeerId peer, long aliveWithinNanos) {
        return closed ? 0 : network.congestionNanos(process.node, peer);
    }

    @Override
    public void close() {
        if (!closed && process.isAlive()) {
            network.hintDisconnected(process.node);
        }
        closed = true;
    }

    void end() {
        closed = true;
        receivers.clear();
    }

    @Nullable
    Receiver receiver(String group) {
        return closed ? null : receivers.get(group);
    }

    /** Records the frames that arrive for this group from now on. */
    Arrivals watch(String group) {
        return watched.computeIfAbsent(group, _ -> new Arrivals());
    }

    void arrived(String group, PeerId from, Bytes frame) {
        Arrivals arrivals = watched.get(group);
        if (arrivals != null) {
            arrivals.add(from, frame);
        }
    }

    void disconnected(PeerId peer) {
        if (!closed) {
            List.copyOf(receivers.values()).forEach(receiver -> receiver.onDisconnect(peer));
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A simulated transport that carries a frame only if one of the two processes has the address of the other. */
final class AddressedTransport extends ForwardingTransport {
    private final Map<PeerId, AddressedTransport> network;
    private final boolean hasAlternatives;
    private final Map<PeerId, String> addresses;
    private final Map<PeerId, List<String>> alternatives = new HashMap<>();
    private final Map<String, Receiver> receivers = new LinkedHashMap<>();

    /**
     * Creates a transport and adds it to the network.
     *
     * @param hasAlternatives false for a transport that keeps one address per peer
     */
    AddressedTransport(
            Transport simulated,
            Map<PeerId, String> configured,
            boolean hasAlternatives,
            Map<PeerId, AddressedTransport> network) {
        super(simulated);
        this.network = network;
        this.hasAlternatives = hasAlternatives;
        addresses = new HashMap<>(configured);
        network.put(simulated.self(), this);
    }

    /** Returns all addresses at which this transport looks for the peer. */
    List<String> tried(PeerId peer) {
        List<String> all = new ArrayList<>(alternatives.getOrDefault(peer, List.of()));
        addressOf(peer).filter(main -> !all.contains(main)).ifPresent(all::add);
        return all;
    }

    void reportConnection(PeerId peer) {
        receivers.values().forEach(receiver -> receiver.onConnect(peer));
    }

    @Override
    public String address() {
        return addressOf(self()).orElseThrow();
    }

    @Override
    public Set<PeerId> peers() {
        return Set.copyOf(addresses.keySet());
    }

    @Override
    public void connect(PeerId peer, String address) {
        if (address.contains(" ")) {
            throw new IllegalArgumentException("not an address: " + address);
        }
        if (!peer.equals(self())) {
            addresses.put(peer, address);
        }
    }

    @Override
    public boolean setAlternatives(PeerId peer, List<String> others) {
        if (hasAlternatives && addresses.containsKey(peer)) {
            alternatives.put(peer, others);
        }
        return hasAlternatives;
    }

    @Override
    public Optional<String> addressOf(PeerId peer) {
        return Optional.ofNullable(addresses.get(peer));
    }

    @Override
    public void subscribe(String group, Receiver receiver) {
        super.subscribe(group, receiver);
        receivers.put(group, receiver);
    }

    @Override
    public void send(String group, PeerId to, Frame frame) {
        AddressedTransport other = network.get(to);
        if (other != null && (reaches(other) || other.reaches(this))) {
            super.send(group, to, frame);
        }
    }

    private boolean reaches(AddressedTransport other) {
        return tried(other.self()).contains(other.address());
    }
}

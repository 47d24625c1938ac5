// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.forwarding;

import io.consenso.PeerId;
import io.consenso.spi.Frame;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Transport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Forwards all calls to another transport, also those that a later release adds. Subclasses override what they change.
 */
public abstract class ForwardingTransport implements Transport {
    private final Transport transport;

    /** Creates a wrapper around this transport. */
    protected ForwardingTransport(Transport transport) {
        this.transport = Objects.requireNonNull(transport);
    }

    @Override
    public PeerId self() {
        return transport.self();
    }

    @Override
    public String address() {
        return transport.address();
    }

    @Override
    public Set<PeerId> peers() {
        return transport.peers();
    }

    @Override
    public Optional<Set<PeerId>> peersInContact() {
        return transport.peersInContact();
    }

    @Override
    public void connect(PeerId peer, String address) {
        transport.connect(peer, address);
    }

    @Override
    public boolean setAlternatives(PeerId peer, List<String> addresses) {
        return transport.setAlternatives(peer, addresses);
    }

    @Override
    public Map<PeerId, String> probe(Set<PeerId> peers, Duration timeout) throws IOException {
        return transport.probe(peers, timeout);
    }

    @Override
    public Optional<String> addressOf(PeerId peer) {
        return transport.addressOf(peer);
    }

    @Override
    public Optional<String> connectFailure(PeerId peer) {
        return transport.connectFailure(peer);
    }

    @Override
    public boolean isListening(PeerId peer) {
        return transport.isListening(peer);
    }

    @Override
    public boolean authenticates() {
        return transport.authenticates();
    }

    @Override
    public boolean isAdministrator(PeerId client) {
        return transport.isAdministrator(client);
    }

    @Override
    public boolean mayAdminister(PeerId client) {
        return transport.mayAdminister(client);
    }

    @Override
    public void subscribe(String group, Receiver receiver) {
        transport.subscribe(group, receiver);
    }

    @Override
    public void unsubscribe(String group) {
        transport.unsubscribe(group);
    }

    @Override
    public int frameBytesMax() {
        return transport.frameBytesMax();
    }

    @Override
    public int frameBytesMaxTo(PeerId to) {
        return transport.frameBytesMaxTo(to);
    }

    @Override
    public void send(String group, PeerId to, Frame frame) {
        transport.send(group, to, frame);
    }

    @Override
    public void limit(MemoryBudget budget, int connectionsMax) {
        transport.limit(budget, connectionsMax);
    }

    @Override
    public boolean tryRun(Runnable task) {
        return transport.tryRun(task);
    }

    @Override
    public long congestionNanos(PeerId peer, long aliveWithinNanos) {
        return transport.congestionNanos(peer, aliveWithinNanos);
    }

    @Override
    public boolean hasRoom(PeerId to, long frameBytes) {
        return transport.hasRoom(to, frameBytes);
    }

    @Override
    public long framesDropped() {
        return transport.framesDropped();
    }

    @Override
    public int clients() {
        return transport.clients();
    }

    @Override
    public List<String> advice() {
        return transport.advice();
    }

    @Override
    public Optional<Instant> certificateExpiry() {
        return transport.certificateExpiry();
    }

    @Override
    public void close() {
        transport.close();
    }
}

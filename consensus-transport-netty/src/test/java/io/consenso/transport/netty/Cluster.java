// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.PeerId;
import io.consenso.tests.fixtures.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Transports on loopback, in one process. */
public final class Cluster implements AutoCloseable {
    public final Map<PeerId, InetSocketAddress> addresses;
    public final Map<PeerId, NettyTransport> transports = new TreeMap<>();
    private final Security security;

    public Cluster(List<PeerId> ids) throws IOException {
        this(ids, Security.PLAIN);
    }

    public Cluster(List<PeerId> ids, Security security) throws IOException {
        this.security = security;
        addresses = freeAddresses(ids);
    }

    /** Starts the transports of these peers and waits until they are connected. */
    public Cluster connect(UnaryOperator<NettyOptions> options, PeerId... ids) throws IOException {
        for (PeerId id : ids) {
            start(id, options);
        }
        awaitConnected();
        return this;
    }

    public NettyTransport get(PeerId id) {
        return Objects.requireNonNull(transports.get(id));
    }

    public InetSocketAddress address(PeerId id) {
        return Objects.requireNonNull(addresses.get(id));
    }

    public NettyTransport start(PeerId id, UnaryOperator<NettyOptions> options) throws IOException {
        return start(id, addresses, options);
    }

    /** Starts a transport that knows no peer, so that the others must connect to it. */
    public NettyTransport startAlone(PeerId id, UnaryOperator<NettyOptions> options) throws IOException {
        return start(id, Map.of(id, address(id)), options);
    }

    private NettyTransport start(PeerId id, Map<PeerId, InetSocketAddress> peers, UnaryOperator<NettyOptions> options)
            throws IOException {
        // Fake peers of the tests send no heartbeats.
        NettyOptions defaults = NettyOptions.builder(id, peers)
                .idleTimeout(Duration.ofMinutes(1))
                .build();
        NettyTransport transport = NettyTransport.bind(options.apply(security.apply(defaults)));
        transports.put(id, transport);
        return transport;
    }

    public void awaitConnected() {
        transports.forEach((self, transport) -> transports.keySet().stream()
                .filter(peer -> !peer.equals(self))
                .forEach(peer -> Await.sure(self + " connects with " + peer, () -> transport.isConnected(peer))));
    }

    @Override
    public void close() {
        transports.values().forEach(NettyTransport::close);
    }

    public static int sockets(NettyTransport transport) {
        return transport.sockets();
    }

    static Map<PeerId, InetSocketAddress> freeAddresses(List<PeerId> ids) throws IOException {
        Map<PeerId, InetSocketAddress> addresses = new HashMap<>();
        for (PeerId id : ids) {
            addresses.put(id, FreePorts.nextAddress());
        }
        return addresses;
    }
}

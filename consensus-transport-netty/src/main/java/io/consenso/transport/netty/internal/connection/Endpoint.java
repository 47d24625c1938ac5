// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.runtime.NodeOptions;
import io.consenso.spi.BudgetCut;
import io.consenso.spi.MemoryBudget;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.flow.ConnectionLimit;
import io.consenso.transport.netty.internal.flow.FairScheduler;
import io.consenso.transport.netty.internal.flow.Memory;
import io.consenso.transport.netty.internal.report.Counters;
import io.consenso.transport.netty.internal.report.RateLimitedLog;
import io.consenso.transport.netty.internal.tls.Tls;
import io.consenso.transport.netty.internal.tls.TlsFiles;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

/**
 * The state that all connections of one transport share.
 *
 * @param instance a random number that identifies this process, even if another process has the same peer id
 * @param links the links to all peers that have an address or have connected
 * @param clients the links to the clients that are connected now
 * @param channels every open socket, including the listening socket
 * @param schedulers the time for clients on each event loop
 */
public record Endpoint(
        NettyOptions options,
        long instance,
        ConcurrentMap<PeerId, Link> links,
        ConcurrentMap<PeerId, Link> clients,
        Optional<Tls> tls,
        Receivers receivers,
        Counters counters,
        RateLimitedLog log,
        ChannelGroup channels,
        Memory memory,
        ConnectionLimit connections,
        ConcurrentMap<EventExecutor, FairScheduler> schedulers) {
    /** Returns the state of a new transport. It uses TLS if there are keys. */
    public static Endpoint of(NettyOptions options, Optional<TlsFiles.Source> keys) throws IOException {
        LoopbackRule.check(options);
        RateLimitedLog log = new RateLimitedLog(options.self());
        warnOfSharedAddresses(options, log);
        Optional<Tls> tls = keys.isPresent() ? Optional.of(new Tls(options, keys.get(), log)) : Optional.empty();
        Receivers receivers = new Receivers(log);
        // With "true", a closed group also closes every channel that is added later.
        ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);
        long instance = new SecureRandom().nextLong();
        // Clients may connect while the node still opens its storage. A client has no node and bounds its own requests.
        NodeOptions defaults = NodeOptions.defaults();
        Memory memory = new Memory(
                MemoryBudget.of(options.isClient() ? Long.MAX_VALUE : defaults.memoryBytesMax()),
                ofNode -> warnIfCut(options, ofNode, log));
        Endpoint endpoint = new Endpoint(
                options,
                instance,
                new ConcurrentHashMap<>(),
                new ConcurrentHashMap<>(),
                tls,
                receivers,
                new Counters(),
                log,
                channels,
                memory,
                new ConnectionLimit(defaults.connectionsMax(), memory),
                new ConcurrentHashMap<>());
        options.peers().keySet().stream()
                .filter(peer -> !peer.equals(options.self()))
                .forEach(endpoint::link);
        return endpoint;
    }

    private static void warnOfSharedAddresses(NettyOptions options, RateLimitedLog log) {
        Map<String, PeerId> owners = new HashMap<>();
        new TreeMap<>(options.peers()).forEach((peer, address) -> {
            String text = Addresses.format(address).toLowerCase(Locale.ROOT);
            PeerId other = owners.putIfAbsent(text, peer);
            if (other != null && address.getPort() != 0 && !options.isClient()) {
                log.warn(
                        "address " + text,
                        other + " and " + peer + " have the same address " + text
                                + ", so only one of them can be reached");
            }
        });
    }

    /** Reports an {@code outboundBytesMax} that is not the default, and more than the budget gives to one peer. */
    private static void warnIfCut(NettyOptions options, MemoryBudget budget, RateLimitedLog log) {
        long defaultBytes = NettyOptions.builder(
                        options.self(), Map.of(options.self(), InetSocketAddress.createUnresolved("localhost", 1)))
                .build()
                .outboundBytesMax();
        if (options.outboundBytesMax() != defaultBytes) {
            double shareBytes = options.outboundBytesMax() / BudgetCut.QUEUE_PART;
            BudgetCut.of(budget, "outboundBytesMax", MemoryBudget.Use.MEMBER_OUTPUT, shareBytes)
                    .ifPresent(cut -> log.warn("outboundBytesMax", cut));
        }
    }

    /** Returns the link to the peer. Creates it if necessary. */
    public Link link(PeerId peer) {
        return links.computeIfAbsent(peer, id -> new Link(id, receivers));
    }

    /**
     * Returns whether this process connects to the peer first: its id is smaller. The other process connects only if
     * this one does not, because it may not know the other's address.
     */
    boolean dialsFirst(PeerId peer) {
        return options.isClient() || options.self().compareTo(peer) < 0;
    }

    /** Returns whether the process with the smaller id makes the connection. */
    boolean isPreferred(PeerId peer, boolean isDialed) {
        return isDialed == dialsFirst(peer);
    }
}

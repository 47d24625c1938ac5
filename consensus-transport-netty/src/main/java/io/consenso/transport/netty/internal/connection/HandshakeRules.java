// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.consenso.transport.netty.proto.Hello;
import io.netty.channel.Channel;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the Hello message of this process and checks the Hello of a peer.
 *
 * <p>A side refuses the connection if:
 *
 * <ul>
 *   <li>there is no common protocol version, or the cluster differs;
 *   <li>the {@code Hello} is for another peer, or comes from another peer than the called one;
 *   <li>the dialer is unknown, and {@code acceptsUnknownPeers} is off or the acceptor has too many peers or
 *       connections;
 *   <li>the dialer is a client, and the acceptor has no place for it;
 *   <li>with TLS, the other side has no trusted certificate with a URI of ours, and is not an accepted anonymous client;
 *   <li>with TLS, the certificate of a member lacks the URI {@code consenso:member:ID}.
 * </ul>
 */
public final class HandshakeRules {
    /** Limits the memory that callers with ever new ids can use. */
    private static final int PEERS_MAX = 1_000;

    /** Marks a refusal that ends by itself. All builds use these words. */
    private static final String FULL = " accepts no further client";

    private final Endpoint endpoint;
    private final NettyOptions options;

    public HandshakeRules(Endpoint endpoint) {
        this.endpoint = endpoint;
        this.options = endpoint.options();
    }

    public Hello hello(String peer) {
        return Hello.newBuilder()
                .setLowestVersion(WireFormat.LOWEST_VERSION)
                .setHighestVersion(WireFormat.VERSION)
                .setCluster(options.cluster())
                .setFrom(options.self().value())
                .setTo(peer)
                .setInstance(endpoint.instance())
                .setClient(options.isClient())
                .setFrameBytesMax(options.frameBytesMax())
                .setAddress(
                        Addresses.format(Objects.requireNonNull(options.peers().get(options.self()))))
                .build();
    }

    /**
     * Returns the reason to refuse a connection with the sender of this message, or empty to accept it. Both sides log
     * the reason. An accepted client takes its place in the limit of connections.
     *
     * @param dialed the peer that this process connected to; null for an incoming connection
     */
    Optional<String> refusalReason(Hello hello, @Nullable Link dialed, Channel channel) {
        if (commonVersion(hello) < Math.max(hello.getLowestVersion(), WireFormat.LOWEST_VERSION)) {
            return Optional.of(noCommonVersion(hello));
        }
        if (!hello.getCluster().equals(options.cluster())) {
            return differs("cluster id", hello.getCluster(), options.cluster());
        }
        if (hello.getClient()) {
            return dialed == null && endpoint.connections().tryAddClient(channel)
                    ? Optional.empty()
                    : Optional.of(options.self() + FULL + ": "
                            + endpoint.connections().describe());
        }
        if (!hello.getTo().equals(options.self().value())) {
            return Optional.of(
                    hello.getFrom() + " tried to connect to " + hello.getTo() + ", but reached " + options.self());
        }
        endpoint.connections().onProgress(channel);
        return dialed == null ? checkIncoming(hello) : checkOutgoing(hello, dialed);
    }

    /** Tells the receivers that a connection with this peer was refused, by either side. */
    void onRefusal(PeerId peer, String reason) {
        endpoint.receivers().refused(peer, reason, !reason.contains(FULL));
    }

    /** Returns the protocol version of a connection with the sender, if it is not below the lowest one of either side. */
    private static int commonVersion(Hello hello) {
        return Math.min(hello.getHighestVersion(), WireFormat.VERSION);
    }

    private String noCommonVersion(Hello hello) {
        if (hello.getHighestVersion() == 0) {
            // Such a build also calls its protocol version 1, but its frames have a shorter envelope.
            return hello.getFrom() + " runs a build of storage format 1, which cannot work together with the build of "
                    + options.self() + "; upgrade " + hello.getFrom();
        }
        String older = hello.getHighestVersion() < WireFormat.VERSION
                ? hello.getFrom()
                : options.self().value();
        return hello.getFrom() + " speaks the protocol versions " + hello.getLowestVersion() + " to "
                + hello.getHighestVersion() + ", " + options.self() + " speaks " + WireFormat.LOWEST_VERSION + " to "
                + WireFormat.VERSION + "; upgrade " + older;
    }

    private Optional<String> checkIncoming(Hello hello) {
        if (link(hello).isPresent()) {
            return Optional.empty();
        } else if (!acceptsUnknown(hello)) {
            return Optional.of(hello.getFrom() + " is not among the peers of " + options.self());
        }
        return endpoint.connections().acceptsUnknownPeer()
                ? Optional.empty()
                : Optional.of(options.self() + FULL + " or unknown peer: it has reached its connectionsMax");
    }

    private boolean acceptsUnknown(Hello hello) {
        return options.acceptsUnknownPeers()
                && endpoint.links().size() < PEERS_MAX
                && peer(hello).filter(peer -> !peer.equals(options.self())).isPresent();
    }

    private Optional<String> checkOutgoing(Hello hello, Link dialed) {
        return options.isClient() || hello.getFrom().equals(dialed.peer().value())
                ? Optional.empty()
                : Optional.of(
                        options.self() + " tried to connect to " + dialed.peer() + ", but reached " + hello.getFrom());
    }

    /** Returns the link to the sender of this message, or empty if the sender is not known yet. */
    Optional<Link> link(Hello hello) {
        return hello.getClient() || options.isClient()
                ? Optional.empty()
                : peer(hello).map(endpoint.links()::get);
    }

    /** Returns the id of the sender, or empty if it is not valid. */
    private static Optional<PeerId> peer(Hello hello) {
        try {
            return Optional.of(new PeerId(hello.getFrom()));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Optional<String> differs(String what, Object theirs, Object ours) {
        return Optional.of(what + " differs: " + theirs + " at the other side, " + ours + " at " + options.self());
    }
}

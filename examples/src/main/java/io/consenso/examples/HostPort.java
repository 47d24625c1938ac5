// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.Addresses;
import io.consenso.PeerId;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** {@link Addresses} for the options of the examples, which also accept an IPv6 address without brackets. */
public final class HostPort {
    private HostPort() {}

    /** Parses {@code id=host:port,id=host:port}; see {@link Addresses#parsePeers}. */
    public static Map<String, InetSocketAddress> parsePeers(String text) {
        Map<String, InetSocketAddress> peers = new LinkedHashMap<>();
        Addresses.parsePeers(Addresses.withBrackets(text)).forEach((id, address) -> peers.put(id.value(), address));
        return peers;
    }

    /** Returns the text that {@link #parsePeers} parses, sorted by id. */
    public static String showPeers(Map<String, InetSocketAddress> peers) {
        return Addresses.formatPeers(peers.entrySet().stream()
                .collect(Collectors.toMap(peer -> PeerId.of(peer.getKey()), Map.Entry::getValue)));
    }

    public static String show(InetSocketAddress address) {
        return Addresses.format(address);
    }

    /** Returns whether only this machine can reach the address. It looks up a name, and returns false if that fails. */
    public static boolean isLoopback(InetSocketAddress address) {
        InetSocketAddress resolved = resolved(address);
        return !resolved.isUnresolved() && resolved.getAddress().isLoopbackAddress();
    }

    public static InetSocketAddress resolved(InetSocketAddress address) {
        return new InetSocketAddress(address.getHostString(), address.getPort());
    }
}

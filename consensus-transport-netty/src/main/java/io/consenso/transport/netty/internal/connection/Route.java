// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Addresses;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The addresses of one peer. Each has its own {@link Dialer}, so that an address or a name server that does not answer
 * delays no other address. Thread-safe.
 */
public final class Route {
    private final Link link;
    private final Function<InetSocketAddress, Dialer> newDialer;

    // Guarded by this.
    private final Map<String, Dialer> dialers = new HashMap<>();
    private InetSocketAddress address;
    private List<InetSocketAddress> alternatives = List.of();

    /** Starts to connect to the address. */
    public Route(Link link, InetSocketAddress address, Function<InetSocketAddress, Dialer> newDialer) {
        this.link = link;
        this.address = address;
        this.newDialer = newDialer;
        updateDialers();
    }

    /** Returns the address at which the peer was last found, if that is one of these. Otherwise returns the main one. */
    public synchronized String address() {
        String last = link.lastAddress();
        return dialers.containsKey(last) ? last : Addresses.format(address);
    }

    /** Returns the main address and the alternatives. */
    public synchronized List<InetSocketAddress> addresses() {
        return Stream.concat(Stream.of(address), alternatives.stream()).toList();
    }

    /** Replaces the main address. An existing connection stays open. */
    public synchronized void moveTo(InetSocketAddress newAddress) {
        address = newAddress;
        updateDialers();
    }

    public synchronized void setAlternatives(List<InetSocketAddress> addresses) {
        alternatives = List.copyOf(addresses);
        updateDialers();
    }

    private void updateDialers() {
        Map<String, InetSocketAddress> wanted = new HashMap<>();
        alternatives.forEach(each -> wanted.put(Addresses.format(each), each));
        wanted.put(Addresses.format(address), address);
        for (String text : List.copyOf(dialers.keySet())) {
            if (!wanted.containsKey(text)) {
                Objects.requireNonNull(dialers.remove(text)).stop();
            }
        }
        wanted.forEach((text, each) -> dialers.computeIfAbsent(text, _ -> start(each)));
    }

    private Dialer start(InetSocketAddress at) {
        link.onNeed();
        Dialer dialer = newDialer.apply(at);
        dialer.start();
        return dialer;
    }
}

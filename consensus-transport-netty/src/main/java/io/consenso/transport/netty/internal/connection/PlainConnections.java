// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the operator that a node accepts connections without TLS, and which ones it still has. */
public final class PlainConnections {
    private static final int NAMED_MAX = 5;

    private PlainConnections() {}

    /** Returns nothing if the node needs TLS, or if it has no credential and only listens on loopback. */
    public static Optional<String> advice(Endpoint endpoint, InetSocketAddress listener) {
        if (!endpoint.options().insecure() || endpoint.options().isClient()) {
            return Optional.empty();
        }
        String open = "accepts connections without TLS, so any program that reaches it can read and change all data; ";
        if (endpoint.tls().isEmpty()) {
            return Optional.of(open + "give all nodes a secret, and then remove the setting insecure")
                    .filter(_ -> LoopbackRule.isBeyondLoopback(listener));
        }
        List<String> members = plain(endpoint.links().values().stream())
                .map(link -> link.peer().value())
                .sorted()
                .toList();
        long clients = plain(endpoint.clients().values().stream()).count();
        if (members.isEmpty() && clients == 0) {
            return Optional.of(open + "it has none now, so remove the setting insecure");
        }
        String names =
                members.isEmpty() ? "" : members.stream().limit(NAMED_MAX).collect(Collectors.joining(", ", " (", ")"));
        return Optional.of(open + "it has " + members.size() + " with members" + names + " and " + clients
                + " with clients, so give those a credential, and then remove the setting insecure");
    }

    private static Stream<Link> plain(Stream<Link> links) {
        return links.filter(Link::isPlain);
    }
}

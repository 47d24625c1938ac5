// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.micrometer.HttpEndpoint;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Serves the metrics of a node for Prometheus, and its health for probes. */
final class Monitoring {
    private static final int CONNECTIONS_MAX = 256;

    private Monitoring() {}

    static HttpEndpoint serve(InetSocketAddress address, Node node, @SuppressWarnings("unused") Replica replica)
            throws IOException {
        // The server of the JDK reads this property once.
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", Integer.toString(CONNECTIONS_MAX));
        return HttpEndpoint.start(node, address);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import io.consenso.micrometer.HttpEndpoint;
import io.consenso.runtime.Node;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Serves the metrics of a node for Prometheus, and its health for probes. */
public final class Monitoring {
    private static final int CONNECTIONS_MAX = 256;

    private Monitoring() {}

    /** Starts the server. */
    public static HttpEndpoint serve(Node node, InetSocketAddress address) throws IOException {
        // The server of the JDK has no limit by default, and reads this property once.
        System.getProperties().putIfAbsent("jdk.httpserver.maxConnections", Integer.toString(CONNECTIONS_MAX));
        return HttpEndpoint.start(node, HostPort.resolved(address));
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import com.sun.net.httpserver.HttpExchange;
import io.consenso.Health;
import io.consenso.examples.HostPort;
import io.consenso.examples.Parts;
import io.consenso.micrometer.NodeMetrics;
import io.consenso.micrometer.ReplicaMetrics;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;

/** Serves {@code --http} for partitions. A node is ready also without the directory, and while it receives further copies. */
final class PartitionProbes {
    private final Node node;
    private final Partitions partitions;

    private PartitionProbes(Node node, Partitions partitions) {
        this.node = node;
        this.partitions = partitions;
    }

    static WebServer serve(Node node, Partitions partitions, InetSocketAddress address) throws IOException {
        return new WebServer(HostPort.resolved(address), new PartitionProbes(node, partitions)::handle);
    }

    private void handle(HttpExchange exchange) throws IOException {
        switch (exchange.getRequestURI().getPath()) {
            case "/metrics" -> WebServer.answer(exchange, 200, metrics());
            case "/live" -> {
                Health health = partitions.health();
                answer(exchange, health.problem().filter(any -> !health.isLive()), "live\n");
            }
            case "/ready" ->
                answer(
                        exchange,
                        partitions.health().problem(),
                        "ready\n" + partitions.advice().map(line -> line + "\n").orElse(""));
            default -> WebServer.answer(exchange, 404, "use /metrics, /live or /ready\n");
        }
    }

    private static void answer(HttpExchange exchange, Optional<String> problem, String otherwise) throws IOException {
        WebServer.answer(
                exchange,
                problem.isEmpty() ? 200 : 503,
                problem.map(line -> line + "\n").orElse(otherwise));
    }

    /** Takes a new registry each time, because replicas come and go. */
    private synchronized String metrics() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (Parts meters = new Parts()) {
            meters.<AutoCloseable>add(registry::close);
            meters.add(new NodeMetrics(node)).bindTo(registry);
            node.groups()
                    .forEach((group, replica) -> meters.add(new ReplicaMetrics(replica, group, node.self()))
                            .bindTo(registry));
            return registry.scrape();
        }
    }
}

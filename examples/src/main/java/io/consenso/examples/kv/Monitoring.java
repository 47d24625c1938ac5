// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.micrometer.NodeMetrics;
import io.consenso.micrometer.ReplicaMetrics;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Serves the metrics of a node for Prometheus, and its health for probes. */
final class Monitoring {
    private Monitoring() {}

    static WebServer serve(InetSocketAddress address, Node node, Replica replica) throws IOException {
        PeerId self = node.self();
        // tag::metrics[]
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        new ReplicaMetrics(replica, "kv", self).bindTo(registry);
        new NodeMetrics(node).bindTo(registry);
        // end::metrics[]
        return new WebServer(address, exchange -> {
            Health health = replica.health();
            String text = health.problem().orElse("ready") + "\n";
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> WebServer.answer(exchange, 200, registry.scrape());
                case "/live" ->
                    WebServer.answer(exchange, health.isLive() ? 200 : 503, health.isLive() ? "live\n" : text);
                case "/ready" -> WebServer.answer(exchange, health.isReady() ? 200 : 503, text);
                default -> WebServer.answer(exchange, 404, "use /metrics, /live or /ready\n");
            }
        });
    }
}

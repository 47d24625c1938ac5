// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Prints the metrics of a node and of the replicas that it has at that time. One at a time, which bounds the load. */
final class Scrapes {
    private final Node node;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Replica, ReplicaMetrics> bound = new HashMap<>();

    Scrapes(Node node) {
        this.node = node;
        new NodeMetrics(node).bindTo(registry);
    }

    MeterRegistry registry() {
        return registry;
    }

    synchronized String text() {
        Set<Replica> running = new HashSet<>(node.groups().values());
        // In this order, because a restarted replica has the tags of its predecessor.
        bound.forEach((replica, metrics) -> {
            if (!running.contains(replica)) {
                metrics.close();
            }
        });
        bound.keySet().retainAll(running);
        running.forEach(replica -> bound.computeIfAbsent(replica, this::bind));
        return registry.scrape();
    }

    private ReplicaMetrics bind(Replica replica) {
        ReplicaMetrics metrics = new ReplicaMetrics(replica, replica.group(), node.self());
        metrics.bindTo(registry);
        return metrics;
    }
}

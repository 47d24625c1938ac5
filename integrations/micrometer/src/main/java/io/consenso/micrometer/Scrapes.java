// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** Prints the metrics of a node and of the replicas that it has at that time. One at a time, which bounds the load. */
final class Scrapes {
    private final Node node;
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Map<Replica, ReplicaMetrics> bound = new HashMap<>();
    private final Map<String, PartitionMetrics> followed = new ConcurrentSkipListMap<>();

    Scrapes(Node node) {
        this.node = node;
        new NodeMetrics(node).bindTo(registry);
    }

    MeterRegistry registry() {
        return registry;
    }

    synchronized void follow(PartitionMetrics partitions) {
        Optional.ofNullable(followed.put(partitions.name(), partitions)).ifPresent(PartitionMetrics::close);
        partitions.bindTo(registry);
    }

    /** Takes no lock, so a probe never waits for a scrape. */
    Collection<PartitionMetrics> followed() {
        return followed.values();
    }

    synchronized String text() {
        Set<Replica> running = new HashSet<>(node.groups().values());
        running.removeIf(
                replica -> followed().stream().anyMatch(partitions -> partitions.isPartition(replica.group())));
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

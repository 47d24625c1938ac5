// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import io.consenso.runtime.Node;
import io.consenso.spi.MemoryBudget;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Publishes what all groups of a node share: the memory budget, the clients, the transport and its certificate. Reading
 * them never blocks.
 *
 * <pre>{@code
 * new NodeMetrics(node).bindTo(registry);
 * }</pre>
 */
public final class NodeMetrics implements MeterBinder, AutoCloseable {
    private final Node node;
    private final Tags tags;
    private final List<Runnable> removals = new CopyOnWriteArrayList<>();

    /** Creates meters with the tag {@code node}. */
    public NodeMetrics(Node node) {
        this.node = node;
        tags = Tags.of("node", node.self().value());
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        List<Meter> meters = new ArrayList<>();
        meters.add(Gauge.builder("consenso.clients", node, Node::clients)
                .description("Connected remote clients")
                .tags(tags)
                .register(registry));
        meters.add(
                FunctionCounter.builder("consenso.transport.dropped.frames", node, one -> (double) one.framesDropped())
                        .description("Frames that the transport could not send or deliver")
                        .tags(tags)
                        .register(registry));
        if (node.certificateExpiry().isPresent()) {
            meters.add(Gauge.builder("consenso.certificate.expiry.seconds", node, NodeMetrics::expirySeconds)
                    .description("When the certificate in use expires, in seconds since 1970")
                    .tags(tags)
                    .register(registry));
        }
        MemoryBudget.Use.all().forEach(use -> meters.addAll(bindShare(use, registry)));
        removals.add(() -> meters.forEach(registry::remove));
    }

    private static double expirySeconds(Node node) {
        return node.certificateExpiry()
                .map(time -> (double) time.getEpochSecond())
                .orElse(Double.NaN);
    }

    private List<Meter> bindShare(MemoryBudget.Use use, MeterRegistry registry) {
        MemoryBudget budget = node.budget();
        Tags ofShare = tags.and("use", use.toString());
        return List.of(
                Gauge.builder("consenso.budget.max.bytes", budget, one -> (double) one.bytesMax(use))
                        .description("The size of a share of the memory budget")
                        .tags(ofShare)
                        .register(registry),
                Gauge.builder("consenso.budget.used.bytes", budget, one -> (double) one.usedBytes(use))
                        .description("The used part of a share of the memory budget")
                        .tags(ofShare)
                        .register(registry),
                FunctionCounter.builder("consenso.budget.refusals", budget, one -> (double) one.refusals(use))
                        .description("Requests for memory that were refused or had to wait")
                        .tags(ofShare)
                        .register(registry));
    }

    /** Removes the meters. Call it before you bind a new node with the same id. */
    @Override
    public void close() {
        removals.forEach(Runnable::run);
        removals.clear();
    }
}

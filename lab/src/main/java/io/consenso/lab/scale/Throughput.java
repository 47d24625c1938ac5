// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.scale;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.partitions.Partitions;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.partitions.SimulatedPartitions;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Saturates nodes that have one core and one disk each. */
final class Throughput implements Fleet.Work {
    static final List<String> HEAD = List.of("nodes", "commands/s", "core busy, %", "disk busy, %");

    private static final int PARTITIONS = 24;
    private static final int IN_FLIGHT = 16;
    private static final long APPLY_NANOS = 500_000;
    private static final long FRAME_NANOS = 10_000;
    private static final Bytes COMMAND = Bytes.wrap(new byte[128]);
    private static final Duration WARM_UP = Duration.ofMillis(500);
    private static final Duration MEASURED = Duration.ofSeconds(1);

    private final Fleet fleet;
    private final Map<PeerId, Long> busyUntilNanos = new HashMap<>();
    private long coreNanos;
    private long diskNanos;
    private long commands;

    Throughput(EngineFactory<?> engine) {
        fleet = new Fleet(engine, PARTITIONS, this);
    }

    /** Returns a row of the table. Call it once. */
    List<String> run(int size) {
        try (fleet) {
            fleet.growTo(size);
            Simulation simulation = fleet.simulation();
            simulation.network().filter((from, to, group, frame) -> {
                compute(from, FRAME_NANOS);
                compute(to, FRAME_NANOS);
                return FrameFilter.Verdict.DELIVER;
            });
            for (int caller = 0; caller < PARTITIONS * IN_FLIGHT; caller++) {
                int partition = caller / IN_FLIGHT;
                propose(SimulatedPartitions.n(1 + partition % size), partition);
            }
            simulation.run(WARM_UP);
            commands = 0;
            coreNanos = 0;
            diskNanos = 0;
            simulation.run(MEASURED);
            long available = size * MEASURED.toNanos();
            return Stream.of(
                            (long) size,
                            commands / MEASURED.toSeconds(),
                            100 * coreNanos / available,
                            100 * diskNanos / available)
                    .map(String::valueOf)
                    .toList();
        }
    }

    private void propose(PeerId from, int partition) {
        Partitions partitions = fleet.nodes().on(from).orElseThrow();
        var unused = fleet.simulation()
                .node(from)
                .call(() -> partitions.partition(partition).propose(COMMAND))
                .thenRun(() -> {
                    commands++;
                    propose(from, partition);
                });
    }

    /** Queues work on the core of a node, and returns the time until it is done. */
    private long compute(PeerId node, long nanos) {
        long now = fleet.simulation().now();
        long done = Math.max(now, busyUntilNanos.getOrDefault(node, now)) + nanos;
        busyUntilNanos.put(node, done);
        coreNanos += nanos;
        return done - now;
    }

    @Override
    public void applies(SimulatedNode node) {
        node.takes(Duration.ofNanos(compute(node.peer(), APPLY_NANOS)));
    }

    @Override
    public Storage storage(SimulatedNode node) {
        return new ForwardingStorage(node.storage()) {
            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                long began = fleet.simulation().now();
                super.write(batches);
                diskNanos += fleet.simulation().now() - began;
            }
        };
    }
}

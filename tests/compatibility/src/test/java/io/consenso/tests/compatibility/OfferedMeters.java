// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.micrometer.ReplicaMetrics;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists the meters of {@link ReplicaMetrics} with their types and tags. */
final class OfferedMeters {
    private OfferedMeters() {}

    static SortedSet<String> list() {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (Simulation simulation = new Simulation(1)) {
            var cluster = SimulatedCluster.of(
                            simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, RegisterMachine::new)
                    .start();
            PeerId leader = cluster.awaitLeader(Duration.ofMinutes(1));
            new ReplicaMetrics(cluster.replica(leader).orElseThrow(), "default", leader).bindTo(registry);
        }
        SortedSet<String> lines = new TreeSet<>();
        for (Meter meter : registry.getMeters()) {
            Meter.Id id = meter.getId();
            id.getTags().forEach(tag -> lines.add(id.getName() + " " + id.getType() + " " + tag.getKey()));
        }
        return lines;
    }
}

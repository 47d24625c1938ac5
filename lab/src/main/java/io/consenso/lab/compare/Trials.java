// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.compare;

import io.consenso.PeerId;
import io.consenso.lab.measure.SimulatedLoad;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Runs a measurement with each seed. */
final class Trials {
    /** The latency between machines of neighbouring data centres. */
    static final LinkOptions LINKS =
            LinkOptions.reliable().withDelay(Duration.ofNanos(200_000), Duration.ofNanos(300_000));

    private static final Duration WARM_UP = Duration.ofSeconds(1);
    private static final Duration SOON = Duration.ofSeconds(30);

    private Trials() {}

    /**
     * Starts a group with these links for each seed, waits for its leader, runs the measurement and combines the
     * results.
     */
    static Figures figures(
            ComparedEngine engine,
            int voters,
            LinkOptions links,
            Effort effort,
            Function<SimulatedCluster<RegisterMachine>, Figures> measurement) {
        List<Figures> outcomes = new ArrayList<>();
        for (long seed : effort.each()) {
            try (Simulation simulation = new Simulation(seed)) {
                simulation.network().options(LINKS);
                SimulatedCluster<RegisterMachine> cluster = SimulatedCluster.of(
                                simulation, engine.engine(), voters, RegisterMachine::new)
                        .start();
                cluster.awaitLeader(SOON);
                simulation.network().options(links);
                outcomes.add(measurement.apply(cluster));
            }
        }
        return Figures.of(outcomes);
    }

    /** Measures the group under the load of these clients. The disturbance runs after a tenth of the measured time. */
    static Figures underLoad(
            SimulatedCluster<RegisterMachine> cluster, int clients, Effort effort, Runnable disturbance) {
        Simulation simulation = cluster.simulation();
        SimulatedLoad load = SimulatedLoad.atLeader(cluster, clients);
        simulation.run(WARM_UP);
        int early = load.answers().size();
        simulation.after(effort.measured().dividedBy(10), disturbance);
        simulation.run(effort.measured());
        return new Figures(
                load.answers().stream()
                        .skip(early)
                        .map(answer -> answer.atNanos() - answer.begunNanos())
                        .toList(),
                effort.measured());
    }

    /** Returns all replicas except the leader, ordered by name. */
    static List<PeerId> followers(SimulatedCluster<?> cluster) {
        List<PeerId> followers = new ArrayList<>(cluster.peers());
        followers.remove(cluster.leader().orElseThrow());
        return followers;
    }
}

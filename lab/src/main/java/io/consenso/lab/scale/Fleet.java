// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.scale;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.runtime.Node;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.partitions.SimulatedPartitions;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/** Simulated nodes that run partitions with three copies and the default options. */
final class Fleet implements AutoCloseable {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedPartitions nodes;
    private Map<PeerId, String> wanted = Map.of();

    /** What the nodes do beside the protocol. */
    interface Work {
        default void applies(SimulatedNode node) {}

        default Storage storage(SimulatedNode node) {
            return node.storage();
        }
    }

    Fleet(EngineFactory<?> engine, int count, Work work) {
        nodes = new SimulatedPartitions(simulation, "scale", new SimulatedPartitions.Program() {
            @Override
            public Partitions start(SimulatedNode process, Node node) throws IOException {
                return Partitions.builder("scale")
                        .partitions(count)
                        .engine(engine)
                        .stateMachine(partition -> new Stateless(() -> work.applies(process)))
                        .start(node, () -> wanted);
            }

            @Override
            public Storage storage(SimulatedNode process) {
                return work.storage(process);
            }
        });
    }

    Simulation simulation() {
        return simulation;
    }

    SimulatedPartitions nodes() {
        return nodes;
    }

    /** Starts further nodes, and waits until all is in its place. */
    Placement growTo(int size) {
        List<PeerId> all =
                IntStream.rangeClosed(1, size).mapToObj(SimulatedPartitions::n).toList();
        all.subList(wanted.size(), size).forEach(nodes::boot);
        wanted = SimulatedPartitions.addresses(all);
        for (long end = simulation.now() + LIMIT.toNanos(); simulation.now() < end; ) {
            simulation.run(Duration.ofSeconds(1));
            Optional<Placement> settled = nodes.placement(all.get(0), Duration.ofMillis(100))
                    .filter(placement ->
                            placement.isSettled() && placement.nodes().size() == size);
            if (settled.isPresent()) {
                return settled.get();
            }
        }
        throw new IllegalStateException("the partitions do not come to rest: " + nodes.describe());
    }

    @Override
    public void close() {
        simulation.close();
    }

    private record Stateless(Runnable onCommand) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            onCommand.run();
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.EMPTY::writeTo;
        }

        @Override
        public void restore(InputStream in) {}
    }
}

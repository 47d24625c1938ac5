// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.partitions.Partitions;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.spi.Storage;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionDetailsTest {
    private static final Duration PAUSE = Duration.ofSeconds(20);

    private final Map<PeerId, String> wanted = new HashMap<>(Map.of(PeerId.of("a"), "a"));

    private Partitions start(SimulatedNode process) {
        try {
            Storage storage = process.storage();
            return Partitions.builder("orders")
                    .partitions(2)
                    .copies(1)
                    .engine(Raft.engine())
                    .stateMachine(_ -> new RegisterMachine())
                    .start(Node.start(process.transport(), _ -> storage, process.host()), () -> Map.copyOf(wanted));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void otherAdviceDoesNotHideALogTimeThatIsAhead() {
        try (var simulation = new Simulation(1)) {
            SimulatedNode process = simulation.node(PeerId.of("a"));
            process.clock().stepWall(Duration.ofDays(30));
            List<Partitions> started = new ArrayList<>();
            process.run(() -> started.add(start(process)));
            simulation.run(PAUSE);
            Partitions orders = started.getFirst();
            var reply = process.call(() -> orders.of("key").propose(Bytes.EMPTY));
            simulation.run(PAUSE);
            assertThat(reply).isDone();
            process.clock().stepWall(Duration.ofDays(-30));
            wanted.clear();
            // A sleeping group compares its clocks only at the next command.
            reply = process.call(() -> orders.of("key").propose(Bytes.EMPTY));
            simulation.run(PAUSE);
            assertThat(reply).isDone();

            assertThat(PartitionSets.details(orders).get("advice"))
                    .asString()
                    .contains("cannot read the wanted members")
                    .containsOnlyOnce("the log time is 30 days ahead");

            assertThat(PartitionSets.details(orders)).doesNotContainKey("holds");
            process.disk().stall(PAUSE);
            var _ = process.call(() -> orders.of("key").propose(Bytes.EMPTY));
            simulation.run(Duration.ofMillis(1_500));
            assertThat(PartitionSets.details(orders).get("holds")).asString().contains("a write to the disk");
        }
    }
}

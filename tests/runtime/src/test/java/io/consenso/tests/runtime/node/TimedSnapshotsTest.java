// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the groups of a node take turns with the snapshots after their interval. */
class TimedSnapshotsTest extends EngineTest {
    private static final int GROUPS = 6;
    private static final Duration INTERVAL = Duration.ofHours(1);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedNode process = simulation.node(PeerId.of("alone"));
    private final Node node = Node.start(process.transport(), _ -> process.storage(), process.host());
    private final List<Replica> replicas = new ArrayList<>();
    private final List<Long> seconds = new ArrayList<>();

    TimedSnapshotsTest() throws IOException {}

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    private void start() {
        var hooks = new HookedMachine.Hooks();
        hooks.snapshot = () -> seconds.add(Duration.ofNanos(simulation.now()).toSeconds());
        for (int i = 0; i < GROUPS; i++) {
            Replica.Builder builder = node.replica("g" + i)
                    .engine(engine())
                    .stateMachine(new HookedMachine(hooks))
                    .options(ReplicaOptions.defaults());
            process.run(() -> {
                try {
                    replicas.add(builder.start());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }

    private void assertTurnsAfterACommand(Duration wait) {
        seconds.clear();
        process.run(() -> replicas.forEach(replica -> {
            var _ = replica.propose(Bytes.EMPTY);
        }));
        simulation.run(wait.plusSeconds(30));
        assertThat(seconds).hasSize(GROUPS).doesNotHaveDuplicates();
    }

    @Test
    void groupsThatStartOrWakeTogetherTakeTurns() {
        start();
        assertTurnsAfterACommand(INTERVAL);
        simulation.run(INTERVAL.plusMinutes(1));
        assertTurnsAfterACommand(Duration.ZERO);
    }
}

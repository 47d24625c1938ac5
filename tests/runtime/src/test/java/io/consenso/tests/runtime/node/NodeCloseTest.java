// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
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

/** Tests that the waits of one {@code close()} do not add up over the groups of a node. */
class NodeCloseTest extends EngineTest {
    private static final int GROUPS = 6;
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedNode process = simulation.node(PeerId.of("alone"));
    private final HookedMachine.Hooks hooks = new HookedMachine.Hooks();
    private final Node node = Node.start(process.transport(), _ -> process.storage(), process.host());
    private int heard;

    NodeCloseTest() throws IOException {}

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    private List<Replica> start(boolean snapshots, Runnable onClosed) {
        return start(ReplicaOptions.builder().snapshotOnClose(snapshots), onClosed);
    }

    private List<Replica> start(ReplicaOptions.Builder options, Runnable onClosed) {
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < GROUPS; i++) {
            Replica.Builder builder = node.replica("g" + i)
                    .engine(engine())
                    .stateMachine(new HookedMachine(hooks))
                    .options(options.build())
                    .listener(new ReplicaListener() {
                        @Override
                        public void onClosed() {
                            onClosed.run();
                            heard++;
                        }
                    });
            process.run(() -> {
                try {
                    replicas.add(builder.start());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
        propose(replicas);
        simulation.run(SECOND.multipliedBy(5));
        return replicas;
    }

    private void propose(List<Replica> replicas) {
        process.run(() -> replicas.forEach(replica -> {
            var _ = replica.propose(Bytes.EMPTY);
        }));
    }

    private Duration close() throws IOException {
        long start = simulation.now();
        node.close();
        return Duration.ofNanos(simulation.now() - start);
    }

    @Test
    void slowStateMachinesEndAtTheSameTime() throws IOException {
        List<Replica> replicas = start(false, () -> {});
        // Each group is in the middle of a command when the one before it ends.
        hooks.apply = _ -> process.takes(SECOND);
        for (int i = 0; i < 10; i++) {
            for (int group = GROUPS - 1; group >= 0; group--) {
                propose(List.of(replicas.get(group)));
                simulation.run(Duration.ofMillis(10));
            }
        }
        assertThat(close()).isLessThan(SECOND);
    }

    @Test
    void aCallbackMayWaitForACheckpointOfAGroupThatClosesLater() throws IOException {
        List<Replica> replicas = start(false, () -> {});
        process.run(() -> {
            var _ = replicas.get(0).propose(Bytes.EMPTY).thenRun(() -> {
                process.takes(SECOND.multipliedBy(2));
                process.host()
                        .await(replicas.get(1).checkpoint(), Duration.ofHours(1).toNanos());
            });
        });
        simulation.run(SECOND);
        assertThat(close()).isLessThan(SECOND.multipliedBy(2));
    }

    @Test
    void aCallbackMayWaitForACheckpointOfAGroupWhoseLastSnapshotIsAbandoned() throws IOException {
        List<Replica> replicas = start(true, () -> {});
        hooks.writing = () -> process.takes(SECOND.multipliedBy(3));
        process.run(() -> {
            var _ = replicas.get(1).propose(Bytes.EMPTY).thenRun(() -> {
                process.takes(SECOND.multipliedBy(2));
                process.host()
                        .await(replicas.get(0).checkpoint(), Duration.ofHours(1).toNanos());
            });
        });
        simulation.run(SECOND);
        assertThat(close()).isLessThan(SECOND.multipliedBy(4));
    }

    private void closeWhilePeriodicSnapshotsHang(boolean snapshotOnClose) throws IOException {
        hooks.writing = () -> process.takes(Duration.ofMinutes(5));
        var options = ReplicaOptions.builder().snapshotEvery(1_000, 1 << 20, SECOND);
        start(options.snapshotOnClose(snapshotOnClose), () -> {});
        assertThat(hooks.snapshots).isEqualTo(GROUPS);
        assertThat(close()).isLessThan(SECOND.multipliedBy(8));
        // The storage stays open for the snapshots that still write.
        assertThat(node.groups()).hasSize(GROUPS);
        simulation.run(Duration.ofMinutes(6));
        assertThat(heard).isEqualTo(GROUPS);
    }

    @Test
    void periodicSnapshotsAreGivenUp() throws IOException {
        closeWhilePeriodicSnapshotsHang(true);
    }

    @Test
    void periodicSnapshotsAreGivenUpWithoutASnapshotOnClose() throws IOException {
        closeWhilePeriodicSnapshotsHang(false);
    }

    @Test
    void aCheckpointThatHasBegunIsFinished() throws IOException {
        Replica replica = start(false, () -> {}).getFirst();
        hooks.writing = () -> process.takes(Duration.ofMinutes(1));
        var checkpoint = replica.checkpoint();
        simulation.run(SECOND);
        close();
        assertThat(checkpoint).isCompleted();
    }

    @Test
    void slowListenersAllEndBeforeCloseReturns() throws IOException {
        start(false, () -> process.takes(SECOND.multipliedBy(3)));
        assertThat(close()).isLessThan(SECOND.multipliedBy(4));
        assertThat(heard).isEqualTo(GROUPS);
    }

    @Test
    void aSnapshotThatHangsAndSlowListenersShareOneLimit() throws IOException {
        start(true, () -> process.takes(SECOND.multipliedBy(3)));
        hooks.writing = () -> process.takes(Duration.ofMinutes(1));
        assertThat(close()).isLessThan(SECOND.multipliedBy(8));
        assertThat(node.groups()).containsOnlyKeys("g0");
        assertThat(heard).isEqualTo(GROUPS - 1);
    }
}

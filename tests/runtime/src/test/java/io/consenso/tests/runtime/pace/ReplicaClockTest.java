// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.pace;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Transport;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests in which order a replica takes its inputs and reads its clock. Leases depend on it. */
class ReplicaClockTest extends EngineTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedNode process = simulation.node(PeerId.of("alone"));

    /** The time of the last tick before each kind of input. */
    private final Map<String, Long> ticks = new TreeMap<>();

    private @Nullable Replica replica;
    private Transport.@Nullable Receiver receiver;
    private boolean isPauseDue;
    private long pausedNanos;
    private long resumedAt;

    /**
     * The process is paused just after the replica has read its clock. Then a query and a message arrive. Source:
     * YugabyteDB issue 16; etcd issue 20418.
     */
    @Test
    void s46_anInputThatArrivesDuringAPauseIsNotProcessedWithTheTimeBeforeThePause() throws IOException {
        Node node = Node.start(new Receiving(process.transport()), _ -> process.storage(), new PausingHost());
        process.run(() -> replica = start(node));
        simulation.run(SECOND.multipliedBy(5));
        ticks.clear();
        isPauseDue = true;
        process.run(() -> propose("a"));
        simulation.run(SECOND);
        assertThat(isPauseDue).isFalse();
        assertThat(ticks)
                .containsOnlyKeys("read", "disconnected")
                .allSatisfy((_, tick) -> assertThat(tick).isGreaterThanOrEqualTo(resumedAt));
        simulation.close();
    }

    private void propose(String command) {
        assertThat(replica).isNotNull();
        var _ = replica.propose(Bytes.ofUtf8(command));
    }

    private void pause() {
        isPauseDue = false;
        pausedNanos += SECOND.toNanos();
        resumedAt = process.host().nanoTime() + pausedNanos;
        assertThat(replica).isNotNull();
        assertThat(receiver).isNotNull();
        var _ = replica.query(Bytes.EMPTY);
        receiver.onDisconnect(PeerId.of("other"));
    }

    private Replica start(Node node) {
        try {
            return node.replica("a")
                    .engine(watched(engine()))
                    .stateMachine(new HookedMachine(new HookedMachine.Hooks()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private <M> EngineFactory<M> watched(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (_, engine) -> new Watched<>(engine));
    }

    private final class Watched<M> extends ForwardingEngine<M> {
        private long tick;

        Watched(Engine<M> engine) {
            super(engine);
        }

        @Override
        public void tick(long nowNanos) {
            tick = nowNanos;
            super.tick(nowNanos);
        }

        @Override
        public void read(long readId) {
            ticks.put("read", tick);
            super.read(readId);
        }

        @Override
        public void disconnected(PeerId peer) {
            ticks.put("disconnected", tick);
            super.disconnected(peer);
        }
    }

    /** A host on which the process is paused when a run of the loop has read the clock. */
    private final class PausingHost extends ForwardingHost {
        private boolean isRunStart;

        PausingHost() {
            super(process.host());
        }

        @Override
        public long nanoTime() {
            long now = super.nanoTime() + pausedNanos;
            if (isRunStart && isPauseDue) {
                pause();
            }
            return now;
        }

        @Override
        public Lane lightLane(String name) {
            Lane lane = super.lightLane(name);
            return !name.endsWith("-loop")
                    ? lane
                    : new Lane() {
                        @Override
                        public void execute(Runnable task) {
                            lane.execute(() -> {
                                isRunStart = true;
                                task.run();
                                isRunStart = false;
                            });
                        }

                        @Override
                        public void after(long delayNanos, Runnable task) {
                            lane.after(delayNanos, task);
                        }

                        @Override
                        public void close() {
                            lane.close();
                        }
                    };
        }
    }

    /** Remembers the receiver, so that the test can deliver a message. */
    private final class Receiving extends ForwardingTransport {
        Receiving(Transport transport) {
            super(transport);
        }

        @Override
        public void subscribe(String group, Receiver subscribed) {
            receiver = subscribed;
            super.subscribe(group, subscribed);
        }
    }
}

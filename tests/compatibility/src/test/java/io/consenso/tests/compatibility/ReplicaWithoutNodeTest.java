// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Frame;
import io.consenso.spi.Host;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.ForwardingStorage;
import io.consenso.testkit.simulation.ForwardingTransport;
import io.consenso.testkit.simulation.SimulatedGroup;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code Replica.builder()}, with a transport that has only the methods of 0.1. */
@SuppressWarnings("deprecation")
class ReplicaWithoutNodeTest {
    private static final PeerId SELF = PeerId.of("a");

    private final AtomicInteger closed = new AtomicInteger();
    private final AtomicInteger logLanes = new AtomicInteger();
    private final Set<String> subscribed = ConcurrentHashMap.newKeySet();

    private final Transport transport = new Transport() {
        @Override
        public void subscribe(String group, Receiver receiver) {
            subscribed.add(group);
        }

        @Override
        public void unsubscribe(String group) {
            subscribed.remove(group);
        }

        @Override
        public void send(String group, PeerId to, Frame frame) {}

        @Override
        public void close() {
            closed.incrementAndGet();
        }
    };

    /** Counts the open lanes that write to a storage. */
    private final Host host = new ForwardingHost(Host.system()) {
        @Override
        public Lane lane(String name) {
            return name.equals("consenso-log") ? new CountedLane(super.lane(name)) : super.lane(name);
        }
    };

    private Storage storage;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        storage = new ForwardingStorage(RocksStorage.open(directory, SELF)) {
            @Override
            public void close() throws IOException {
                closed.incrementAndGet();
                super.close();
            }
        };
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    @Test
    void leavesTransportAndStorageOpenForTheNextReplica() throws Exception {
        try (Replica replica = builder().start()) {
            propose(replica);
            assertThat(subscribed).containsExactlyInAnyOrder("default", "reply/reply/default");
        }
        assertThat(closed).hasValue(0);
        assertThat(subscribed).isEmpty();
        assertThat(logLanes).hasValue(0);

        JournalMachine machine = new JournalMachine();
        try (Replica replica = builder().stateMachine(machine).start()) {
            propose(replica);
        }
        assertThat(machine.size()).isEqualTo(2);
    }

    @Test
    void replicasOfOneStorageWriteOnOneLane() throws Exception {
        try (Replica staying = builder().group("staying").start()) {
            try (Replica leaving = builder().group("leaving").start()) {
                propose(leaving);
                assertThat(logLanes).hasValue(1);
            }
            propose(staying);
        }
        assertThat(logLanes).hasValue(0);
    }

    @Test
    void refusesASecondReplicaOfAGroup() throws Exception {
        try (Replica first = builder().start()) {
            assertThatThrownBy(builder()::start).hasMessage("the replica of group 'default' is not closed");
            assertThatThrownBy(builder()::start).hasMessage("the replica of group 'default' is not closed");
            propose(first);
        }
    }

    @Test
    void aFailedStartKeepsNothing() throws Exception {
        assertThatThrownBy(Replica.builder().self(SELF).transport(transport)::start)
                .hasMessage("a replica needs .storage(...)");
        assertThatThrownBy(builder().voters(List.of(PeerId.of("b")))::start)
                .hasMessageContaining("is not among the voters");
        assertThat(logLanes).hasValue(0);
        assertThat(closed).hasValue(0);

        try (Replica replica = builder().start()) {
            propose(replica);
        }
    }

    @Test
    void aNodeNeedsATransportThatKnowsItsId() {
        assertThatThrownBy(() -> Node.start(transport, self -> storage))
                .hasMessageEndingWith("does not implement Transport.self");
    }

    @Test
    void theBuilderOfANodeRefusesOtherParts() throws IOException {
        Transport named = new ForwardingTransport(transport) {
            @Override
            public PeerId self() {
                return SELF;
            }

            @Override
            public Set<PeerId> peers() {
                return Set.of(SELF);
            }
        };
        try (Node node = Node.start(named, self -> storage)) {
            assertThatThrownBy(() -> node.replica("g").storage(storage))
                    .hasMessageContaining("only for Replica.builder()");
        }
        assertThat(closed).hasValue(2);
    }

    @Test
    void aSimulatedGroupContinuesAfterEveryCrash() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedGroup<Replica> group = SimulatedGroup.of(simulation, 3, (node, peers) -> {
                        try {
                            return builder()
                                    .self(node.peer())
                                    .voters(peers)
                                    .transport(node.transport())
                                    .storage(node.storage())
                                    .host(node.host())
                                    .start();
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    })
                    .start();
            for (PeerId peer : group.peers()) {
                group.await(group.call(peer, replica -> replica.propose(Bytes.ofLong(1))), Duration.ofSeconds(20));
                long applied = group.process(peer).orElseThrow().status().appliedIndex();
                group.crash(peer);
                group.restart(peer);
                simulation.run(Duration.ofSeconds(5));
                assertThat(group.process(peer).orElseThrow().status().appliedIndex())
                        .isGreaterThanOrEqualTo(applied);
            }
        }
    }

    private Replica.Builder builder() {
        return Replica.builder()
                .self(SELF)
                .voters(List.of(SELF))
                .engine(Raft.engine())
                .transport(transport)
                .storage(storage)
                .host(host)
                .stateMachine(new JournalMachine());
    }

    private static void propose(Replica replica) throws Exception {
        replica.propose(Bytes.ofLong(1)).get(1, TimeUnit.MINUTES);
    }

    private final class CountedLane implements Host.Lane {
        private final Host.Lane lane;
        private final AtomicBoolean isOpen = new AtomicBoolean(true);

        CountedLane(Host.Lane lane) {
            this.lane = lane;
            logLanes.incrementAndGet();
        }

        @Override
        public void execute(Runnable task) {
            lane.execute(task);
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            lane.after(delayNanos, task);
        }

        @Override
        public void close() {
            if (isOpen.getAndSet(false)) {
                logLanes.decrementAndGet();
            }
            lane.close();
        }
    }
}

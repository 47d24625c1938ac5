// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.client.StateDigest;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.MapChange;
import io.consenso.coordination.service.MapWatcher;
import io.consenso.examples.Protocol;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how a process that is not a member follows the state of the coordination service. */
class RemoteFeedTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final Simulation simulation = new Simulation(1);
    private final List<String> written = new ArrayList<>();
    private SimulatedCluster<Embedding> cluster;
    private boolean forwardsEffects = true;
    private int queries;
    private int events;

    /** An application with events of its own. */
    private final class Embedding implements StateMachine, EffectSource {
        private final CoordinationMachine machine = new CoordinationMachine();
        private Effects effects;

        @Override
        public <T> Optional<T> feature(Class<T> type) {
            return forwardsEffects ? StateMachine.super.feature(type) : Optional.empty();
        }

        @Override
        public void attach(Effects attached) {
            effects = attached;
            machine.attach(new Effects() {
                @Override
                public void emit(Bytes event) {
                    events++;
                    attached.emit(event);
                }

                @Override
                public void schedule(String name, long atMillis, Bytes command) {
                    attached.schedule(name, atMillis, command);
                }

                @Override
                public boolean cancel(String name) {
                    return attached.cancel(name);
                }

                @Override
                public void digest(Bytes change) {
                    attached.digest(change);
                }
            });
        }

        @Override
        public Bytes apply(Command command) {
            if (effects != null) {
                effects.emit(Bytes.ofLong(command.index()).slice(command.ordinal() % 9));
            }
            return machine.apply(command);
        }

        @Override
        public Bytes query(Bytes query) {
            queries++;
            return machine.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return machine.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            machine.restore(in);
        }
    }

    private final class Remote implements MapWatcher {
        private final List<String> seen = new ArrayList<>();
        private final SimulatedNode process;
        private final Client client;
        private final Coordination coordination;

        Remote(String name) {
            process = cluster.node(PeerId.of(name));
            process.start();
            simulation.run(Duration.ofMillis(1));
            client = await(process.call(() -> CompletableFuture.completedFuture(
                    Client.open(process.transport(), "default", ClientOptions.defaults(), process.host()))));
            coordination = await(process.call(() -> CompletableFuture.completedFuture(
                    Coordination.on(client, CoordinationOptions.of(process.peer()), process.host()))));
            simulation.run(Duration.ofSeconds(1));
            process.run(() -> coordination.map("map").watch("key", this));
        }

        <T> CompletableFuture<T> call(Function<Coordination, CompletableFuture<T>> call) {
            return process.call(() -> call.apply(coordination));
        }

        CompletableFuture<Long> put() {
            String value = "value " + written.size();
            written.add(value);
            return call(open -> open.map("map").put("key", Bytes.ofUtf8(value)));
        }

        /** Writes several entries with several commands each. */
        void write() {
            for (int entry = 0; entry < 5; entry++) {
                IntStream.range(0, 4).mapToObj(i -> put()).toList().forEach(RemoteFeedTest.this::await);
            }
            simulation.run(Duration.ofSeconds(1));
        }

        @Override
        public void onChange(MapChange change) {
            seen.add(change.value().orElseThrow().toUtf8());
        }

        @Override
        public void onMissedChanges() {
            seen.add("missed");
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private void start(Protocol protocol, UnaryOperator<ReplicaOptions.Builder> options) {
        cluster = SimulatedCluster.of(simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), 3, Embedding::new)
                .options(options.apply(ReplicaOptions.builder().servesClients(true))
                        .build())
                .start();
        cluster.awaitLeader(LIMIT);
    }

    private <T> T await(CompletableFuture<T> future) {
        return cluster.await(future, LIMIT);
    }

    @ParameterizedTest
    @EnumSource
    void aWatcherSeesEachChangeWithoutAQueryAlsoAfterAFailOver(Protocol protocol) {
        start(protocol, options -> options);
        Remote watcher = new Remote("watcher");
        Remote writer = new Remote("writer");
        int before = queries;

        writer.write();
        assertThat(queries).isEqualTo(before);
        cluster.crash(cluster.awaitLeader(LIMIT));
        writer.write();
        simulation.run(Duration.ofSeconds(5));

        assertThat(watcher.seen).isEqualTo(written);
        assertThat(writer.seen).isEqualTo(written);
    }

    @Test
    void aCommandCompletesAtOnceAndAfterItsChangeHasArrived() {
        start(Protocol.RAFT, options -> options);
        Remote remote = new Remote("remote");
        for (int i = 0; i < 5; i++) {
            cluster.await(remote.put(), Duration.ofMillis(200));
            // The watcher runs on another lane, so it may be a moment late. It must not need the network.
            simulation.network().isolate(remote.process.peer());
            simulation.run(Duration.ofMillis(20));
            assertThat(remote.seen).isEqualTo(written);
            simulation.network().heal();
            simulation.run(Duration.ofSeconds(2));
        }
    }

    @Test
    void aGroupWithoutRemoteClientsKeepsNoEvents() {
        start(Protocol.RAFT, options -> options);
        PeerId member = cluster.peer(1);
        await(cluster.call(
                member,
                replica -> Coordination.on(
                                replica,
                                cluster.machine(member).machine,
                                CoordinationOptions.of(member),
                                cluster.node(member).host())
                        .counter("counter")
                        .add(1)));

        assertThat(events).isZero();
    }

    @Test
    void aWrapperThatForwardsNoEffectsIsAskedForEachEntry() {
        forwardsEffects = false;
        start(Protocol.RAFT, options -> options);
        Remote remote = new Remote("remote");
        remote.write();

        assertThat(remote.seen).isEqualTo(written);
    }

    @Test
    void theFeedStartsOnlyWhenNoMemberCanHaveAnOlderBuild() {
        start(Protocol.RAFT, options -> options.libraryVersion(2));
        Remote remote = new Remote("remote");
        remote.write();
        assertThat(events).isZero();

        cluster.options(ReplicaOptions.builder().servesClients(true).build());
        for (PeerId peer : cluster.peers()) {
            cluster.crash(peer);
            cluster.restart(peer);
            remote.write();
        }
        simulation.run(Duration.ofSeconds(5));
        remote.write();
        int before = queries;
        remote.write();

        assertThat(queries).isEqualTo(before);
        assertThat(remote.seen).isEqualTo(written);
    }

    @Test
    void aQueryClosesTheGapIfTheEventsAreNotKept() {
        start(Protocol.RAFT, options -> options.feedBytesMax(200));
        Remote remote = new Remote("remote");
        remote.write();
        remote.write();

        assertThat(remote.seen).isEqualTo(written);
    }

    @Test
    void aCommandThatIsTooLargeForAnEventIsRefusedAsAlways() {
        start(Protocol.RAFT, options -> options);
        Remote remote = new Remote("remote");
        Bytes large = Bytes.wrap(new byte[Effects.BYTES_MAX]);

        assertThatThrownBy(() -> await(remote.call(open -> open.map("map").put("key", large))))
                .hasMessageContaining("the maximum is 65536");
        remote.write();

        assertThat(remote.seen).startsWith("missed").endsWith(written.toArray(String[]::new));
    }

    @Test
    void aReplicaThatHasInstalledASnapshotHasTheSameRepliesEventsAndState() {
        start(Protocol.RAFT, options -> options.trailingEntries(0));
        PeerId leader = cluster.awaitLeader(LIMIT);
        PeerId late = cluster.peers().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst()
                .orElseThrow();
        cluster.crash(late);
        Remote remote = new Remote("remote");
        await(remote.call(open -> open.lock("lock").acquire(LIMIT)));
        remote.write();
        await(cluster.checkpoint(leader));
        cluster.restart(late);
        cluster.awaitConverged(LIMIT);
        remote.write();

        long index = await(remote.process.call(() -> remote.client.admin().check()));
        simulation.run(Duration.ofSeconds(3));
        List<StateDigest> digests = cluster.peers().stream()
                .map(peer ->
                        await(remote.process.call(() -> remote.client.admin().checked(peer, index))))
                .distinct()
                .toList();
        assertThat(digests)
                .singleElement()
                .satisfies(digest -> assertThat(digest.value()).isPresent());
        assertThat(cluster.peers())
                .allSatisfy(
                        peer -> assertThat(cluster.replica(peer).orElseThrow().divergences())
                                .isEmpty());
    }
}

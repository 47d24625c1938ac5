// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.StoredGroup;
import io.consenso.spi.Entry;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A simulated group with locks and a remote client. It has run once, and provides valid samples of what it has written. */
public final class RecordedGroup implements AutoCloseable {
    public static final String NAME = "default";

    static final Duration SOON = Duration.ofSeconds(60);
    static final PeerId REMOTE = PeerId.of("remote");

    final Simulation simulation = new Simulation(1);
    final SimulatedCluster<CoordinationMachine> cluster;

    private final SimulatedNode remote;
    private final List<Client> clients = new ArrayList<>();

    /** One frame of each length by group, so that frequent kinds do not hide the others. */
    private final Map<String, Map<Integer, byte[]>> frames = new HashMap<>();

    private final Map<Bytes, PeerId> senders = new HashMap<>();
    private final List<StoredGroup.Content> log = new ArrayList<>();
    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

    public RecordedGroup(Protocol protocol) throws IOException {
        cluster = SimulatedCluster.of(
                        simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), 3, CoordinationMachine::new)
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .compressSnapshots(true)
                        .trailingEntries(0)
                        .build());
        simulation.network().filter((from, _, group, frame) -> {
            frames.computeIfAbsent(group, _ -> new LinkedHashMap<>()).putIfAbsent(frame.length(), frame.toArray());
            senders.putIfAbsent(frame, from);
            return Verdict.DELIVER;
        });
        cluster.start();
        remote = simulation.node(REMOTE);
        remote.start();
        PeerId leader = cluster.awaitLeader(SOON);
        List<PeerId> others =
                cluster.peers().stream().filter(peer -> !peer.equals(leader)).toList();
        simulation.run(Duration.ofSeconds(1));
        cluster.crash(others.get(0));
        useLocks(others.get(1));
        await(cluster.changeMembership(leader, now -> now.withVoter(leader, leader.value())));
        new StoredGroup(cluster.node(leader).storage(), NAME).forEach(0, log::add);
        administer(leader, others.get(1));
        cluster.node(others.get(0)).restart();
        cluster.awaitConverged(SOON);
        simulation.network().unfilter();
    }

    private void useLocks(PeerId follower) {
        Coordination locks = await(remotely(() -> CompletableFuture.completedFuture(
                Coordination.on(openClient(), CoordinationOptions.of(REMOTE), remote.host()))));
        await(remotely(() -> locks.lock("lock").acquire(SOON).thenCompose(grant -> grant.release())));
        await(remotely(() -> locks.semaphore("semaphore", 3).acquire(2, SOON)));
        await(remotely(() -> locks.counter("counter").add(5)));
        await(remotely(() -> locks.map("map").put("key", Bytes.ofUtf8("value"))));
        await(remotely(() -> locks.map("map").get("key")));
        // The state machine rejects both, but their frames are valid.
        await(cluster.propose(follower, Bytes.EMPTY).handle((_, _) -> 0));
        await(cluster.query(follower, Bytes.EMPTY, ReadMode.LINEARIZABLE).handle((_, _) -> 0));
    }

    private void administer(PeerId leader, PeerId follower) {
        Client client = clients.getFirst();
        await(remotely(() -> client.admin().status()));
        await(remotely(() -> client.admin().members().thenCompose(client.admin()::changeMembership)));
        await(remotely(() -> client.admin().backup(backup)));
        await(remotely(() -> client.admin().checkpoint(follower)));
        await(cluster.checkpoint(leader));
        await(remotely(() -> client.admin().transferLeadership(follower)));
    }

    /** Opens a client in place of the last one. Call it {@link #remotely}. */
    Client openClient() {
        clients.forEach(Client::close);
        clients.clear();
        clients.add(Client.open(remote.transport(), NAME, ClientOptions.defaults(), remote.host()));
        return clients.getFirst();
    }

    <T> CompletableFuture<T> remotely(Supplier<CompletableFuture<T>> call) {
        return remote.call(call);
    }

    <T> T await(CompletableFuture<T> future) {
        return cluster.await(future, SOON);
    }

    /** Returns frames of this group of the transport. */
    public List<byte[]> frames(String group) {
        assertThat(frames).containsKey(group);
        return List.copyOf(frames.getOrDefault(group, Map.of()).values());
    }

    PeerId senderOf(Bytes frame) {
        return Objects.requireNonNull(senders.get(frame));
    }

    /** Returns the payloads of the log entries of this kind. */
    public List<byte[]> entries(Entry.Kind kind) {
        return log.stream()
                .map(StoredGroup.Content::entry)
                .filter(entry -> entry.kind() == kind)
                .map(entry -> entry.payload().toArray())
                .toList();
    }

    /** Returns the commands of the coordination service. */
    List<byte[]> commands() {
        return log.stream()
                .filter(content -> content.entry().kind() == Entry.Kind.COMMANDS)
                .flatMap(content -> content.values().stream())
                .filter(command -> !command.isEmpty())
                .map(Bytes::toArray)
                .toList();
    }

    public byte[] backup() {
        return backup.toByteArray();
    }

    @Override
    public void close() {
        simulation.close();
    }
}

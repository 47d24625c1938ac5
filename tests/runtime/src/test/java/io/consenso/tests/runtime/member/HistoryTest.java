// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The common part of the tests that restore or recover a group under remote clients. */
abstract class HistoryTest extends ReplicaTest {
    static final PeerId N1 = PeerId.of("n1");
    static final PeerId N2 = PeerId.of("n2");
    static final PeerId N3 = PeerId.of("n3");
    static final PeerId OLD = PeerId.of("old-client");
    static final PeerId NEW = PeerId.of("new-client");

    final Map<PeerId, Client> clients = new HashMap<>();
    final ByteArrayOutputStream backup = new ByteArrayOutputStream();
    final Set<PeerId> alone = new HashSet<>();
    private final Set<PeerId> restoring = new HashSet<>();

    HistoryTest() {
        options.servesClients(true);
    }

    /** Forms a group of three with one command, and takes a backup. */
    PeerId form() {
        prepare(3, 1);
        cluster.voters(peer -> alone.contains(peer) ? List.of(peer) : cluster.peers())
                .storage((node, storage) -> restoring.remove(node.peer()) ? withBackup(storage, node.peer()) : storage)
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        run(1_000);
        cluster.await(submit(OLD, "in the backup"), SOON);
        cluster.await(remotely(OLD, client -> client.admin().backup(backup)), SOON);
        return leader;
    }

    private Storage withBackup(Storage storage, PeerId self) {
        try {
            Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, self);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void restoreOn(PeerId peer) {
        alone.add(peer);
        restoring.add(peer);
        cluster.loseDisk(peer);
        run(1);
    }

    void recover(PeerId peer) {
        SimulatedNode node = node(peer);
        node.program(_ -> {});
        node.restart();
        cluster.await(
                node.call(() -> {
                    try (Node opened = Node.start(node.transport(), _ -> node.storage(), node.host())) {
                        return CompletableFuture.completedFuture(
                                new SurvivingReplica(opened, GROUP, engine()).continueAlone("alice"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                SOON);
        node.crash();
        cluster.programReplica(peer);
        restart(peer);
    }

    <T> CompletableFuture<T> remotely(PeerId name, Function<Client, CompletableFuture<T>> call) {
        SimulatedNode process = node(name);
        if (!clients.containsKey(name)) {
            process.start();
            run(1);
            process.run(() -> clients.put(
                    name, Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host())));
        }
        return process.call(() -> call.apply(clients.get(name)));
    }

    CompletableFuture<Bytes> submit(PeerId client, String command) {
        return remotely(client, open -> open.propose(Bytes.ofUtf8(command)));
    }

    GroupIdentity identity(PeerId peer) {
        return replica(peer).identity().orElseThrow();
    }
}

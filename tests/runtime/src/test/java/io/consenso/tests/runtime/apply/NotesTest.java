// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.TypedGroup;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The common part of the tests whose state machine is {@link Notes}. */
abstract class NotesTest extends ClusterTest<Notes> {
    static final PeerId REMOTE = PeerId.of("remote");

    ClientOptions clientOptions = ClientOptions.defaults();
    private Client client;

    NotesTest() {
        options.servesClients(true);
    }

    @Override
    public Notes machine(PeerId peer) {
        return new Notes();
    }

    @Override
    public void forget() {
        client = null;
    }

    Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    Client client() {
        if (client == null) {
            SimulatedNode process = node(REMOTE);
            process.start();
            run(1);
            process.run(() -> client = Client.open(process.transport(), GROUP, clientOptions, process.host()));
            run(1);
        }
        return client;
    }

    /** Calls a member, or the remote client, in its process. */
    <T> CompletableFuture<T> typed(
            PeerId peer, Function<TypedGroup<String, String, String, String>, CompletableFuture<T>> call) {
        GroupCalls group = peer.equals(REMOTE) ? client() : replica(peer);
        return node(peer).call(() -> call.apply(group.typed(Notes.SCHEMA)));
    }

    String execute(PeerId peer, String command) {
        return cluster.await(typed(peer, group -> group.propose(command)), SOON);
    }

    String size(PeerId peer, ReadMode mode) {
        return cluster.await(typed(peer, group -> group.query("size", mode)), SOON);
    }

    void note(PeerId peer, int from, int to) {
        IntStream.range(from, to).forEach(i -> execute(peer, "note " + i));
    }

    /** Checks that all members that are up have these notes, from the same entries. */
    void assertNotes(String... texts) {
        cluster.awaitConverged(SOON);
        assertThat(cluster.halted()).isEmpty();
        List<Notes> machines = cluster.peers().stream()
                .filter(peer -> node(peer).isUp())
                .map(cluster::machine)
                .toList();
        assertThat(machines.getFirst().texts()).containsExactly(texts);
        assertThat(machines).allSatisfy(machine -> assertThat(machine.notes).isEqualTo(machines.getFirst().notes));
    }
}

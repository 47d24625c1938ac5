// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests that are sent before a new group is ready. */
class EarlyRequestsTest extends ReplicaTest {
    private void found(int versionOfLast) {
        prepare(3, 1);
        delayMessages(20, 20);
        PeerId last = cluster.peers().get(2);
        cluster.options(peer ->
                        options.version(peer.equals(last) ? versionOfLast : 2).build())
                .start();
        run(1);
    }

    private List<CompletableFuture<Bytes>> sendVersionedThenPlain(PeerId peer) {
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        node(peer).run(() -> {
            replies.add(replica(peer).propose(Bytes.ofUtf8("new " + peer), 2));
            replies.add(replica(peer).propose(Bytes.ofUtf8("plain " + peer)));
        });
        run(1);
        return replies;
    }

    @Test
    void queriesSeeTheVersion() {
        found(2);
        for (PeerId peer : cluster.peers()) {
            hooks(peer).version = version -> hooks(peer).answer = _ -> Bytes.ofLong(version);
        }
        cluster.peers().stream()
                .map(this::ask)
                .toList()
                .forEach(answer -> assertThat(cluster.await(answer, SOON)).isEqualTo(Bytes.ofLong(2)));
    }

    @Test
    void theRequestsOfARemoteClientWait() {
        options.servesClients(true);
        found(2);
        cluster.peers()
                .forEach(peer -> hooks(peer).version = version -> hooks(peer).answer = _ -> Bytes.ofLong(version));
        SimulatedNode process = node(PeerId.of("client"));
        process.start();
        run(1);
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        process.run(() -> {
            Client client = Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host());
            replies.add(client.query(Bytes.EMPTY, ReadMode.LINEARIZABLE));
            replies.add(client.propose(Bytes.ofUtf8("remote"), 2));
        });
        run(1);
        assertThat(replies).map(reply -> cluster.await(reply, SOON)).containsExactly(Bytes.ofLong(2), Bytes.ofLong(1));
    }

    @Test
    void aVersionedCommandWaitsAndKeepsItsPlace() {
        found(2);
        for (var replies :
                cluster.peers().stream().map(this::sendVersionedThenPlain).toList()) {
            assertThat(cluster.await(replies.get(0), SOON).toLong())
                    .isLessThan(cluster.await(replies.get(1), SOON).toLong());
        }
    }

    @Test
    void aVersionedCommandIsNeverAppliedIfAFounderIsOlder() {
        found(1);
        for (var replies :
                cluster.peers().stream().map(this::sendVersionedThenPlain).toList()) {
            assertThat(failureOf(replies.get(0))).isInstanceOf(ConsensusException.NotSupported.class);
            cluster.await(replies.get(1), SOON);
        }
        assertAllAgree();
        assertThat(texts(cluster.peers().getFirst())).hasSize(3).allMatch(text -> text.startsWith("plain"));
    }
}

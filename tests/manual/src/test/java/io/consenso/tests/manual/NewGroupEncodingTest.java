// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static io.consenso.tests.manual.Payments.FREE;
import static io.consenso.tests.manual.Payments.PAY;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that no command of a new group gets the legacy encoding of JSON, although each log begins at version 1. */
class NewGroupEncodingTest extends ClusterTest<Payments> {
    private static final PeerId FIRST = PeerId.of("n1");
    private static final PeerId REMOTE = PeerId.of("remote");

    @Override
    public Payments machine(PeerId peer) {
        return new Payments();
    }

    @Override
    public void forget() {}

    @Test
    @Tag("slow")
    void theFirstCommandsOfANewGroupLoseNothing() {
        options.servesClients(true);
        for (int seed = 0; seed < 12; seed++) {
            prepare(seed == 0 ? 1 : 3, seed);
            delayMessages(1, 10L * seed);
            cluster.start();
            runUntil(() -> cluster.replica(FIRST).isPresent());
            Client client = openClient();

            cluster.await(
                    CompletableFuture.allOf(
                            cluster.propose(FIRST, PAY.encode(FREE)),
                            send(FIRST, "encode"),
                            node(REMOTE).call(() -> client.propose(PAY.encode(FREE)))),
                    SOON);
            cluster.awaitConverged(SOON);

            for (PeerId peer : cluster.peers()) {
                assertThat(cluster.machine(peer).query(Bytes.EMPTY).toUtf8()).isEqualTo("[0, 0, 0]");
            }
        }
    }

    private Client openClient() {
        SimulatedNode process = node(REMOTE);
        process.start();
        run(1);
        return cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()))),
                SOON);
    }
}

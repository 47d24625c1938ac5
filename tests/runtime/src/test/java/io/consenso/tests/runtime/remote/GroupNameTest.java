// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.client.Client;
import io.consenso.testkit.simulation.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the names of groups in the simulator, whose storage takes names of any length. */
class GroupNameTest extends RemoteTest {
    private Client open(String name) {
        SimulatedNode process = node(REMOTE);
        process.start();
        run(1);
        Client[] opened = new Client[1];
        process.run(() -> opened[0] = Client.open(process.transport(), name, limits, process.host()));
        return opened[0];
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    void aClientReachesAGroupWhoseNameRocksStorageWouldRefuse(int length) {
        String name = "x".repeat(length);
        prepare(1, 1);
        var further = cluster.furtherGroup(name, engine(), this::machine).options(options.build());
        cluster.start();
        further.awaitLeader(SOON);
        Client client = open(name);

        Bytes reply = cluster.await(node(REMOTE).call(() -> client.propose(Bytes.ofUtf8("a"))), SOON);

        assertThat(reply.toLong()).isEqualTo(1);
    }

    @Test
    void aReservedNameFailsAtOnce() {
        start(1);
        Client client = open("reply/a");

        var call = node(REMOTE).call(() -> client.propose(Bytes.ofUtf8("a")));
        run(100);

        assertThat(call).isDone();
        assertThat(failureOf(call)).hasMessageContaining("reserved");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A process that is not a member and uses the remote client. No fault hits it. */
final class RemoteProcess {
    static final PeerId ID = PeerId.of("remote");

    private final SimulatedNode node;
    private @Nullable Client client;

    RemoteProcess(Simulation simulation) {
        node = simulation.node(ID);
    }

    <T> CompletableFuture<T> call(Function<Client, CompletableFuture<T>> request) {
        return node.call(() -> request.apply(client()));
    }

    private Client client() {
        if (client == null) {
            ClientOptions options = ClientOptions.defaults().withRequestTimeout(Group.REQUEST_TIMEOUT);
            client = Client.open(node.transport(), Group.NAME, options, node.host());
        }
        return client;
    }
}

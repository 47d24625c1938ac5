// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A process that is not a member and uses the remote client. It reaches both sides of a partition. */
final class RemoteClient {
    static final PeerId ID = PeerId.of("remote");

    private final SimulatedNode node;
    private final ClientOptions options;
    private @Nullable Client client;

    RemoteClient(Simulation simulation, ReplicaOptions ofReplicas) {
        node = simulation.node(ID);
        node.start();
        options = ClientOptions.defaults()
                .withRequestTimeout(ofReplicas.requestTimeout())
                .withSessionTtl(ofReplicas.sessionTtl());
    }

    CompletableFuture<Bytes> propose(Bytes command) {
        return node.call(() -> client().propose(command));
    }

    CompletableFuture<Bytes> query(Bytes query) {
        return node.call(() -> client().query(query));
    }

    private Client client() {
        if (client == null) {
            client = Client.open(node.transport(), Group.NAME, options, node.host());
        }
        return client;
    }
}

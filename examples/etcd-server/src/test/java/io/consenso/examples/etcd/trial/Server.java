// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import io.consenso.examples.etcd.server.Etcd;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.examples.etcd.watch.Watches;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What one simulated process runs beside its replica: the server without gRPC. */
final class Server {
    final Etcd etcd;
    final Watches watches;
    final List<Connection> connections = new ArrayList<>();

    /** The newest revision in an answer of this process. */
    long answered;

    private final SimulatedNode node;
    private final Replica replica;
    private final int incarnation;

    /** Call it in the process. */
    Server(SimulatedNode node, Replica replica, EtcdStore store) {
        this.node = node;
        this.replica = replica;
        incarnation = node.incarnations();
        node.onDeath(_ -> List.copyOf(connections).forEach(Connection::close));
        etcd = new Etcd(replica);
        watches = new Watches(replica, store);
    }

    boolean isAlive() {
        return node.isUp() && node.incarnations() == incarnation;
    }

    boolean hasLeader() {
        return replica.status().leader().isPresent();
    }

    /** Runs a task in the process, after its pause, unless it dies before. */
    void execute(Runnable task) {
        if (isAlive()) {
            CompletableFuture<Boolean> _ = node.call(() -> {
                task.run();
                return CompletableFuture.completedFuture(true);
            });
        }
    }
}

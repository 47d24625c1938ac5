// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static java.util.Objects.requireNonNull;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The common part of the tests with a client that is not a member. */
abstract class RemoteTest extends ReplicaTest {
    static final PeerId REMOTE = PeerId.of("remote");

    ClientOptions limits = ClientOptions.defaults();
    UnaryOperator<Transport> transport = UnaryOperator.identity();
    private @Nullable Client client;

    RemoteTest() {
        options.servesClients(true);
    }

    /** Calls the client in its process. Opens it first if there is none. */
    <T> CompletableFuture<T> remotely(Function<Client, CompletableFuture<T>> call) {
        SimulatedNode process = node(REMOTE);
        if (client == null) {
            if (process.incarnations() == 0) {
                process.start();
            }
            run(1);
            process.run(
                    () -> client = Client.open(transport.apply(process.transport()), GROUP, limits, process.host()));
        }
        return process.call(() -> call.apply(requireNonNull(client)));
    }

    /** Waits until the client has closed. The next call opens another one. */
    void closeClient() {
        cluster.await(
                remotely(open -> {
                    open.close();
                    return CompletableFuture.completedFuture(true);
                }),
                SOON);
        client = null;
    }

    CompletableFuture<Bytes> submit(String command) {
        return remotely(open -> open.propose(Bytes.ofUtf8(command)));
    }

    long execute(String command) {
        return cluster.await(submit(command), SOON).toLong();
    }

    <T> T administer(Function<Admin, CompletableFuture<T>> call) {
        return cluster.await(remotely(open -> call.apply(open.admin())), SOON);
    }
}

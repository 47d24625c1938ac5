// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.lock;

import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.FencedLock;
import io.consenso.coordination.service.Grant;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Node;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** A node of the lock service: a replica, and a worker that acquires the lock and writes to the file. */
final class LockNode {
    private static final String CLUSTER = "lock";

    private final Settings settings;
    private final GuardedFile file;

    /**
     * The settings of a node.
     *
     * @param network the id of the node, the addresses of all nodes, and their credential
     * @param data the directory of the node
     * @param file the guarded file, the same for all nodes
     * @param engine the consensus engine
     * @param lease the time after which the group releases the lock of a node that does not respond
     * @param turn how long the node keeps the lock each time
     */
    record Settings(
            NettyOptions network, Path data, Path file, EngineFactory<?> engine, Duration lease, Duration turn) {
        PeerId self() {
            return network.self();
        }
    }

    LockNode(Settings settings) {
        this.settings = settings;
        this.file = new GuardedFile(settings.file());
    }

    /** Runs the node until the thread is interrupted. */
    void run() throws IOException, InterruptedException {
        PeerId self = settings.self();
        NettyOptions network = settings.network().toBuilder().cluster(CLUSTER).build();
        Files.createDirectories(settings.data());
        if (isOfFirstRelease()) {
            continueFirstRelease(network);
            return;
        }
        CoordinationMachine machine = new CoordinationMachine();
        try (var node = Node.start(NettyTransport.bind(network), RocksStorage.at(settings.data()));
                var replica = node.replica("locks")
                        .engine(settings.engine())
                        .stateMachine(machine)
                        .start();
                var coordination = Coordination.on(
                        replica, machine, CoordinationOptions.of(self).withLease(settings.lease()))) {
            takeTurns(coordination.lock("file"));
        }
    }

    /** Release 0.1 gave its storage and its group the name of the cluster. */
    private boolean isOfFirstRelease() throws IOException {
        Path identity = settings.data().resolve("STORAGE");
        return Files.exists(identity)
                && Files.readAllLines(identity, StandardCharsets.ISO_8859_1).contains("cluster " + CLUSTER);
    }

    /** Keeps the stored names. A new group would begin with token 1, which the file refuses. */
    private void continueFirstRelease(NettyOptions network) throws IOException, InterruptedException {
        RocksOptions storage = RocksOptions.builder().cluster(CLUSTER).build();
        CoordinationOptions options = CoordinationOptions.of(settings.self()).withLease(settings.lease());
        CoordinationMachine machine = new CoordinationMachine();
        try (var node = Node.start(NettyTransport.bind(network), RocksStorage.at(settings.data(), storage));
                var replica = node.replica(CLUSTER)
                        .engine(settings.engine())
                        .stateMachine(machine)
                        .start();
                var coordination = Coordination.on(replica, machine, options)) {
            takeTurns(coordination.lock("file"));
        }
    }

    // tag::turns[]
    private void takeTurns(FencedLock lock) throws IOException, InterruptedException {
        while (!Thread.interrupted()) {
            try {
                Grant grant = lock.acquire(Duration.ofSeconds(30)).get();
                work(grant);
                grant.release().get();
            } catch (ExecutionException e) {
                print("did not get the lock: " + e.getCause());
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }
    // end::turns[]

    private void work(Grant grant) throws IOException, InterruptedException {
        print("holds the lock, token " + grant.token());
        long end = System.nanoTime() + settings.turn().toNanos();
        while (grant.isHeld() && System.nanoTime() < end) {
            // The process can lose the lock between the check and the write. The file refuses the write then.
            TimeUnit.MILLISECONDS.sleep(20);
            if (!file.append(grant.token(), settings.self().value())) {
                print("REFUSED token " + grant.token());
            }
        }
        print((grant.isHeld() ? "releases" : "has lost") + " the lock, token " + grant.token());
    }

    private void print(String what) {
        System.out.println(settings.self() + " " + what);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.GroupCalls;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Calls a group with a third of the smallest stack in use, and then overflows in a callback, in apply and on a virtual thread. */
final class SmallStacks implements StateMachine {
    private static volatile Runnable duringApply = () -> {};

    @Override
    public Bytes apply(Command command) {
        duringApply.run();
        return Bytes.EMPTY;
    }

    @Override
    public Bytes query(Bytes query) {
        return query;
    }

    @Override
    public Snapshot snapshot() {
        return _ -> {};
    }

    @Override
    public void restore(InputStream in) {}

    public static void main(String[] args) throws Exception {
        overflowInFirstCalls();
        Path directory = Path.of(args[0]);
        try (RealGroup<SmallStacks> group =
                new RealGroup<>(
                        "journal",
                        Raft.engine(),
                        SmallStacks::new,
                        NettyTransport::bind,
                        id -> RocksStorage.at(directory.resolve(id.value()))) {
                    @Override
                    protected Transport connect(String address) throws IOException {
                        return NettyTransport.client(address);
                    }
                }) {
            List<GroupCalls> all = List.of(group.replicas().get(group.leader()), group.client());
            for (GroupCalls calls : all) {
                FutureTask<Integer> task = new FutureTask<>(() -> partway(0, () -> use(calls)));
                // The JVM raises the size to its minimum.
                new Thread(null, task, "smallest", 1).start();
                task.get(60, SECONDS);
            }
            for (GroupCalls calls : all) {
                overflowEverywhere(calls);
                use(calls);
            }
            for (Replica replica : group.replicas()) {
                use(replica);
            }
            System.out.println("all have survived");
        }
    }

    /** Must come first, while few classes are initialized. */
    private static void overflowInFirstCalls() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Transport transport = NettyTransport.client("127.0.0.1:" + silent.getLocalPort());
                Client client = Client.open(transport, "journal")) {
            overflow(client);
        }
    }

    private static void overflowEverywhere(GroupCalls calls) throws Exception {
        FutureTask<Boolean> inApply = new FutureTask<>(() -> overflow(calls), true);
        CompletableFuture<Boolean> hasCallback = new CompletableFuture<>();
        duringApply = () -> {
            hasCallback.join();
            inApply.run();
        };
        CompletableFuture<Void> inCallback = calls.propose(Bytes.EMPTY).thenRun(() -> overflow(calls));
        hasCallback.complete(true);
        inApply.get(60, SECONDS);
        inCallback.get(60, SECONDS);
        if (Runtime.version().feature() >= 21) {
            FutureTask<Boolean> virtual = new FutureTask<>(() -> overflow(calls), true);
            Thread.class.getMethod("startVirtualThread", Runnable.class).invoke(null, virtual);
            virtual.get(60, SECONDS);
        }
    }

    private static void use(GroupCalls calls) {
        calls.propose(Bytes.EMPTY).join();
        calls.query(Bytes.EMPTY, ReadMode.LINEARIZABLE).join();
    }

    /** Calls from each frame, beginning at the end of the stack, until the calls pass. */
    @SuppressWarnings("InfiniteRecursion") // until the stack overflows
    private static void overflow(GroupCalls calls) {
        try {
            overflow(calls);
        } catch (StackOverflowError | InternalError _) {
            // The JDK wraps an overflow that strikes while it links a lambda.
            calls.query(Bytes.EMPTY, ReadMode.LINEARIZABLE).cancel(false);
            var _ = calls.propose(Bytes.EMPTY);
        }
    }

    /** Returns the greatest depth. Must not be compiled, so that all frames have the same size. */
    @SuppressWarnings("InfiniteRecursion") // until the stack overflows
    private static int partway(int depth, Runnable action) {
        int greatest;
        try {
            greatest = partway(depth + 1, action);
        } catch (StackOverflowError _) {
            return depth;
        }
        if (depth == greatest / 3) {
            try {
                action.run();
            } catch (StackOverflowError e) {
                throw new AssertionError("refused at depth " + depth, e);
            }
        }
        return greatest;
    }
}

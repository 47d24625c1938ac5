// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.Protocol;
import io.consenso.examples.etcd.trial.SimulatedEtcd;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoHandler;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class BatchesTest {
    private final AtomicInteger passes = new AtomicInteger();
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, thread -> counting(NioIoHandler.newFactory().newHandler(thread)));
    private final SimulatedEtcd etcd = new SimulatedEtcd(Protocol.RAFT, 1, 1).start(options -> options);
    private final Batches batches = new Batches(
            etcd.cluster
                    .replica(etcd.cluster.awaitLeader(Duration.ofSeconds(10)))
                    .orElseThrow(),
            loop);
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    @AfterEach
    void close() {
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
        etcd.close();
    }

    /** gRPC also runs the handshakes of TLS here, and the sockets carry the heartbeats. */
    @Test
    void theLoopServesItsSocketsBetweenSlowTasks() throws Exception {
        List<Integer> seen = new CopyOnWriteArrayList<>();
        Runnable slow = () -> {
            seen.add(passes.get());
            new CompletableFuture<>()
                    .completeOnTimeout(true, 20, TimeUnit.MILLISECONDS)
                    .join();
        };
        loop.execute(() -> List.of(slow, slow, slow, () -> end.complete(true)).forEach(batches::execute));

        assertThat(end.get()).isTrue();
        assertThat(seen).hasSize(3).doesNotHaveDuplicates();
    }

    @Test
    void aTaskThatThrowsDoesNotHoldBackTheOthers() throws Exception {
        loop.execute(() -> {
            batches.execute(() -> {
                throw new OutOfMemoryError("as if a response had no room");
            });
            batches.execute(() -> end.complete(true));
        });

        assertThat(end.get()).isTrue();
    }

    private IoHandler counting(IoHandler sockets) {
        return (IoHandler) Proxy.newProxyInstance(
                BatchesTest.class.getClassLoader(), new Class<?>[] {IoHandler.class}, (_, method, arguments) -> {
                    if (method.getName().equals("run")) {
                        passes.incrementAndGet();
                    }
                    return method.invoke(sockets, arguments);
                });
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests real nodes whose callers are interrupted, and whose listeners block. */
@Tag("process")
class RudeCallerTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final Bytes COMMAND = Bytes.ofUtf8("command");

    private final Path directory;

    RudeCallerTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void anInterruptedStartOfANodeLeavesNothingOpen() throws IOException {
        Thread.currentThread().interrupt();
        NettyTransport transport = bind();
        InetSocketAddress address = transport.localAddress();

        assertThatThrownBy(() -> Node.start(transport, RocksStorage.at(directory)))
                .isInstanceOf(ClosedByInterruptException.class);

        assertThat(Thread.interrupted()).isTrue();
        new ServerSocket(address.getPort(), 1, address.getAddress()).close();
        startNode().close();
    }

    @Test
    void everyOtherCallEndsNormallyAndKeepsTheInterrupt() throws IOException {
        Node node = startNode();
        Thread.currentThread().interrupt();

        useAndClose(node);

        assertThat(Thread.interrupted()).isTrue();
        assertKeptTheGroup();
    }

    @Test
    void interruptsMayArriveAtAnyTime() throws Exception {
        Node node = startNode();
        FutureTask<Boolean> use = new FutureTask<>(() -> {
            useAndClose(node);
            return true;
        });
        Thread caller = new Thread(use);

        caller.start();
        while (!use.isDone()) {
            caller.interrupt();
            LockSupport.parkNanos(50_000);
        }

        use.get();
        assertKeptTheGroup();
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void anInterruptedClientStillWaitsToGiveItsSessionBack() throws IOException {
        NettyTransport member = bind();
        String address = Addresses.format(member.localAddress());
        try (Node node = Node.start(member, RocksStorage.at(directory));
                NettyTransport transport =
                        NettyTransport.bind(NettyOptions.client(address).build())) {
            Replica replica = replica(node, "group")
                    .options(ReplicaOptions.builder()
                            .servesClients(true)
                            .requestTimeout(Duration.ofMinutes(1))
                            .build())
                    .start();
            while (replica.status().version().library() < 3) {
                LockSupport.parkNanos(1_000_000);
            }
            PatientHost host = new PatientHost();
            Client client = Client.open(transport, "group", ClientOptions.defaults(), host);
            client.propose(COMMAND).join();
            host.stopClock();
            int sessions = replica.sessions();
            Thread.currentThread().interrupt();

            client.close();

            int left = replica.sessions();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(left).isEqualTo(sessions - 1);
        }
    }

    /** Has no limit for waiting, so that the speed of the machine does not matter. */
    private static final class PatientHost extends ForwardingHost {
        private volatile OptionalLong stoppedAt = OptionalLong.empty();

        PatientHost() {
            super(Host.system());
        }

        /** Call it only when the client is connected: without time, it never repeats a frame that was dropped. */
        void stopClock() {
            stoppedAt = OptionalLong.of(nanoTime());
        }

        @Override
        public long nanoTime() {
            return stoppedAt.orElseGet(super::nanoTime);
        }

        @Override
        public void await(CompletableFuture<?> future, long nanosMax) {
            super.await(future, Long.MAX_VALUE);
        }
    }

    /** With five seconds for each group, the test would exceed its time. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aNodeClosesThoughTheListenersOfAllGroupsBlock() throws IOException {
        CompletableFuture<Void> release = new CompletableFuture<>();
        try {
            Node node = startNode();
            for (int i = 0; i < 20; i++) {
                replica(node, "group" + i)
                        .listener(new ReplicaListener() {
                            @Override
                            public void onClosed() {
                                release.join();
                            }
                        })
                        .start();
            }

            node.close();

            RocksStorage.requireClosed(directory);
        } finally {
            release.complete(null);
        }
    }

    private static void useAndClose(Node node) throws IOException {
        for (int i = 0; i < 3; i++) {
            node.removeGroup("group");
            for (int start = 0; start < 2; start++) {
                try (Replica replica = replica(node, "group").start()) {
                    replica.propose(COMMAND).join();
                    replica.checkpoint().join();
                }
            }
        }
        replica(node, "group").start().propose(COMMAND).join();
        node.close();
    }

    private void assertKeptTheGroup() throws IOException {
        JournalMachine machine = new JournalMachine();
        try (Node node = startNode()) {
            replica(node, "group")
                    .stateMachine(machine)
                    .start()
                    .propose(COMMAND)
                    .join();
        }
        assertThat(machine.size()).isEqualTo(4);
    }

    private Node startNode() throws IOException {
        return Node.start(bind(), RocksStorage.at(directory));
    }

    private static NettyTransport bind() throws IOException {
        return NettyTransport.bind(SELF, Map.of(SELF, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)));
    }

    private static Replica.Builder replica(Node node, String group) {
        return node.replica(group).engine(Raft.engine()).stateMachine(new JournalMachine());
    }
}

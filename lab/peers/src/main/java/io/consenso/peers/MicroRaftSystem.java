// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import static java.util.Objects.requireNonNull;

import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.BenchSystem;
import io.consenso.peers.MicroRaftModels.Member;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNode.RaftNodeBuilder;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.message.RaftMessage;
import io.microraft.persistence.RestoredRaftState;
import io.microraft.statemachine.StateMachine;
import io.microraft.store.sqlite.RaftSqliteStore;
import io.microraft.transport.Transport;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** MicroRaft with its SQLite store. It has no transport, so this class has one. */
public final class MicroRaftSystem implements BenchSystem {
    private static final byte[] NOTHING = {};

    private final MicroRaftModels models = new MicroRaftModels();
    private @Nullable RaftNode node;

    @Override
    public String settings() {
        return "defaults, microraft-store-sqlite, heartbeats each second, heartbeat timeout 2 s; the transport is a "
                + "socket and two threads for each peer";
    }

    @Override
    public void start(BenchGroup group) throws IOException {
        List<RaftEndpoint> members = IntStream.range(0, BenchGroup.SIZE)
                .<RaftEndpoint>mapToObj(Member::new)
                .toList();
        RaftSqliteStore store =
                RaftSqliteStore.create(group.data().resolve("log.db").toFile(), new DefaultRaftModelFactory(), models);
        RaftNodeBuilder builder = RaftNode.newBuilder()
                .setGroupId(0)
                .setConfig(RaftConfig.newBuilder()
                        .setLeaderHeartbeatPeriodSecs(1)
                        .setLeaderHeartbeatTimeoutSecs(2)
                        .build())
                .setStore(store)
                .setStateMachine(new Counter(group.applied()))
                .setTransport(new Sockets(group, models));
        Optional<RestoredRaftState> restored = store.getRestoredRaftState(true);
        if (restored.isPresent()) {
            builder.setRestoredState(restored.get());
        } else {
            builder.setLocalEndpoint(members.get(group.self())).setInitialGroupMembers(members);
        }
        RaftNode started = builder.build();
        node = started;
        started.start().join();
        ServerSocket server = new ServerSocket(group.port(group.self(), 1), 50, InetAddress.getLoopbackAddress());
        startThread(() -> {
            while (true) {
                Socket socket = server.accept();
                startThread(() -> receive(socket, started));
            }
        });
    }

    private void receive(Socket socket, RaftNode to) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), 1 << 16));
        while (true) {
            to.handle((RaftMessage) models.decode(in.readNBytes(in.readInt())));
        }
    }

    /** A loop that ends when its connection does. */
    private interface SocketLoop {
        void run() throws IOException, InterruptedException;
    }

    private static void startThread(SocketLoop loop) {
        Thread thread = new Thread(() -> {
            try {
                loop.run();
            } catch (IOException | InterruptedException e) {
                System.err.println("connection ended: " + e);
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public boolean isLeader() {
        RaftNode started = requireNonNull(node);
        return started.getLocalEndpoint().equals(started.getTerm().getLeaderEndpoint());
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        return requireNonNull(node).<Long>replicate(command).thenApply(Ordered::getResult);
    }

    @Override
    public CompletableFuture<Long> read() {
        return requireNonNull(node)
                .<Long>query(NOTHING, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                .thenApply(Ordered::getResult);
    }

    private record Counter(AtomicLong applied) implements StateMachine {
        @Override
        public Object runOperation(long commitIndex, Object operation) {
            return ((byte[]) operation).length == 0 ? applied.get() : applied.incrementAndGet();
        }

        @Override
        public void takeSnapshot(long commitIndex, Consumer<Object> chunks) {
            chunks.accept(applied.get());
        }

        @Override
        public void installSnapshot(long commitIndex, List<Object> chunks) {
            applied.set((Long) chunks.get(0));
        }

        @Override
        public Object getNewTermOperation() {
            return NOTHING;
        }
    }

    /** Sends to each peer on a thread. Messages to an unreachable peer are lost, which Raft allows. */
    private static final class Sockets implements Transport {
        private static final int WAITING_MAX = 10_000;

        private final MicroRaftModels models;
        private final List<BlockingQueue<RaftMessage>> waiting;
        private final boolean[] isConnected = new boolean[BenchGroup.SIZE];

        Sockets(BenchGroup group, MicroRaftModels models) {
            this.models = models;
            waiting = IntStream.range(0, BenchGroup.SIZE)
                    .<BlockingQueue<RaftMessage>>mapToObj(member -> new LinkedBlockingQueue<>(WAITING_MAX))
                    .toList();
            IntStream.range(0, BenchGroup.SIZE)
                    .filter(member -> member != group.self())
                    .forEach(member -> startThread(() -> connectForever(member, group.port(member, 1))));
        }

        private void connectForever(int member, int port) throws InterruptedException {
            while (true) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    socket.setTcpNoDelay(true);
                    isConnected[member] = true;
                    sendForever(
                            waiting.get(member),
                            new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 1 << 16)));
                } catch (IOException e) {
                    isConnected[member] = false;
                    waiting.get(member).clear();
                    Thread.sleep(50);
                }
            }
        }

        private void sendForever(BlockingQueue<RaftMessage> messages, DataOutputStream out)
                throws IOException, InterruptedException {
            while (true) {
                byte[] message = models.encode(messages.take());
                out.writeInt(message.length);
                out.write(message);
                if (messages.isEmpty()) {
                    out.flush();
                }
            }
        }

        @Override
        public void send(RaftEndpoint target, RaftMessage message) {
            waiting.get(((Member) target).id()).offer(message);
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return isConnected[((Member) endpoint).id()];
        }
    }
}

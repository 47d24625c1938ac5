// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static java.util.Objects.requireNonNull;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.StateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.TlsOptions;
import io.netty.bootstrap.ServerBootstrap;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Consenso with its defaults. The name of the system determines the engine, and whether peers use TLS. */
final class ConsensoSystem implements BenchSystem {
    private @Nullable NettyTransport transport;
    private @Nullable Replica replica;

    @Override
    public String settings() {
        return "defaults";
    }

    @Override
    public void start(BenchGroup group) throws Exception {
        Map<PeerId, InetSocketAddress> peers = new LinkedHashMap<>();
        for (int member = 0; member < BenchGroup.SIZE; member++) {
            peers.put(id(member), new InetSocketAddress(InetAddress.getLoopbackAddress(), group.port(member, 1)));
        }
        NettyOptions.Builder network = NettyOptions.builder(id(group.self()), peers);
        if (group.system().endsWith("-tls")) {
            String certificates =
                    requireNonNull(System.getenv("BENCHMARK_TLS"), "lab/benchmark creates the certificates");
            network.tls(TlsOptions.in(Path.of(certificates, id(group.self()).value())));
        }
        transport = NettyTransport.bind(network.build());
        Node node = Node.start(transport, RocksStorage.at(group.data()));
        replica = node.replica("bench")
                .engine(engine(group.system()))
                .stateMachine(new Counter(group.applied()))
                .start();
    }

    private static PeerId id(int member) {
        return PeerId.of("r" + member);
    }

    static EngineFactory<?> engine(String system) {
        return system.equals("consenso-paxos") ? Paxos.engine() : Raft.engine();
    }

    @Override
    public boolean isLeader() {
        return replica().status().role() == Role.LEADER;
    }

    @Override
    public CompletableFuture<Long> write(byte[] command) {
        return replica().propose(Bytes.wrap(command)).thenApply(Bytes::toLong);
    }

    @Override
    public CompletableFuture<Long> read() {
        return replica().query(Bytes.EMPTY, ReadMode.LINEARIZABLE).thenApply(Bytes::toLong);
    }

    @Override
    public void batch(Runnable action) {
        replica().batch(action);
    }

    @Override
    public ServerBootstrap newServer() {
        return requireNonNull(transport).newServer();
    }

    private Replica replica() {
        return requireNonNull(replica);
    }

    /** Counts the commands. */
    record Counter(AtomicLong applied) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return Bytes.ofLong(applied.incrementAndGet());
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofLong(applied.get());
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(applied.get())::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied.set(Bytes.readFrom(in).toLong());
        }
    }
}

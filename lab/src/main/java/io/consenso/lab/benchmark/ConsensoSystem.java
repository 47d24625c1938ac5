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
import io.consenso.client.Client;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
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

/**
 * Consenso with its defaults, called from a thread of the application. The name of the system determines the engine, and
 * whether peers use TLS.
 */
class ConsensoSystem implements BenchSystem {
    private static final String GROUP = "bench";

    private @Nullable NettyTransport transport;
    private @Nullable Replica replica;

    @Override
    public String settings() {
        return "defaults; plain calls from a thread of the application";
    }

    ReplicaOptions options() {
        return ReplicaOptions.defaults();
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
                    requireNonNull(System.getenv("BENCHMARK_TLS"), "lab/bench throughput creates the certificates");
            network.tls(TlsOptions.in(Path.of(certificates, id(group.self()).value())));
        }
        transport = NettyTransport.bind(network.build());
        Node node = Node.start(transport, RocksStorage.at(group.data()));
        replica = node.replica(GROUP)
                .options(options())
                .engine(Systems.protocolOf(group.system()).engine(Protocol.ELECTION_TIMEOUT))
                .stateMachine(new Counter(group.applied()))
                .start();
    }

    private static PeerId id(int member) {
        return PeerId.of("r" + member);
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

    final Replica replica() {
        return requireNonNull(replica);
    }

    final NettyTransport transport() {
        return requireNonNull(transport);
    }

    /** Submits the requests of one read together, on the threads of the transport. */
    static final class Tuned extends ConsensoSystem {
        @Override
        public String settings() {
            return "defaults, with Replica.batch and NettyTransport.newServer";
        }

        @Override
        public void batch(Runnable action) {
            replica().batch(action);
        }

        @Override
        public ServerBootstrap newServer() {
            return transport().newServer();
        }
    }

    /** Gets its requests from the remote client, which runs in the load process. */
    static final class Remote extends ConsensoSystem {
        private @Nullable Opened opened;

        private record Opened(BenchGroup group, Transport transport, Client client) {}

        @Override
        public String settings() {
            return "defaults, and servesClients; the load uses Client";
        }

        @Override
        ReplicaOptions options() {
            return ReplicaOptions.defaults().toBuilder().servesClients(true).build();
        }

        /** All loads on a group share one client, as in an application. A new one would invalidate compiled code. */
        @Override
        public BenchConnection connect(BenchGroup group, int member, Load load) throws IOException {
            if (opened != null && !opened.group().equals(group)) {
                opened.client().close();
                opened.transport().close();
                opened = null;
            }
            if (opened == null) {
                Transport toGroup = NettyTransport.client("127.0.0.1:" + group.port(member, 1));
                opened = new Opened(group, toGroup, Client.open(toGroup, GROUP));
            }
            return ClientConnection.open(opened.client(), load);
        }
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

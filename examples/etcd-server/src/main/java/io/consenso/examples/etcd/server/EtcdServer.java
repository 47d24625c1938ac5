// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.server;

import io.consenso.examples.etcd.store.EtcdError;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.examples.etcd.store.Requests;
import io.consenso.examples.etcd.watch.Watches;
import io.consenso.runtime.Replica;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Serves the clients of one member. */
public final class EtcdServer implements AutoCloseable {
    /** As in etcd, a request that is a little too large gets etcd's error, and a larger one that of gRPC. */
    private static final int MESSAGE_BYTES_MAX = Requests.BYTES_MAX + (512 << 10);

    private static final int TICK_MILLIS = 500;

    /** Streams outlast an election. */
    private static final int TICKS_WITHOUT_LEADER_MAX = 6;

    private static final int STOP_SECONDS_MAX = 2;

    private final Replica replica;
    private final Cluster cluster;
    private final Watches watches;
    private final Services services;
    private final List<Server> servers = new ArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private int ticksWithoutLeader;

    /**
     * Creates a server that does not listen yet.
     *
     * @param store the state machine of the replica
     * @param data the directory of the node, whose size the status reports
     * @param progressInterval how often a quiet watcher may report its progress
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the tasks end with the timer
    public EtcdServer(Replica replica, EtcdStore store, Path data, Duration progressInterval) {
        this.replica = replica;
        cluster = new Cluster(replica, data);
        watches = new Watches(replica, store);
        services = new Services(new Etcd(replica), cluster, watches);
        long progressMillis = progressInterval.toMillis();
        timer.scheduleWithFixedDelay(watches::notifyProgress, progressMillis, progressMillis, TimeUnit.MILLISECONDS);
        timer.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Listens on an address, with TLS if there is a context. Returns the port.
     *
     * @param sockets from {@code NettyTransport.newServer}, so that one thread serves the clients and the peers
     */
    @SuppressWarnings("deprecation") // Netty returns its factory with the old type
    public synchronized int listen(ServerBootstrap sockets, InetSocketAddress address, @Nullable SslContext tls)
            throws IOException {
        var config = sockets.config();
        Server server = NettyServerBuilder.forAddress(address)
                .sslContext(tls)
                .bossEventLoopGroup(config.group())
                .workerEventLoopGroup(config.childGroup())
                .channelFactory(() -> config.channelFactory().newChannel())
                // No call blocks.
                .executor(new Batches(replica, config.childGroup()))
                // A window that adapts costs a ping for each lone request.
                .flowControlWindow(NettyServerBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addServices(services.definitions())
                .build();
        servers.add(server.start());
        return server.getPort();
    }

    private void tick() {
        watches.wake();
        ticksWithoutLeader = cluster.hasLeader() ? 0 : ticksWithoutLeader + 1;
        services.setLeaderLost(ticksWithoutLeader >= TICKS_WITHOUT_LEADER_MAX);
    }

    /** Refuses new calls, ends the streams, and gives the other calls some time. */
    @Override
    public synchronized void close() {
        timer.shutdownNow();
        servers.forEach(Server::shutdown);
        services.endStreams(EtcdError.STOPPED);
        try {
            for (Server server : servers) {
                server.awaitTermination(STOP_SECONDS_MAX, TimeUnit.SECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        services.timeOutCalls();
        servers.forEach(Server::shutdownNow);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.Await;
import io.consenso.transport.netty.Cluster;
import io.consenso.transport.netty.FakePeer;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import io.consenso.transport.netty.NoLeaks;
import io.consenso.transport.netty.internal.connection.Endpoint;
import io.consenso.transport.netty.internal.connection.Listener;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.consenso.transport.netty.internal.thread.LoopThread;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(NoLeaks.class)
class ConnectionLimitTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final int CONNECTIONS_MAX = 24;

    /** A sixth of the connections is reserved for handshakes. */
    private static final int CLIENTS_MAX = 20;

    private final Cluster cluster = new Cluster(List.of(A, B));
    private final List<AutoCloseable> open = new ArrayList<>();
    private final NettyTransport member = cluster.startAlone(
            B,
            options -> options.toBuilder().handshakeTimeout(Duration.ofHours(1)).build());

    ConnectionLimitTest() throws IOException {
        member.limit(MemoryBudget.of(20 << 20), CONNECTIONS_MAX);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        cluster.close();
    }

    private void fillWithClients() throws IOException {
        for (int i = 0; i < CLIENTS_MAX; i++) {
            open.add(FakePeer.client(member.localAddress()));
        }
        Await.sure("all are connected", () -> member.clients() == CLIENTS_MAX);
    }

    private record Refusal(String reason, boolean isLasting) {}

    private Refusal refusalOfClient(String clusterName) throws Exception {
        NettyTransport client = NettyTransport.bind(NettyOptions.client(List.of(member.address()))
                .cluster(clusterName)
                .build());
        open.add(client);
        CompletableFuture<Refusal> refusal = new CompletableFuture<>();
        client.subscribe("g", new Transport.Receiver() {
            @Override
            public void onFrame(PeerId from, Bytes frame) {}

            @Override
            public void onRefusal(PeerId peer, String reason, boolean isLasting) {
                refusal.complete(new Refusal(reason, isLasting));
            }
        });
        return refusal.get(60, TimeUnit.SECONDS);
    }

    @Test
    void aClientPastTheLimitIsToldTheReasonAndGetsTheNextFreePlace() throws Exception {
        fillWithClients();
        Refusal refusal = refusalOfClient("default");
        assertThat(refusal.reason()).contains("b accepts no further client", "connectionsMax of 24");
        assertThat(refusal.isLasting()).isFalse();
        open.getFirst().close();
        NettyTransport refused = (NettyTransport) open.get(CLIENTS_MAX);
        Await.sure("it connects", () -> refused.peers().stream().anyMatch(refused::isConnected));
    }

    @Test
    void aWrongClusterNameIsALastingRefusal() throws Exception {
        Refusal refusal = refusalOfClient("other");
        assertThat(refusal.reason()).contains("cluster id differs", "other", "default");
        assertThat(refusal.isLasting()).isTrue();
    }

    @Test
    void aMemberConnectsAlthoughClientsAndSilentCallersFillTheLimit() throws IOException {
        fillWithClients();
        for (int i = 0; i < 12; i++) {
            open.add(FakePeer.dial(member.localAddress()).raw(new byte[i % 2]));
        }
        open.add(FakePeer.connected(member.localAddress(), "a", "b"));
        Await.sure("connected", () -> member.isConnected(A));
        assertThat(Cluster.sockets(member)).isLessThanOrEqualTo(CONNECTIONS_MAX);
        assertThat(member.clients()).isEqualTo(CLIENTS_MAX);
    }

    @Test
    void unknownPeersLeavePlacesForKnownOnes() throws IOException {
        fillWithClients();
        for (String id : List.of("x", "y")) {
            open.add(FakePeer.connected(member.localAddress(), id, "b"));
            Await.sure("connected", () -> member.isConnected(PeerId.of(id)));
        }
        assertThatThrownBy(() -> FakePeer.connected(member.localAddress(), "z", "b"))
                .hasMessageContaining("connectionsMax");
        member.connect(A, Addresses.format(cluster.address(A)));
        open.add(FakePeer.connected(member.localAddress(), "a", "b"));
    }

    @Test
    void connectionsOfAServerOfTheApplicationCountAsClients() throws IOException {
        Channel server = member.newServer()
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {}
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
        for (int i = 0; i < CLIENTS_MAX; i++) {
            open.add(FakePeer.dial((InetSocketAddress) server.localAddress()));
        }
        try (FakePeer further = FakePeer.dial((InetSocketAddress) server.localAddress())) {
            further.awaitClosed();
        }
        assertThatThrownBy(() -> FakePeer.client(member.localAddress())).hasMessageContaining("no further client");
    }

    @Test
    void theBudgetLimitsTheClients() {
        ConnectionLimit limit = new ConnectionLimit(11_000, new Memory(MemoryBudget.of(10 << 20)));
        int clients = 0;
        while (limit.tryAddClient(new EmbeddedChannel())) {
            clients++;
        }
        assertThat(clients).isEqualTo(320);
        assertThat(limit.describe()).contains("memoryBytesMax");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the test has waited for them
    void anErrorOnAcceptPausesTheListener() throws IOException {
        EventLoops loops = EventLoops.start(1, Duration.ZERO, new LoopThread.Factory("consenso-transport-a"));
        try {
            Channel listener = Listener.bind(
                    Endpoint.of(NettyOptions.builder(A, cluster.addresses).build(), Optional.empty()), loops);
            boolean acceptsAfterError = listener.eventLoop()
                    .submit(() -> listener.pipeline()
                            .fireExceptionCaught(new IOException("Too many open files"))
                            .channel()
                            .config()
                            .isAutoRead())
                    .syncUninterruptibly()
                    .getNow();
            assertThat(acceptsAfterError).isFalse();
            listener.close().syncUninterruptibly();
        } finally {
            loops.group().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}

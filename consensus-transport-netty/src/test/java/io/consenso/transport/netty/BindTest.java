// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.spi.MemoryBudget;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.consenso.transport.netty.internal.thread.LoopThread;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(NoLeaks.class)
class BindTest {
    private static final PeerId A = PeerId.of("a");
    private static final InetSocketAddress ANY = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @Test
    void warnsOfTwoMembersAtOneAddress() throws IOException {
        try (LogCapture lines = new LogCapture();
                ServerSocket shared = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), shared.getLocalPort());
            var own = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            NettyTransport.bind(
                            PeerId.of("a"),
                            Map.of(PeerId.of("a"), own, PeerId.of("b"), address, PeerId.of("c"), address))
                    .close();
            assertThat(lines.warnings("a")).anyMatch(line -> line.contains("b and c have the same address"));
        }
    }

    @Test
    void aBudgetThatCutsOutboundBytesMaxIsReported() throws IOException {
        NettyOptions.Builder options = NettyOptions.builder(A, Map.of(A, ANY));
        try (LogCapture log = new LogCapture();
                NettyTransport usual = NettyTransport.bind(options.build());
                NettyTransport raised =
                        NettyTransport.bind(options.outboundBytesMax(100 << 20).build())) {
            usual.limit(MemoryBudget.of(1 << 20), 100);
            raised.limit(MemoryBudget.of(990 << 20), 100);
            assertThat(log.warnings("a")).isEmpty();

            raised.limit(MemoryBudget.of(100 << 20), 100);

            assertThat(log.warnings("a")).singleElement().asString().contains("cuts outboundBytesMax", "990 MiB");
        }
    }

    @Test
    void aListGivesTheOwnAddressAndThePeers() throws IOException {
        PeerId b = PeerId.of("b");
        try (NettyTransport other = NettyTransport.bind(b, Map.of(b, ANY))) {
            String own;
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                own = "127.0.0.1:" + free.getLocalPort();
            }
            try (NettyTransport transport = NettyTransport.bind(A, " b = " + other.address() + " ,\n a=" + own)) {
                assertThat(transport.address()).isEqualTo(own);
                assertThat(transport.peers()).containsExactlyInAnyOrder(A, b);
                assertThat(transport.addressOf(b)).contains(other.address());
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | the list is empty",
                "127.0.0.1:7001 | the id is missing",
                "a=127.0.0.1 | the port is missing",
                "a=[::1] | the port is missing",
                "a=::1:7001 | an IPv6 address needs brackets",
                "a=127.0.0.1:7001 b=127.0.0.1:7002 | a comma must separate the peers",
                "a=127.0.0.1:7001, a=127.0.0.1:7002 | is named twice",
                "b=127.0.0.1:7002 | [b]"
            })
    void aMistakeInAListIsNamed(String peers, String message) {
        assertThatThrownBy(() -> NettyTransport.bind(A, peers))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aPortInUseIsNamedInOneLine() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress address = (InetSocketAddress) taken.getLocalSocketAddress();
            assertThatThrownBy(() -> NettyTransport.bind(A, Map.of(A, address)))
                    .isInstanceOf(BindException.class)
                    .hasMessageContaining("cannot listen on ")
                    .hasMessageContaining("127.0.0.1:" + taken.getLocalPort())
                    .hasMessageContaining("Address already in use")
                    .hasMessageNotContaining("\n");
        }
    }

    @Test
    void anUnknownHostIsNamed() {
        InetSocketAddress address = InetSocketAddress.createUnresolved("nowhere.invalid", 7);
        assertThatThrownBy(() -> NettyTransport.bind(A, Map.of(A, address)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("nowhere.invalid");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedStartHasEndedItsEventLoops(boolean isForItsKeys) throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            var options = NettyOptions.builder(A, Map.of(A, (InetSocketAddress) taken.getLocalSocketAddress()));
            if (isForItsKeys) {
                options.tlsKeys(() -> null);
            }
            for (int i = 0; i < 20; i++) {
                EventLoops loops = EventLoops.start(2, Duration.ZERO, new LoopThread.Factory("consenso-transport-a"));

                assertThatThrownBy(() -> NettyTransport.bind(options.build(), Resolver.SYSTEM, loops))
                        .hasMessageContaining(isForItsKeys ? "cannot use TLS" : "cannot listen on");

                assertThat(loops.group().isTerminated()).isTrue();
            }
        }
    }

    @Test
    void portZeroTakesAnyFreeOne() throws IOException {
        try (NettyTransport transport = NettyTransport.bind(A, Map.of(A, ANY))) {
            assertThat(transport.localAddress().getPort()).isPositive();
            FakePeer.dial(transport.localAddress()).close();
        }
    }

    @Test
    void aTransportRunsTasksOfOtherThreadsUntilItIsClosed() throws Exception {
        NettyTransport transport = NettyTransport.bind(A, Map.of(A, ANY));
        CompletableFuture<Boolean> ranItsOwn = new CompletableFuture<>();
        try (transport) {
            assertThat(transport.tryRun(() -> ranItsOwn.complete(transport.tryRun(() -> {}))))
                    .isTrue();
            assertThat(ranItsOwn.get(60, TimeUnit.SECONDS)).isFalse();
        }
        assertThat(transport.tryRun(() -> {})).isFalse();
    }

    /** Closes each transport directly after binding. If it still held the port, the next bind would throw. */
    @Test
    void aClosedTransportHasReleasedItsPort() throws IOException {
        Map<PeerId, InetSocketAddress> addresses = Cluster.freeAddresses(List.of(A));
        for (int i = 0; i < 100; i++) {
            NettyTransport.bind(A, addresses).close();
        }
    }

    @Test
    void aClosedTransportHasClosedConnectionsThatItWasAccepting() throws IOException {
        Map<PeerId, InetSocketAddress> addresses = Cluster.freeAddresses(List.of(A));
        for (int i = 0; i < 100; i++) {
            NettyTransport transport = NettyTransport.bind(A, addresses);
            try (FakePeer caller = FakePeer.dial(transport.localAddress())) {
                transport.close();
                caller.awaitClosed();
            }
        }
    }

    @Test
    void aServerOfTheApplicationUsesTheEventLoopsOfTheTransport() throws Exception {
        EventLoops loops = EventLoops.start(1, Duration.ZERO, new LoopThread.Factory("consenso-transport-a"));
        NettyOptions options = NettyOptions.builder(A, Map.of(A, ANY)).build();
        try (NettyTransport transport = NettyTransport.bind(options, Resolver.SYSTEM, loops);
                Server server = Server.start(transport)) {
            assertThat(server.listener().eventLoop()).isSameAs(loops.group().next());
            assertThat(server.accepted().eventLoop()).isSameAs(loops.group().next());
        }
    }

    /** Stopping the event loop is not enough: the server and its connections must be closed, too. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closingTheTransportClosesAServerOfTheApplication(boolean isOnEventLoop) throws Exception {
        NettyTransport transport = NettyTransport.bind(A, Map.of(A, ANY));
        try (Server server = Server.start(transport)) {
            EventLoop loop = server.listener().eventLoop();
            Executor closing = isOnEventLoop ? loop : Runnable::run;
            closing.execute(transport::close);
            assertThat(loop.awaitTermination(60, TimeUnit.SECONDS)).isTrue();
            assertThat(server.listener().isOpen()).as("the listener is open").isFalse();
            assertThat(server.accepted().isOpen()).as("the connection is open").isFalse();
        }
    }

    /** A server of the application with one client. */
    private record Server(Channel listener, Channel accepted, FakePeer client) implements AutoCloseable {
        static Server start(NettyTransport transport) throws Exception {
            CompletableFuture<Channel> accepted = new CompletableFuture<>();
            Channel listener = transport
                    .newServer()
                    .childHandler(new ChannelDuplexHandler() {
                        @Override
                        public void channelActive(ChannelHandlerContext ctx) {
                            accepted.complete(ctx.channel());
                        }

                        @Override
                        public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
                            // Like a handler that waits until its client has read all replies.
                        }
                    })
                    .bind(ANY)
                    .sync()
                    .channel();
            FakePeer client = FakePeer.dial((InetSocketAddress) listener.localAddress());
            return new Server(listener, accepted.get(60, TimeUnit.SECONDS), client);
        }

        @Override
        public void close() throws IOException {
            client.close();
        }
    }
}

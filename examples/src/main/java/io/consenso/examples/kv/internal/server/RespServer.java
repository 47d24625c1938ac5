// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.consenso.ReadMode;
import io.consenso.examples.HostPort;
import io.consenso.examples.kv.internal.cluster.ClusterBackend;
import io.consenso.internal.memory.DirectMemory;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A server for Redis clients. */
@SuppressWarnings("FutureReturnValueIgnored") // event loops end by themselves, and a refused client needs nothing more
public final class RespServer implements Closeable {
    /** The most sockets that are open only to be refused. */
    static final int REFUSED_MAX = 16;

    /** A paused connection keeps one buffer of this size. */
    private static final int READ_BYTES = 8 << 10;

    private static final byte[] TOO_MANY = "-ERR max number of clients reached\r\n".getBytes(US_ASCII);

    private final RespConnection.Shared shared;
    private final Passwords passwords;
    private final EventLoopGroup loops;
    private final Map<EventLoop, ReadyConnections> ready = new ConcurrentHashMap<>();
    private final Map<RespConnection, EventLoop> connections = new ConcurrentHashMap<>();
    private final AtomicLong lastId = new AtomicLong();
    private final Channel channel;

    private RespServer(InetSocketAddress address, RespConnection.Shared shared, Passwords passwords)
            throws IOException {
        this.shared = shared;
        this.passwords = passwords;
        // Epoll is not faster here, and it fails if the client half-closes a channel whose reading is paused.
        int threads = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));
        // Replies that wait for slow clients must not use up scarce direct memory.
        EventLoops sockets = DirectMemory.isScarce()
                ? EventLoops.startInHeap(threads, Duration.ZERO, new DefaultThreadFactory("kv-resp"))
                : new EventLoops(
                        new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory()),
                        NioSocketChannel::new,
                        NioServerSocketChannel::new);
        loops = sockets.group();
        var bound = new ServerBootstrap()
                .group(loops)
                .channelFactory(sockets.server())
                .option(ChannelOption.SO_BACKLOG, 1024)
                .handler(new SocketLimit(shared.clients().connectionsMax() + REFUSED_MAX))
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel client) {
                        serve(client);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
            throw new IOException("cannot listen on " + HostPort.show(address) + ": "
                    + bound.cause().getMessage());
        }
        channel = bound.channel();
        long period = RespConnection.CHECK_MILLIS;
        loops.scheduleWithFixedDelay(this::check, period, period, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts a server.
     *
     * @param reads the mode of GET and the other reads
     * @throws IOException if the address is not available
     */
    public static RespServer bind(
            InetSocketAddress address, Backend backend, ReadMode reads, ClientMemory clients, Passwords passwords)
            throws IOException {
        return new RespServer(address, new RespConnection.Shared(new GroupService(backend), reads, clients), passwords);
    }

    /** Does the same for partitions, with the protocol of Redis Cluster. */
    public static RespServer bind(
            InetSocketAddress address,
            ClusterBackend backend,
            ReadMode reads,
            ClientMemory clients,
            Passwords passwords)
            throws IOException {
        return new RespServer(
                address, new RespConnection.Shared(new ClusterService(backend), reads, clients), passwords);
    }

    private void serve(SocketChannel client) {
        Optional<ClientMemory.Account> account = shared.clients().open();
        if (account.isEmpty()) {
            RareWarning.TOO_MANY.log(client);
            client.writeAndFlush(Unpooled.wrappedBuffer(TOO_MANY)).addListener(ChannelFutureListener.CLOSE);
            return;
        }
        client.config().setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(32));
        RespConnection connection = new RespConnection(
                client,
                shared,
                new Session(lastId.incrementAndGet(), passwords),
                account.get(),
                ready.computeIfAbsent(client.eventLoop(), loop -> new ReadyConnections(loop, shared.service()::batch)));
        connections.put(connection, client.eventLoop());
        client.closeFuture().addListener(_ -> connections.remove(connection));
        client.pipeline().addLast(connection);
    }

    private void check() {
        if (shared.clients().pollShortage()) {
            connections.forEach((connection, loop) -> loop.execute(connection::check));
        }
    }

    int port() {
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    /** Closes the server and all connections. It does not wait for requests in progress. */
    @Override
    public void close() {
        channel.close().awaitUninterruptibly(1, TimeUnit.SECONDS);
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
    }

    /** Stops accepting while too many sockets are open, because other event loops may be slow to refuse them. */
    private static final class SocketLimit extends ChannelInboundHandlerAdapter {
        private final int socketsMax;
        private int sockets;

        SocketLimit(int socketsMax) {
            this.socketsMax = socketsMax;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object client) {
            count(context, 1);
            context.fireChannelRead(client);
            ((Channel) client).closeFuture().addListener(_ -> {
                if (!context.executor().isShuttingDown()) {
                    context.executor().execute(() -> count(context, -1));
                }
            });
        }

        private void count(ChannelHandlerContext context, int change) {
            sockets += change;
            context.channel().config().setAutoRead(sockets < socketsMax);
        }
    }
}

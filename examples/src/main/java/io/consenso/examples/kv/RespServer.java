// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.ReadMode;
import io.consenso.examples.HostPort;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.redis.RedisDecoder;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A server for Redis clients. */
final class RespServer implements Closeable {
    private final MultiThreadIoEventLoopGroup loops;
    private final Channel channel;

    private RespServer(MultiThreadIoEventLoopGroup loops, Channel channel) {
        this.loops = loops;
        this.channel = channel;
    }

    /**
     * Starts a server.
     *
     * @param reads the mode of GET and the other reads
     * @throws IOException if the address is not available
     */
    @SuppressWarnings("FutureReturnValueIgnored") // event loops that never ran end by themselves
    static RespServer bind(InetSocketAddress address, Backend backend, ReadMode reads) throws IOException {
        // Epoll is not faster here, and it fails if the client half-closes a channel whose reading is paused.
        int threads = Math.max(1, Math.min(4, Runtime.getRuntime().availableProcessors() / 2));
        MultiThreadIoEventLoopGroup loops = new MultiThreadIoEventLoopGroup(threads, NioIoHandler.newFactory());
        AtomicLong clients = new AtomicLong();
        Map<EventLoop, ReadyConnections> ready = new ConcurrentHashMap<>();
        var bound = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, 1024)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel client) {
                        client.pipeline()
                                .addLast(new RedisDecoder(true))
                                .addLast(new RequestReader(KvStore.VALUE_BYTES_MAX))
                                .addLast(new RespConnection(
                                        client,
                                        backend,
                                        reads,
                                        new Session(clients.incrementAndGet()),
                                        ready.computeIfAbsent(
                                                client.eventLoop(),
                                                loop -> new ReadyConnections(loop, backend.batch()))));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new IOException("cannot listen on " + HostPort.show(address) + ": "
                    + bound.cause().getMessage());
        }
        return new RespServer(loops, bound.channel());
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
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.ForeignText;
import io.consenso.transport.netty.internal.thread.EventLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;

/** Opens the listening socket for connections from peers. */
public final class Listener {
    private Listener() {}

    public static Channel bind(Endpoint endpoint, EventLoops loops) throws IOException {
        InetSocketAddress wanted = endpoint.options().listen();
        InetSocketAddress address =
                wanted.isUnresolved() ? new InetSocketAddress(wanted.getHostString(), wanted.getPort()) : wanted;
        LoopbackRule.checkListener(endpoint.options(), address);
        ChannelFuture binding = new ServerBootstrap()
                .group(loops.group())
                .channelFactory(loops.server())
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        // Before the bind, so that the socket is closed even if an error follows directly after it.
                        endpoint.channels().add(channel);
                    }
                })
                .childHandler(new ConnectionInitializer(endpoint))
                .bind(address)
                .awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw refusal(address, binding.cause());
        }
        binding.channel().pipeline().addLast(new AcceptErrorLogger(endpoint));
        return binding.channel();
    }

    private static BindException refusal(InetSocketAddress address, Throwable cause) {
        BindException refusal = new BindException("cannot listen on " + address + ": " + ForeignText.reason(cause));
        refusal.initCause(cause);
        return refusal;
    }

    /**
     * Logs a failed accept, for example when the process is out of file descriptors. Netty then pauses for a second.
     */
    private static final class AcceptErrorLogger extends ChannelInboundHandlerAdapter {
        private final Endpoint endpoint;

        AcceptErrorLogger(Endpoint endpoint) {
            this.endpoint = endpoint;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            endpoint.log().warn("accept", "cannot accept a connection: " + cause);
        }
    }
}

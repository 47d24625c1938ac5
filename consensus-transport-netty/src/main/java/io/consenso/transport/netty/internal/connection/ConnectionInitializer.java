// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.transport.netty.internal.flow.SendQueue;
import io.consenso.transport.netty.internal.wire.FrameReader;
import io.consenso.transport.netty.internal.wire.ReadSize;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import org.jspecify.annotations.Nullable;

/** Configures a new channel, outgoing or incoming, and adds the handshake handler. */
final class ConnectionInitializer extends ChannelInitializer<SocketChannel> {
    /**
     * Enough for one large system call while the next one is prepared. All other frames wait in the {@link SendQueue}.
     */
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final Endpoint endpoint;
    private final @Nullable Dialer dialer;

    /** Creates the initializer for incoming connections. */
    ConnectionInitializer(Endpoint endpoint) {
        this(endpoint, null);
    }

    ConnectionInitializer(Endpoint endpoint, @Nullable Dialer dialer) {
        this.endpoint = endpoint;
        this.dialer = dialer;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
        channel.config().setTcpNoDelay(true).setKeepAlive(true).setWriteBufferWaterMark(WATER_MARK);
        FrameReader reader = new FrameReader();
        channel.pipeline().addLast(reader, new HandshakeHandler(endpoint, reader, dialer));
        endpoint.tls().ifPresent(tls -> tls.secure(channel, dialer != null));
        if (dialer != null) {
            endpoint.connections().addMember(channel);
        } else {
            channel.config().setRecvByteBufAllocator(new ReadSize(reader::readBytesMax));
            if (endpoint.tls().isPresent()) {
                channel.pipeline().addFirst(new FirstBytes());
            }
            endpoint.connections().onAccept(channel, channel.parent());
        }
        // Must be the last step: the group closes the channel at once if the transport is closing.
        endpoint.channels().add(channel);
    }

    /** Reports that a handshake of TLS has begun. Without TLS, the first message already says who the caller is. */
    private final class FirstBytes extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ctx.fireChannelRead(message);
            if (!ctx.isRemoved()) {
                endpoint.connections().onProgress(ctx.channel());
                ctx.pipeline().remove(this);
            }
        }
    }
}

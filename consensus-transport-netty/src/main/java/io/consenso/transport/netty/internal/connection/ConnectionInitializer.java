// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.transport.netty.internal.flow.SendQueue;
import io.consenso.transport.netty.internal.tls.Tls;
import io.consenso.transport.netty.internal.wire.FrameReader;
import io.consenso.transport.netty.internal.wire.ReadSize;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.buffer.ByteBuf;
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
        if (dialer != null) {
            endpoint.tls().filter(_ -> !dialer.triesPlain()).ifPresent(tls -> tls.secure(channel, true));
            endpoint.connections().addMember(channel);
        } else {
            channel.config().setRecvByteBufAllocator(new ReadSize(reader::readBytesMax));
            endpoint.tls().ifPresent(tls -> channel.pipeline().addFirst(new FirstBytes(tls)));
            endpoint.connections().onAccept(channel, channel.parent());
        }
        // Must be the last step: the group closes the channel at once if the transport is closing.
        endpoint.channels().add(channel);
    }

    /**
     * Adds TLS to an incoming connection, unless the caller begins the protocol without TLS. The {@link HandshakeHandler}
     * then accepts that caller, or tells it why not.
     */
    private final class FirstBytes extends ChannelInboundHandlerAdapter {
        private final Tls tls;

        FirstBytes(Tls tls) {
            this.tls = tls;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            try {
                if (!bytes.isReadable()) {
                    return;
                }
                if (bytes.getByte(bytes.readerIndex()) != WireFormat.MAGIC >>> 24) {
                    tls.secure(ctx.channel(), false);
                    endpoint.connections().onProgress(ctx.channel());
                }
                ctx.pipeline().remove(this).fireChannelRead(bytes.retain());
            } finally {
                bytes.release();
            }
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.group.ChannelGroup;

/**
 * Adds a server of the application and its connections to the sockets that the transport closes. An event loop that
 * stops does not always close its sockets.
 */
final class ServerTracker extends ChannelInboundHandlerAdapter {
    private final ChannelGroup channels;

    private ServerTracker(ChannelGroup channels) {
        this.channels = channels;
    }

    /** Creates a listening socket with a tracker. A handler in the bootstrap could be replaced by the application. */
    static ServerChannel newChannel(Class<? extends ServerChannel> type, ChannelGroup channels) {
        ServerChannel server = new ReflectiveChannelFactory<>(type).newChannel();
        ServerTracker tracker = new ServerTracker(channels);
        tracker.track(server);
        server.pipeline().addLast(tracker);
        return server;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        track((Channel) accepted);
        ctx.fireChannelRead(accepted);
    }

    /** Adds the channel when it has an event loop. Before that, a closed group could not close it. */
    private void track(Channel channel) {
        channel.pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel registered) {
                channels.add(registered);
            }
        });
    }
}

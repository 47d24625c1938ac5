// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.transport.netty.internal.flow.ConnectionLimit;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ServerChannel;

/**
 * Adds a server of the application and its connections to the sockets that the transport closes. An event loop that
 * stops does not always close its sockets. Each connection counts as a client in the {@link ConnectionLimit}.
 */
public final class ServerTracker extends ChannelInboundHandlerAdapter {
    private final Endpoint endpoint;

    private ServerTracker(Endpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Creates a listening socket with a tracker. A handler in the bootstrap could be replaced by the application. */
    public static ServerChannel newChannel(ChannelFactory<? extends ServerChannel> factory, Endpoint endpoint) {
        ServerChannel server = factory.newChannel();
        ServerTracker tracker = new ServerTracker(endpoint);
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
            @SuppressWarnings("FutureReturnValueIgnored") // the transport closes it in the end
            protected void initChannel(Channel registered) {
                endpoint.channels().add(registered);
                if (registered.parent() != null && !endpoint.connections().tryAddClient(registered)) {
                    String limit = endpoint.connections().describe();
                    endpoint.log().warn("server", "a server of the application accepts no further client: " + limit);
                    registered.close();
                }
            }
        });
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import io.consenso.Bytes;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/** An established connection, after the handshake. It is the last handler of its pipeline. */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which channelInactive handles
final class Connection extends ChannelInboundHandlerAdapter {
    /**
     * Receivers do their work on the event loop, which sends nothing while it reads. So reading pauses after this many
     * frames. Otherwise the peer could miss the heartbeats of a process that is only busy.
     */
    private static final int FRAMES_PER_PASS = 256;

    private final Endpoint endpoint;
    private final Link link;
    private final long instance;
    private final boolean isDialed;
    private final Channel channel;
    private final SendQueue outbox;
    private final Heartbeat heartbeat;
    private boolean isExplained;
    private int framesInPass;

    /**
     * @param instance instance number of the remote process, from its handshake
     * @param isDialed whether this process made the connection
     */
    Connection(Endpoint endpoint, Link link, long instance, boolean isDialed, Channel channel) {
        this.endpoint = endpoint;
        this.link = link;
        this.instance = instance;
        this.isDialed = isDialed;
        this.channel = channel;
        outbox = new SendQueue(channel, endpoint.options(), endpoint.counters());
        heartbeat = new Heartbeat(channel, outbox, endpoint.options().idleTimeout(), this::onSilence);
    }

    long instance() {
        return instance;
    }

    boolean isDialed() {
        return isDialed;
    }

    /** Returns whether the peer with the smaller id made this connection. */
    boolean isPreferred() {
        return endpoint.isPreferred(link.peer(), isDialed);
    }

    /**
     * Returns whether a new connection replaces this one without a check that this one still works. That is the case
     * if the same process has connected again, because then this connection has failed. If both processes have
     * connected to each other at the same time, they must keep the same connection: the preferred one.
     */
    boolean isReplacedBy(long newInstance, boolean isNewPreferred) {
        return instance == newInstance && (isNewPreferred || !isPreferred());
    }

    SocketAddress address() {
        return channel.remoteAddress();
    }

    /** Any thread. */
    void send(Bytes header, Frame frame) {
        outbox.send(header, frame);
    }

    /** Any thread. */
    void close() {
        channel.close();
    }

    /**
     * Checks whether the remote process still answers. The result is true as soon as any data arrives. If nothing
     * arrives in time, the connection is closed, and the result is false once the connection is detached from its link.
     * Thread-safe.
     */
    void ping(Promise<Boolean> isAlive) {
        channel.eventLoop().execute(() -> {
            heartbeat.ping(isAlive);
            // A reply takes one round trip, which must be shorter than half of the idle timeout.
            NettyOptions options = endpoint.options();
            long nanos = Math.min(
                            options.idleTimeout().toNanos(),
                            options.handshakeTimeout().toNanos())
                    / 2;
            channel.eventLoop().schedule(() -> closeUnless(isAlive), nanos, TimeUnit.NANOSECONDS);
        });
    }

    private void closeUnless(Promise<Boolean> isAlive) {
        if (!isAlive.isDone()) {
            endpoint.log().reset("open " + link.peer());
            end("replaced " + link.peer(), "the peer does not answer, and another process with this id has connected");
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedFrameException {
        if (++framesInPass == FRAMES_PER_PASS) {
            channel.config().setAutoRead(false);
        }
        byte[] body = (byte[]) message;
        ReceivedFrame frame = ReceivedFrame.parse(body);
        if (frame.group().isPresent()) {
            endpoint.counters().received(WireFormat.PREFIX_BYTES + body.length);
            if (!link.deliver(this, frame.group().get(), frame.payload())) {
                endpoint.counters().dropped();
            }
        } else if (frame.isPing()) {
            channel.writeAndFlush(WireFormat.heartbeat(channel.alloc()), channel.voidPromise());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (framesInPass >= FRAMES_PER_PASS) {
            channel.config().setAutoRead(true);
        }
        framesInPass = 0;
        heartbeat.onData();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (channel.isWritable()) {
            outbox.wakeUp();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        try {
            if (link.detach(this) && !isExplained && link.kind() == Link.Kind.MEMBER) {
                endpoint.log().reset("open " + link.peer());
                endpoint.log().info("closed " + link.peer(), "the connection to " + link.peer() + " was closed");
            }
        } finally {
            endpoint.clients().remove(link.peer(), link);
            outbox.close();
            heartbeat.stop();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedFrameException) {
            endpoint.counters().bad();
            end("bad frame from " + link.peer(), RateLimitedLog.reason(cause));
        } else if (cause instanceof IOException) {
            channel.close();
        } else {
            end("error with " + link.peer(), cause.toString());
        }
    }

    private void onSilence() {
        if (link.kind() != Link.Kind.MEMBER) {
            channel.close();
            return;
        }
        endpoint.log().reset("open " + link.peer());
        end(
                "silent " + link.peer(),
                "no data received for " + endpoint.options().idleTimeout().toMillis() + " ms");
    }

    private void end(String topic, String reason) {
        try {
            isExplained = true;
            endpoint.log().warn(topic, "closing the connection to " + link.peer() + ": " + reason);
        } finally {
            channel.close();
        }
    }
}

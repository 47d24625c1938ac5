// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.spi.Frame;
import io.consenso.spi.MalformedFrameException;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.internal.flow.ClientFlow;
import io.consenso.transport.netty.internal.flow.ConnectionLimit;
import io.consenso.transport.netty.internal.flow.FairScheduler;
import io.consenso.transport.netty.internal.flow.Heartbeat;
import io.consenso.transport.netty.internal.flow.MemberGate;
import io.consenso.transport.netty.internal.flow.SendQueue;
import io.consenso.transport.netty.internal.flow.SendQuota;
import io.consenso.transport.netty.internal.tls.TlsHandler;
import io.consenso.transport.netty.internal.wire.FrameReader;
import io.consenso.transport.netty.internal.wire.ReceivedFrame;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An established connection, after the handshake. It is the last handler of its pipeline. */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which channelInactive handles
public final class Connection extends ChannelInboundHandlerAdapter {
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
    private final FrameReader.Gate gate;
    private final @Nullable FrameReader reader;
    private final @Nullable TlsHandler tls;
    private final CongestionMeter congestion;

    /** Null unless the other side is a client. */
    private final @Nullable ClientFlow flow;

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
        boolean isWithClient = link.kind() != Link.Kind.MEMBER;
        SendQuota quota = new SendQuota(endpoint.memory(), isWithClient);
        outbox = new SendQueue(channel, endpoint.options(), endpoint.counters(), quota);
        if (isWithClient) {
            FairScheduler scheduler = endpoint.schedulers().computeIfAbsent(channel.eventLoop(), FairScheduler::new);
            flow = new ClientFlow(channel, endpoint.memory(), scheduler, outbox, quota);
            gate = flow.gate();
        } else {
            flow = null;
            gate = new MemberGate(endpoint.memory());
            endpoint.connections().addMember(channel);
        }
        congestion = new CongestionMeter(System::nanoTime, outbox::queueHeartbeat);
        tls = channel.pipeline().get(TlsHandler.class);
        reader = channel.pipeline().get(FrameReader.class);
        if (reader != null) {
            reader.setGate(gate);
        }
        heartbeat = new Heartbeat(channel, outbox, endpoint.options().idleTimeout(), this::onTick, this::onSilence);
    }

    /** Takes the limit from the handshake. A member would close the connection of all groups for a longer frame. */
    void limitFrames(int peerBytesMax) {
        if (!isLossless() && peerBytesMax > 0) {
            outbox.limit(peerBytesMax);
        }
    }

    /** Returns the length of the longest frame that {@link #send} does not drop. Any thread. */
    public int frameBytesMax() {
        return outbox.frameBytesMax();
    }

    boolean isPlain() {
        return tls == null;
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

    /** Queues a frame, or drops it. Any thread. */
    public void send(String group, Frame frame) {
        boolean isQueued = false;
        try {
            isQueued = outbox.send(group, frame);
        } finally {
            if (!isQueued && isLossless() && !outbox.isEnding()) {
                outbox.end();
                warnOfClient("a frame of " + frame.length() + " bytes does not fit into its send queue");
            }
        }
        if (!isQueued) {
            endpoint.counters().dropped();
            warnIfTooLong(group, frame.length());
        }
    }

    private void warnIfTooLong(String group, long frameBytes) {
        if (!isLossless() && frameBytes > frameBytesMax()) {
            endpoint.log()
                    .warn(
                            "too long for " + link.peer(),
                            "drops a frame of " + frameBytes + " bytes of group " + group + " for " + link.peer()
                                    + ", because one of both has a frameBytesMax of " + frameBytesMax());
        }
    }

    /** A client repeats its requests only on a new connection. So a lost frame must end this one, on either side. */
    private boolean isLossless() {
        return flow != null || endpoint.options().isClient();
    }

    /** Any thread. */
    public boolean hasRoom(long frameBytes) {
        return outbox.hasRoom(frameBytes);
    }

    /** Any thread. */
    public long congestionNanos(long aliveWithinNanos) {
        return congestion.delayNanos(aliveWithinNanos);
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
        if (flow == null && ++framesInPass == FRAMES_PER_PASS) {
            channel.config().setAutoRead(false);
        }
        byte[] body = (byte[]) message;
        int payloadAt = ReceivedFrame.payloadAfterShortHeader(body);
        Receivers.Subscription to = endpoint.receivers().find(body, payloadAt);
        if (to == null) {
            onOtherRecord(body);
        } else {
            onFrame(to, Bytes.wrap(body, payloadAt, body.length - payloadAt), body.length);
        }
    }

    /** Handles a heartbeat, or a frame whose receiver was not found by the bytes of its header. */
    private void onOtherRecord(byte[] body) throws MalformedFrameException {
        ReceivedFrame frame = ReceivedFrame.parse(body);
        if (frame.group().isPresent()) {
            onFrame(endpoint.receivers().find(frame.group().get()), frame.payload(), body.length);
        } else if (flow == null) {
            onHeartbeat(frame);
        } else {
            flow.gate().deliver(() -> onHeartbeat(frame));
        }
    }

    /** Returns true, because a heartbeat is never postponed. */
    private boolean onHeartbeat(ReceivedFrame frame) {
        if (frame.isPing()) {
            outbox.answerPing();
        } else if (!isLossless()) {
            congestion.onHeartbeat(frame.payload());
        }
        return true;
    }

    private void onFrame(Receivers.@Nullable Subscription to, Bytes payload, int bodyBytes) {
        endpoint.counters().received(WireFormat.PREFIX_BYTES + bodyBytes);
        if (flow == null) {
            offer(to, payload);
        } else {
            flow.gate().deliver(() -> offer(to, payload));
        }
    }

    /** Returns false if the frame must be offered again. */
    private boolean offer(Receivers.@Nullable Subscription to, Bytes payload) {
        // The answer to a request would be dropped.
        Receivers.Delivery delivery = to == null || (flow != null && outbox.isEnding())
                ? Receivers.Delivery.DROPPED
                : link.deliver(this, to, payload);
        if (delivery == Receivers.Delivery.DROPPED) {
            endpoint.counters().dropped();
        } else if (delivery == Receivers.Delivery.FAILED && isLossless()) {
            outbox.end();
        }
        return delivery != Receivers.Delivery.POSTPONED;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (framesInPass >= FRAMES_PER_PASS) {
            channel.config().setAutoRead(true);
        }
        framesInPass = 0;
        heartbeat.onData();
        if (reader != null && !isLossless()) {
            congestion.onRead(reader.isInRecord() || bytesInTls() > 0);
        }
    }

    /** Returns the bytes that have arrived, but that the reader has not seen yet. */
    private int bytesInTls() {
        return tls == null ? 0 : tls.incompleteBytes();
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
            outbox.close();
            gate.close();
            endpoint.clients().remove(link.peer(), link);
            heartbeat.stop();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedFrameException) {
            endpoint.counters().bad();
            end("bad frame from " + (flow == null ? link.peer() : "a client"), ForeignText.reason(cause));
        } else if (cause instanceof IOException) {
            channel.close();
        } else {
            end("error with " + link.peer(), cause.toString());
        }
    }

    private void onTick() {
        if (flow == null) {
            return;
        }
        if (flow.gate().isPaused()) {
            // Its heartbeats wait in the socket.
            heartbeat.onData();
        }
        flow.tick(bytesInTls()).ifPresent(reason -> {
            warnOfClient(reason);
            // Lets the kernel drop the unsent bytes, too.
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            ConnectionLimit.closeAtOnce(channel);
        });
    }

    /** All clients share one topic, so that they cannot fill the log. */
    private void warnOfClient(String reason) {
        endpoint.log()
                .warn("slow client", "closing the connection to " + link.peer() + " at " + address() + ": " + reason);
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

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.connection;

import com.google.protobuf.InvalidProtocolBufferException;
import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.spi.MalformedFrameException;
import io.consenso.transport.netty.internal.tls.Tls;
import io.consenso.transport.netty.internal.tls.TlsHandler;
import io.consenso.transport.netty.internal.wire.FrameReader;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.consenso.transport.netty.proto.Handshake;
import io.consenso.transport.netty.proto.Hello;
import io.consenso.transport.netty.proto.Verdict;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Performs the handshake, in which both sides check the identity of the peer. The dialer sends Hello. The acceptor
 * replies with Hello and its verdict. The dialer replies with its verdict. If both sides accept, a {@link Connection}
 * replaces this handler.
 *
 * <p>If both peers dial at once, the one with the smaller id accepts only the first {@code Hello} that it gets, and closes
 * the other socket. So neither side uses a connection that is then replaced. The other peer must not choose too, or each
 * could close the socket that the other has chosen.
 *
 * <p>A peer may already be connected when its {@code Hello} arrives. If the {@code instance} is the same, the new
 * connection replaces the old one, unless only the old one was made by the peer with the smaller id. In that case, and
 * if the {@code instance} differs, the acceptor pings the old connection before it answers:
 *
 * <ul>
 *   <li>If the old one answers, the new one is refused, because two processes have the same id. If it is the same
 *       process, the new one is closed without a reason.
 *   <li>If the old one is closed, the new one is accepted.
 *   <li>If the old one is silent for half of {@code idleTimeout} or of {@code handshakeTimeout}, whichever is less, it
 *       is closed, and the new one is accepted.
 * </ul>
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failure closes the channel, which channelInactive handles
final class HandshakeHandler extends ChannelInboundHandlerAdapter {
    private final Endpoint endpoint;
    private final HandshakeRules rules;
    private final FrameReader reader;
    private final @Nullable Dialer dialer;
    private final @Nullable Link dialed;
    private @Nullable Link accepted;
    private @Nullable Link caller;
    private long instance;
    private String reportedAddress = "";
    private int peerFrameBytesMax;
    private boolean isGreeted;
    private @Nullable Future<?> timeout;
    private boolean isOver;

    /** {@code dialer} has made the connection; null for an incoming one. */
    HandshakeHandler(Endpoint endpoint, FrameReader reader, @Nullable Dialer dialer) {
        this.endpoint = endpoint;
        this.reader = reader;
        this.dialer = dialer;
        dialed = dialer == null ? null : dialer.link();
        rules = new HandshakeRules(endpoint);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        long nanos = endpoint.options().handshakeTimeout().toNanos();
        timeout = ctx.executor()
                .schedule(
                        () -> giveUp(
                                ctx,
                                "no answer to the handshake within "
                                        + endpoint.options().handshakeTimeout().toMillis() + " ms"),
                        nanos,
                        TimeUnit.NANOSECONDS);
        if (dialed != null) {
            sendHello(ctx, dialed.peer().value());
            ctx.flush();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedFrameException {
        if (isOver) {
            return;
        }
        if (endpoint.tls().isPresent()
                && tls(ctx).isEmpty()
                && !endpoint.options().insecure()) {
            refusePlain(ctx);
            return;
        }
        Handshake step = parse((byte[]) message);
        if (step.hasHello() && !isGreeted) {
            isGreeted = true;
            instance = step.getHello().getInstance();
            reportedAddress = step.getHello().getAddress();
            peerFrameBytesMax = step.getHello().getFrameBytesMax();
            onHello(ctx, step.getHello());
        } else if (step.hasVerdict() && step.getVerdict().getRefusal().isEmpty() && accepted != null) {
            onAccepted(ctx, accepted);
        } else if (step.hasVerdict() && !step.getVerdict().getRefusal().isEmpty()) {
            endpoint.counters().refused();
            refuse(ctx, "the other side refused: " + step.getVerdict().getRefusal());
            ctx.close();
        } else {
            throw new MalformedFrameException("unexpected handshake message");
        }
    }

    /** Returns nothing if this connection has no TLS. */
    private Optional<Tls> tls(ChannelHandlerContext ctx) {
        return endpoint.tls().filter(_ -> ctx.pipeline().get(TlsHandler.class) != null);
    }

    /** Sends a verdict without a Hello, so that the caller learns the reason and nothing about this node. */
    private void refusePlain(ChannelHandlerContext ctx) {
        endpoint.counters().refused();
        warn(ctx, "refused: the other side does not use TLS");
        ctx.write(WireFormat.magic(), ctx.voidPromise());
        sendVerdict(
                        ctx,
                        "it requires TLS, so the caller needs the secret of the cluster, a client key or a certificate")
                .addListener(ChannelFutureListener.CLOSE);
    }

    private static ChannelFuture sendVerdict(ChannelHandlerContext ctx, String refusal) {
        Verdict verdict =
                Verdict.newBuilder().setRefusal(ForeignText.line(refusal)).build();
        return ctx.writeAndFlush(WireFormat.message(
                ctx.alloc(), Handshake.newBuilder().setVerdict(verdict).build()));
    }

    private static Handshake parse(byte[] message) throws MalformedFrameException {
        try {
            return Handshake.parseFrom(message);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedFrameException("cannot parse the handshake message", e);
        }
    }

    private void onHello(ChannelHandlerContext ctx, Hello hello) {
        Optional<String> unproved = tls(ctx).flatMap(tls -> tls.refusal(ctx.channel(), hello, dialed != null));
        // A caller that is not who it claims to be must have no effect on the link to the real peer.
        Optional<Link> link = unproved.isPresent() ? Optional.empty() : rules.link(hello);
        if (dialed == null) {
            sendHello(ctx, hello.getFrom());
            // A caller that looks for another peer at this address may not know the address of this one.
            if (hello.getTo().equals(endpoint.options().self().value())) {
                link.ifPresent(Link::onCall);
            }
        }
        caller = link.orElse(null);
        Optional<String> reason = unproved.or(() -> rules.refusalReason(hello, dialed, ctx.channel()));
        Connection other = link.map(this::connectionToKeep).orElse(null);
        if (reason.isPresent() || other == null) {
            answer(ctx, hello, reason);
        } else if (dialed == null) {
            refuseIfAlive(ctx, hello, other);
        } else {
            // There was no connection when this attempt began, so the other one is new and works.
            abandon(ctx);
        }
    }

    /** Returns the current connection to the peer, or null if there is none or this one replaces it. */
    private @Nullable Connection connectionToKeep(Link link) {
        Connection other = link.connection();
        if (other != null && other.isDialed() && dialed != null) {
            // Two addresses lead to the peer.
            return other;
        }
        return other == null || other.isReplacedBy(instance, endpoint.isPreferred(link.peer(), dialed != null))
                ? null
                : other;
    }

    /**
     * Handles a Hello while another connection with the same peer id is open. If the other side of that connection
     * still answers, it stays. Then either two processes have the same id, which would close each other's connections
     * forever, or both peers have connected at the same time. If there is no answer, the old connection is left over
     * from a crash or a network failure.
     */
    private void refuseIfAlive(ChannelHandlerContext ctx, Hello hello, Connection other) {
        String refusal = "another process with the id " + hello.getFrom() + " is connected from " + other.address()
                + " and answers; stop one of them";
        Promise<Boolean> isAlive = ctx.executor().newPromise();
        isAlive.addListener(_ -> {
            if (isOver) {
                return;
            }
            if (isAlive.getNow() && other.instance() == instance) {
                abandon(ctx);
            } else {
                answer(ctx, hello, isAlive.getNow() ? Optional.of(refusal) : Optional.empty());
            }
        });
        other.ping(isAlive);
    }

    /** Closes this connection because there is a better one with the same process. */
    private void abandon(ChannelHandlerContext ctx) {
        finish();
        ctx.close();
    }

    private void answer(ChannelHandlerContext ctx, Hello hello, Optional<String> reason) {
        if (reason.isEmpty()) {
            Link link = dialed != null ? dialed : incomingLink(hello);
            if (endpoint.dialsFirst(link.peer()) && !link.tryChoose(ctx.channel(), instance, dialed != null)) {
                abandon(ctx);
                return;
            }
            accepted = link;
        }
        ChannelFuture written = sendVerdict(ctx, reason.orElse(""));
        if (reason.isPresent()) {
            endpoint.counters().refused();
            refuse(ctx, "refused: " + reason.get());
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** Each connection of a client gets an id of its own, so clients cannot take the place of each other. */
    private Link incomingLink(Hello hello) {
        if (!hello.getClient()) {
            return endpoint.link(PeerId.of(hello.getFrom()));
        }
        PeerId id = PeerId.of(
                "client." + Long.toHexString(ThreadLocalRandom.current().nextLong()));
        return new Link(id, Link.Kind.CLIENT, endpoint.receivers());
    }

    private void onAccepted(ChannelHandlerContext ctx, Link link) {
        finish();
        Connection connection = new Connection(endpoint, link, instance, dialed != null, ctx.channel());
        connection.limitFrames(peerFrameBytesMax);
        ctx.pipeline().replace(this, "connection", connection);
        reader.allow(endpoint.options().frameBytesMax() + WireFormat.OVERHEAD_BYTES_MAX);
        if (link.kind() != Link.Kind.MEMBER) {
            endpoint.clients().put(link.peer(), link);
            link.attach(connection);
            recordRights(ctx, link);
            return;
        }
        // Log before the connection is attached, so that the line is present as soon as the connection is in use.
        endpoint.log().reset("dial " + link.peer());
        endpoint.log().reset("closed " + link.peer());
        endpoint.log()
                .info(
                        "open " + link.peer(),
                        "connected to " + link.peer() + " at " + ctx.channel().remoteAddress());
        link.foundAt(dialer == null ? reportedAddress : dialer.onAccepted());
        if (link.attach(connection)) {
            recordRights(ctx, link);
        } else {
            // At the same moment, another process with the same id has connected, or a preferred connection was made.
            // In the first case, the next attempt is refused with a reason.
            ctx.close();
        }
    }

    private void recordRights(ChannelHandlerContext ctx, Link link) {
        Channel channel = ctx.channel();
        boolean isMember = link.kind() == Link.Kind.MEMBER;
        tls(ctx).ifPresent(tls ->
                tls.admitted().onConnect(link.peer(), isMember, channel, tls.credentials(channel), dialed != null));
    }

    private void sendHello(ChannelHandlerContext ctx, String peer) {
        Handshake hello = Handshake.newBuilder().setHello(rules.hello(peer)).build();
        ctx.write(WireFormat.magic(), ctx.voidPromise());
        ctx.write(WireFormat.message(ctx.alloc(), hello), ctx.voidPromise());
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        giveUp(ctx, "the other side closed the connection during the handshake");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        try {
            Optional<String> ofTls = endpoint.tls().flatMap(tls -> tls.failure(cause));
            if (ofTls.isEmpty() && cause instanceof IOException && !(cause instanceof MalformedFrameException)) {
                giveUp(ctx, ForeignText.reason(cause));
            } else if (!isOver) {
                endpoint.counters().bad();
                String reason = ofTls.orElse(ForeignText.reason(cause));
                if (ofTls.isPresent() ? Tls.isRefusal(cause) : cause instanceof MalformedFrameException) {
                    refuse(ctx, reason);
                } else {
                    warn(ctx, reason);
                }
            }
        } finally {
            ctx.close();
        }
    }

    /**
     * Closes the connection and logs the reason as information only: this is normal while a peer starts, stops or is
     * unreachable. Health checks also connect and close without a handshake.
     */
    private void giveUp(ChannelHandlerContext ctx, String reason) {
        if (!isOver) {
            finish();
            if (dialed != null && endpoint.options().isClient()) {
                // The user of a client does not see the log of the member.
                warn(ctx, reason + "; if this repeats, check that both sides use TLS or neither does");
            } else if (dialed != null) {
                endpoint.log().cannotConnect(dialed.peer(), reason);
            } else {
                endpoint.log()
                        .info("unfinished", "connection from " + ctx.channel().remoteAddress() + ": " + reason);
            }
        }
        ctx.close();
    }

    /** Warns, and tells the receivers if a known peer has no connection because of this. */
    private void refuse(ChannelHandlerContext ctx, String reason) {
        String shown = ForeignText.line(reason);
        warn(ctx, shown);
        if (dialed != null) {
            rules.onRefusal(dialed.peer(), shown);
        } else if (caller != null && caller.connection() == null) {
            // This process does not dial a peer that keeps calling.
            rules.onRefusal(caller.peer(), shown);
        }
    }

    /**
     * Logs a warning: the other side is misconfigured or not a peer. All unknown callers share one topic, so that they
     * cannot fill the log.
     */
    private void warn(ChannelHandlerContext ctx, String reason) {
        finish();
        SocketAddress address = ctx.channel().remoteAddress();
        if (dialed != null) {
            String message = "connection to " + dialed.peer() + " at " + address + ": " + reason;
            endpoint.log().warn("connection to " + dialed.peer() + reason, message);
        } else {
            PeerId known = caller == null ? null : caller.peer();
            endpoint.log().warn("connection from " + known, "connection from " + address + ": " + reason);
        }
    }

    private void finish() {
        isOver = true;
        if (timeout != null) {
            timeout.cancel(false);
        }
    }
}

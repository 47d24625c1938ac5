// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.consenso.transport.netty.internal.flow.ConnectionLimit;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.util.Comparator;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLEngine;

/**
 * Computes the handshakes of TLS apart from the event loops. Those of members come first, then the oldest ones, so a
 * handshake that has begun is finished before the next begins. There are no threads while it is idle. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // addListener returns the future that it was called on
final class HandshakeThreads {
    /**
     * The application protocol (RFC 7301) that a member offers. No certificate is known before the handshake, so this
     * claim sets its priority. It grants nothing else.
     */
    static final String OF_MEMBER = "consenso-member";

    /** A client is turned away while this many handshakes wait, a member while twice as many wait. */
    static final int WAITING_MAX = 256;

    /** Netty keeps all that arrives while a handshake waits. The JDK accepts messages of at most 32 KiB. */
    static final int HANDSHAKE_BYTES_MAX = 128 << 10;

    private static final int FIRST_MESSAGE_BYTES_MAX = 4 << 10;
    private static final long CLOSE_SECONDS_MAX = 2;

    private final ThreadPoolExecutor pool;
    private final AtomicLong handshakes = new AtomicLong();

    HandshakeThreads(int threads, ThreadFactory factory) {
        Comparator<Runnable> order = Comparator.comparingLong(task -> ((Step) task).rank());
        pool = new ThreadPoolExecutor(
                threads, threads, 1, TimeUnit.SECONDS, new PriorityBlockingQueue<>(WAITING_MAX, order), factory);
        pool.allowCoreThreadTimeOut(true);
    }

    /** Adds the handlers for TLS to the front of the pipeline. */
    void secure(Channel channel, SSLEngine engine) {
        Handshake handshake = new Handshake(channel, engine.getUseClientMode());
        SslHandler tls = new TlsHandler(engine, handshake);
        tls.handshakeFuture().addListener(done -> handshake.isOver = done.isSuccess());
        channel.pipeline().addFirst(handshake, tls);
    }

    /** Drops the waiting handshakes, and waits for the running steps. Each takes milliseconds. */
    void close() {
        pool.shutdownNow();
        boolean isInterrupted = Thread.interrupted();
        try {
            pool.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            isInterrupted = true;
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The smallest rank runs first. */
    private record Step(long rank, Channel channel, Runnable task) implements Runnable {
        @Override
        public void run() {
            if (channel.isOpen()) {
                task.run();
            }
        }
    }

    /** The handshake of one connection, which has at most one step at a time. Event loop only. */
    private final class Handshake extends ChannelInboundHandlerAdapter implements Executor {
        private final Channel channel;
        private final long number = handshakes.incrementAndGet();
        private boolean isOfMember;
        private boolean hasBegun;
        private boolean isOver;
        private long bytes;

        Handshake(Channel channel, boolean isDialed) {
            this.channel = channel;
            isOfMember = isDialed;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (isOver) {
                ctx.fireChannelRead(message);
                ctx.pipeline().remove(this);
                return;
            }
            ByteBuf in = (ByteBuf) message;
            if (bytes == 0) {
                int length = Math.min(in.readableBytes(), FIRST_MESSAGE_BYTES_MAX);
                isOfMember |= in.toString(in.readerIndex(), length, ISO_8859_1).contains(OF_MEMBER);
            }
            bytes += in.readableBytes();
            if (bytes > HANDSHAKE_BYTES_MAX) {
                in.release();
                abort("the TLS handshake is longer than " + HANDSHAKE_BYTES_MAX + " bytes");
            } else {
                ctx.fireChannelRead(in);
            }
        }

        @Override
        public void execute(Runnable task) {
            if (!hasBegun && pool.getQueue().size() >= (isOfMember ? 2 * WAITING_MAX : WAITING_MAX)) {
                abortLater("too many TLS handshakes are waiting");
                return;
            }
            hasBegun = true;
            try {
                pool.execute(new Step(isOfMember ? Long.MIN_VALUE + number : number, channel, task));
            } catch (RejectedExecutionException _) {
                abortLater("the transport is closed");
            }
        }

        /** The handler of TLS is in the middle of a call. */
        private void abortLater(String reason) {
            channel.eventLoop().execute(() -> abort(reason));
        }

        /** Closes the socket directly, because the handler of TLS would wait for its step. */
        private void abort(String reason) {
            channel.pipeline().fireExceptionCaught(new IOException(reason));
            ConnectionLimit.closeAtOnce(channel);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.examples.kv.RequestReader.ProtocolViolation;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client. Requests are executed and answered in order, although many are in progress at the same
 * time.
 *
 * <p>Writes go through the log without waiting for each other. Reads do not use the log. Mixed requests need two rules:
 *
 * <ul>
 *   <li>A read after unanswered writes also goes through the log. So it sees their effects.
 *   <li>A write after unanswered reads waits until they are answered. Otherwise they could see its effect. All requests
 *       after it also wait.
 * </ul>
 *
 * <p>Everything runs on the event loop of the connection except {@link Waiting#complete}, which any thread may call.
 */
@SuppressWarnings(
        "FutureReturnValueIgnored") // what becomes of a request is its reply; what fails to be written has no reader
final class RespConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(RespConnection.class);

    /** The number of requests that one connection can have in progress. Further ones wait. */
    private static final int WINDOW = 1024;

    /** Answers are written in pieces of about this size, so that the server notices a slow client. */
    private static final int BURST_BYTES = 256 << 10;

    private final Backend backend;
    private final Administration administration;
    private final ReadMode reads;
    private final Session session;
    private final Channel channel;
    private final ReadyConnections connections;

    private final Deque<Waiting> unanswered = new ArrayDeque<>();
    private final Deque<Object> held = new ArrayDeque<>();
    private final AtomicBoolean answerDue = new AtomicBoolean();
    private int inLog;
    private int inQuery;
    private boolean closing;

    RespConnection(Channel channel, Backend backend, ReadMode reads, Session session, ReadyConnections connections) {
        this.backend = backend;
        administration = new Administration(backend);
        this.reads = reads;
        this.session = session;
        this.channel = channel;
        this.connections = connections;
    }

    /** Receives the answer to a request. */
    private enum Route {
        HERE,
        LOG,
        QUERY
    }

    /** The place of a request in the queue of answers. */
    private final class Waiting {
        private final Route route;
        private final boolean isResp3 = session.isResp3();
        private volatile @Nullable Reply reply;

        Waiting(Route route) {
            this.route = route;
        }

        void complete(Reply answer) {
            reply = answer;
            answerSoon();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!closing) {
            held.add(message);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        answerSoon();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        answer();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // The client sends no further requests but may still read answers.
        if (event == ChannelInputShutdownEvent.INSTANCE && !closing) {
            held.add(event);
            answer();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closing = true;
        held.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof DecoderException) {
            Throwable reported = cause.getCause() == null ? cause : cause.getCause();
            channelRead(context, new ProtocolViolation(String.valueOf(reported.getMessage())));
            answer();
        } else {
            // The client has closed the connection.
            if (!(cause instanceof IOException)) {
                LOG.warn("closing the connection of {}", channel.remoteAddress(), cause);
            }
            channel.close();
        }
    }

    /** Returns false if the message must wait. */
    private boolean dispatch(Object message) {
        if (message instanceof Request request) {
            return unanswered.size() < WINDOW && dispatch(request);
        }
        if (message instanceof ProtocolViolation violation) {
            answerNow(new Reply.Failure(String.valueOf(violation.getMessage())));
        }
        closing = true;
        return true;
    }

    private boolean dispatch(Request request) {
        try {
            Verb verb = Verb.of(request);
            if (verb.kind() == Verb.Kind.CONNECTION) {
                answerHere(verb, request);
                return true;
            }
            if (verb.kind() == Verb.Kind.ADMINISTRATION) {
                administer(verb, request);
                return true;
            }
            if (verb.kind() == Verb.Kind.WRITE && inQuery > 0) {
                return false;
            }
            Bytes command = KvRequests.translate(verb, request).encode();
            if (verb.kind() == Verb.Kind.WRITE || inLog > 0) {
                inLog++;
                send(Route.LOG, verb.kind(), backend.propose(), command);
            } else {
                inQuery++;
                send(Route.QUERY, verb.kind(), query -> backend.query().apply(query, reads), command);
            }
        } catch (Refusal refusal) {
            answerNow(refusal.reply());
        }
        return true;
    }

    private void answerHere(Verb verb, Request request) throws Refusal {
        if (verb == Verb.INFO) {
            Waiting waiting = enqueue(Route.HERE);
            backend.query()
                    .apply(new KvCommand(KvCommand.Op.DIGEST).encode(), ReadMode.LOCAL)
                    .whenComplete((encoded, failure) -> waiting.complete(
                            Info.render(backend, request, failure == null ? Reply.decode(encoded) : null)));
            return;
        }
        answerNow(session.answer(verb, request));
        closing |= verb == Verb.QUIT;
    }

    private void administer(Verb verb, Request request) throws Refusal {
        CompletableFuture<Reply> done = administration.run(verb, request);
        Waiting waiting = enqueue(Route.HERE);
        done.whenComplete((reply, failure) ->
                waiting.complete(failure == null ? reply : Failures.reply(failure, verb == Verb.TRANSFER)));
    }

    private void send(Route route, Verb.Kind kind, Function<Bytes, CompletableFuture<Bytes>> way, Bytes command) {
        Waiting waiting = enqueue(route);
        way.apply(command)
                .whenComplete((encoded, failure) -> waiting.complete(
                        failure == null ? Reply.decode(encoded) : Failures.reply(failure, kind == Verb.Kind.READ)));
    }

    private Waiting enqueue(Route route) {
        Waiting waiting = new Waiting(route);
        unanswered.add(waiting);
        return waiting;
    }

    private void answerNow(Reply reply) {
        enqueue(Route.HERE).reply = reply;
    }

    /** Calls {@link #answer} soon. Several calls in a row need only one task on the event loop. Any thread. */
    private void answerSoon() {
        if (answerDue.compareAndSet(false, true)) {
            connections.add(this::answer);
        }
    }

    /** Writes the answers, submits the waiting requests, and reads more if there is room. */
    private void answer() {
        answerDue.set(false);
        boolean wrote = false;
        do {
            wrote |= writeAnswered();
        } while (dispatchHeld());
        if (wrote) {
            channel.flush();
        }
        if (closing && unanswered.isEmpty()) {
            channel.writeAndFlush(channel.alloc().buffer(0)).addListener(ChannelFutureListener.CLOSE);
        } else {
            channel.config().setAutoRead(held.isEmpty() && channel.isWritable());
        }
    }

    private boolean dispatchHeld() {
        boolean any = false;
        while (!held.isEmpty() && !closing && dispatch(held.getFirst())) {
            held.removeFirst();
            any = true;
        }
        return any;
    }

    private boolean writeAnswered() {
        boolean wrote = false;
        while (isAnswered(unanswered.peek()) && channel.isWritable()) {
            ByteBuf out = channel.alloc().buffer();
            while (isAnswered(unanswered.peek()) && out.readableBytes() < BURST_BYTES) {
                take(unanswered.remove(), out);
            }
            channel.write(out);
            wrote = true;
        }
        return wrote;
    }

    private static boolean isAnswered(@Nullable Waiting waiting) {
        return waiting != null && waiting.reply != null;
    }

    private void take(Waiting waiting, ByteBuf out) {
        inLog -= waiting.route == Route.LOG ? 1 : 0;
        inQuery -= waiting.route == Route.QUERY ? 1 : 0;
        Reply reply = waiting.reply;
        if (reply != null) {
            RespWriter.write(reply, waiting.isResp3, out);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.server;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.ReadMode;
import io.consenso.examples.kv.internal.request.Request;
import io.consenso.examples.kv.internal.request.RequestReader;
import io.consenso.examples.kv.internal.request.RequestReader.ProtocolViolation;
import io.consenso.examples.kv.internal.store.KvCommand;
import io.consenso.examples.kv.internal.store.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;

/**
 * The connection of one client. It reads requests into its {@link Pipeline} while there is memory for them, and pauses
 * otherwise. Everything runs on the event loop of the connection, except {@link #advanceSoon}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do if closing fails
final class RespConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = ForeignText.logger(RespConnection.class);

    /** How often {@link #check} runs while memory is short. */
    static final long CHECK_MILLIS = 500;

    /** A client that holds memory of the pool is closed after so many checks with too little progress. */
    static final int STALLED_CHECKS_MAX = 4;

    /** A request is refused after it has queued for memory during so many checks. */
    static final int QUEUED_CHECKS_MAX = 20;

    private static final int PROGRESS_BYTES_MIN = 32 << 10;
    private static final Reply NO_MEMORY = new Reply.Failure("TRYAGAIN other clients use the memory of the node");
    private static final Set<String> HTTP_METHODS = Set.of("GET", "HEAD", "PUT", "DELETE", "OPTIONS", "PATCH");

    private final Channel channel;
    private final ReadyConnections connections;
    private final ClientMemory.Account account;
    private final Session session;
    private final RequestReader reader;
    private final RespWriter writer;
    private final Pipeline pipeline;

    private final Deque<ByteBuf> input = new ArrayDeque<>(2);
    private final AtomicBoolean isDue = new AtomicBoolean();
    private boolean hasSlot;
    private boolean isInputShut;
    private boolean hasEnded;
    private boolean isInactive;
    private boolean isReleased;

    private long receivedBytes;
    private long bytesAtLastCheck;
    private int stalledChecks;
    private int queuedChecks;

    /** What all connections of a server share. */
    record Shared(Service service, ReadMode reads, ClientMemory clients) {}

    RespConnection(
            Channel channel,
            Shared shared,
            Session session,
            ClientMemory.Account account,
            ReadyConnections connections) {
        this.channel = channel;
        this.connections = connections;
        this.account = account;
        this.session = session;
        reader = new RequestReader(KvCommand.VALUE_BYTES_MAX, this::takeForRequest, session::isAdmitted);
        writer = new RespWriter(channel, account, this::sent);
        pipeline = new Pipeline(
                shared.service(), shared.reads(), session, shared.clients(), account, writer, this::advanceSoon);
        account.wakeWith(this::advanceSoon);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf data = (ByteBuf) message;
        receivedBytes += data.readableBytes();
        input.add(data);
        read();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        advanceSoon();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // The client sends no further requests but may still read answers.
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            isInputShut = true;
            advanceSoon();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        isInactive = true;
        end();
        pipeline.close();
        account.leaveQueue();
        advance();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // An IOException means that the client has closed the connection.
        if (!(cause instanceof IOException)) {
            LOG.warn("closing the connection of {}", channel.remoteAddress(), cause);
        }
        channel.close();
    }

    /** Moves requests from the input to the pipeline. Returns whether there were any. */
    private boolean read() {
        boolean any = false;
        try {
            // A request that queues for memory keeps its place, so nothing else may take any.
            while (!hasEnded
                    && !input.isEmpty()
                    && !pipeline.isFull()
                    && !(account.isQueued() && pipeline.hasWaiting())) {
                ByteBuf data = input.getFirst();
                if (!hasSlot && !data.isReadable()) {
                    input.remove().release();
                    continue;
                }
                hasSlot = hasSlot || takeForRequest(Pipeline.SLOT_BYTES);
                List<Bytes> words = hasSlot ? reader.read(data) : null;
                if (words != null) {
                    accept(words);
                    any = true;
                } else if (reader.needsMemory(data)) {
                    break;
                } else {
                    input.remove().release();
                }
            }
        } catch (ProtocolViolation violation) {
            pipeline.add(new Reply.Failure(String.valueOf(violation.getMessage())));
            hasEnded = true;
            any = true;
        }
        if (hasEnded || (isInputShut && input.isEmpty())) {
            end();
        }
        channel.config().setAutoRead(input.isEmpty() && !hasEnded);
        return any;
    }

    private boolean takeForRequest(long bytes) {
        return account.take(bytes, pipeline.isEmpty() && writer.isEmpty());
    }

    private void accept(List<Bytes> words) {
        long takenBytes = Pipeline.SLOT_BYTES + reader.collectTakenBytes();
        hasSlot = false;
        if (words.isEmpty()) {
            account.release(takenBytes);
            return;
        }
        Request request = new Request(words);
        String name = request.name();
        if (isHttp(name, request)) {
            account.release(takenBytes);
            RareWarning.HTTP.log(channel);
            hasEnded = true;
        } else {
            if (session.lacksPassword() && session.isAdmitted() && !Verb.needsNoPassword(request)) {
                RareWarning.NO_PASSWORD.log(channel);
            }
            pipeline.add(request, takenBytes);
            hasEnded = name.equals("QUIT");
        }
    }

    /** Any web page can make a browser send a request to this port. The lines of its body must not run as commands. */
    private static boolean isHttp(String name, Request request) {
        return name.equals("POST")
                || name.equals("HOST:")
                || (request.size() == 3
                        && HTTP_METHODS.contains(name)
                        && request.text(2).startsWith("HTTP/"));
    }

    /** Reads no further requests. The connection closes when the earlier ones are answered. */
    private void end() {
        hasEnded = true;
        input.forEach(ByteBuf::release);
        input.clear();
        reader.clear();
        account.release(reader.collectTakenBytes() + (hasSlot ? Pipeline.SLOT_BYTES : 0));
        hasSlot = false;
    }

    private void sent() {
        if (writer.isEmpty() && (hasEnded || pipeline.hasWaiting() || !input.isEmpty())) {
            advanceSoon();
        }
    }

    /** Calls {@link #advance} soon. Several calls in a row need only one task on the event loop. Any thread. */
    private void advanceSoon() {
        if (isDue.compareAndSet(false, true)) {
            connections.add(this::advance);
        }
    }

    /** Writes the answers, starts the waiting requests, and reads more if there is room. */
    private void advance() {
        isDue.set(false);
        try {
            boolean hasMoved = true;
            while (hasMoved) {
                pipeline.answer();
                hasMoved = pipeline.start();
                hasMoved |= read();
                queuedChecks = hasMoved || !account.isQueued() ? 0 : queuedChecks;
            }
        } catch (RuntimeException e) {
            // The other connections of the event loop must still run.
            channel.pipeline().fireExceptionCaught(e);
        }
        if (hasEnded && pipeline.isEmpty() && writer.isEmpty() && !isReleased) {
            if (isInactive) {
                isReleased = true;
                account.close();
            } else {
                channel.close();
            }
        }
    }

    /** Ends a long wait for memory, and closes a client that keeps memory which others need. */
    void check() {
        long bytes = receivedBytes + writer.sentBytes();
        boolean isIncomplete = reader.isInRequest() || pipeline.holdsTransaction();
        boolean waitsForClient = !writer.isEmpty() || (isIncomplete && input.isEmpty() && pipeline.isEmpty());
        boolean isStalled = waitsForClient && account.isBorrowing() && bytes - bytesAtLastCheck < PROGRESS_BYTES_MIN;
        bytesAtLastCheck = bytes;
        stalledChecks = isStalled ? stalledChecks + 1 : 0;
        if (stalledChecks >= STALLED_CHECKS_MAX) {
            RareWarning.STALLED.log(channel);
            channel.close();
        } else if (account.isQueued() && ++queuedChecks >= QUEUED_CHECKS_MAX) {
            queuedChecks = 0;
            account.leaveQueue();
            if (pipeline.hasWaiting()) {
                pipeline.refuseNext(NO_MEMORY);
            } else {
                pipeline.add(NO_MEMORY);
                end();
            }
            advanceSoon();
        }
    }
}

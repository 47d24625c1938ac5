// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.overload;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import io.consenso.Bytes;
import io.consenso.runtime.proto.ClientCommands;
import io.consenso.runtime.proto.ClientQuery;
import io.consenso.runtime.proto.ClientReply;
import io.consenso.runtime.proto.ClientRequest;
import io.consenso.runtime.proto.OpenSession;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.proto.FrameHeader;
import io.consenso.transport.netty.proto.Handshake;
import io.consenso.transport.netty.proto.Hello;
import io.consenso.transport.netty.proto.Verdict;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** One connection of a client in a {@link Crowd}. Its methods throw when the connection has ended. */
final class CrowdClient implements CrowdSocket.Reader {
    private static final ByteString COMMAND = ByteString.copyFrom(new byte[256 << 10]);
    private static final ByteString QUERY =
            ByteString.copyFrom(Bytes.ofLong(1 << 20).toArray());
    private static final int QUERIES_MAX = 8;
    private static final int PROBES_PER_TICK = 200;
    private static final FrameHeader HEADER = FrameHeader.newBuilder()
            .setGroup(Transport.FROM_CLIENT + OverloadedNode.GROUP)
            .build();

    private final Kind kind;
    private final CrowdSocket socket;
    private final Consumer<Crowd.Event> events;
    private final long nonce = ThreadLocalRandom.current().nextLong();
    private boolean isAccepted;
    private long lastId;
    private int unanswered;
    private long session;
    private long sequence = 1;

    /** What a client does. */
    enum Kind {
        /** Sends one command of 256 KiB after the other. */
        WRITES,
        /** Asks for answers of 1 MiB, and reads them. */
        READS,
        /** Asks for the same answers, and never reads. */
        NEVER_READS,
        /** Sends bursts of tiny requests. */
        FLOODS,
        /** Connects, and sends nothing. */
        SILENT
    }

    CrowdClient(Kind kind, InetSocketAddress member, Selector selector, Object owner, Consumer<Crowd.Event> events)
            throws IOException {
        this.kind = kind;
        this.events = events;
        socket = new CrowdSocket(member, selector, owner);
        if (kind != Kind.SILENT) {
            Hello.Builder hello = Hello.newBuilder()
                    .setLowestVersion(1)
                    .setHighestVersion(1)
                    .setCluster("default")
                    .setClient(true);
            socket.sendMagic();
            socket.sendRecord(Handshake.newBuilder().setHello(hello).build().toByteArray());
        }
    }

    void onReady(SelectionKey key, ByteBuffer buffer) throws IOException {
        if (key.isReadable()) {
            socket.read(buffer, this);
        }
        socket.flush();
    }

    /** Sends a heartbeat and the requests that are due. */
    void tick() throws IOException {
        if (isAccepted && !socket.hasUnsent()) {
            socket.sendRecord(new byte[1]);
            request();
            socket.flush();
        }
    }

    private void request() throws IOException {
        int wanted = switch (kind) {
            case WRITES -> 1;
            case READS, NEVER_READS -> QUERIES_MAX;
            case FLOODS -> PROBES_PER_TICK;
            case SILENT -> 0;
        };
        for (; unanswered < wanted; unanswered++) {
            socket.sendFrame(HEADER, nextRequest().setId(++lastId).build());
        }
    }

    private ClientRequest.Builder nextRequest() {
        ClientRequest.Builder request = ClientRequest.newBuilder();
        if (kind == Kind.FLOODS) {
            return request.setLocate(true);
        } else if (kind != Kind.WRITES) {
            return request.setQuery(ClientQuery.newBuilder().setQuery(QUERY));
        } else if (session == 0) {
            return request.setOpen(OpenSession.newBuilder().setNonceHigh(nonce).setTtlMillis(60_000));
        }
        return request.setCommands(ClientCommands.newBuilder()
                .setSession(session)
                .setNonceHigh(nonce)
                .setFloor(sequence)
                .setFirstSequence(sequence)
                .addCommands(COMMAND));
    }

    @Override
    public void onRecord(ByteBuffer body) throws IOException {
        if (!isAccepted) {
            onHandshake(Handshake.parseFrom(body));
            return;
        }
        CodedInputStream in = CodedInputStream.newInstance(body);
        if (FrameHeader.parseFrom(in.readBytes()).hasGroup()) {
            onReply(ClientReply.parseFrom(in));
        }
    }

    private void onHandshake(Handshake step) throws IOException {
        if (!step.getVerdict().getRefusal().isEmpty()) {
            events.accept(Crowd.Event.REFUSED);
            throw new IOException(step.getVerdict().getRefusal());
        } else if (step.hasVerdict()) {
            isAccepted = true;
            events.accept(Crowd.Event.ACCEPTED);
            socket.sendRecord(Handshake.newBuilder()
                    .setVerdict(Verdict.getDefaultInstance())
                    .build()
                    .toByteArray());
            request();
            if (kind == Kind.NEVER_READS) {
                socket.stopReading();
            }
        }
    }

    /** After any other reply, the next request waits for a tick. */
    private void onReply(ClientReply reply) throws IOException {
        unanswered = Math.max(0, unanswered - 1);
        if (reply.hasOpened()) {
            session = reply.getOpened().getSession();
            request();
        } else if (reply.hasReopen()) {
            session = 0;
        } else if (reply.getResults().getFirstSequence() + reply.getResults().getResultsCount() > sequence) {
            sequence++;
            events.accept(Crowd.Event.WRITTEN);
            request();
        }
    }

    @Override
    public void onLongRecord() throws IOException {
        unanswered--;
        events.accept(Crowd.Event.ANSWERED);
        request();
    }

    boolean readsAnswers() {
        return isAccepted && kind == Kind.READS;
    }

    /** Returns whether a member has accepted this client, which never reads. */
    boolean holdsAnswers() {
        return isAccepted && kind == Kind.NEVER_READS;
    }

    void close() throws IOException {
        socket.close();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty;

import com.google.protobuf.MessageLite;
import io.consenso.Bytes;
import io.consenso.transport.netty.internal.wire.ReceivedFrame;
import io.consenso.transport.netty.internal.wire.WireFormat;
import io.consenso.transport.netty.proto.FrameHeader;
import io.consenso.transport.netty.proto.Handshake;
import io.consenso.transport.netty.proto.Hello;
import io.consenso.transport.netty.proto.Verdict;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The other side of a connection on a blocking socket. It sends only what a test tells it to send. */
@SuppressWarnings("exports") // public only for the tests in the packages below
public final class FakePeer implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket link;
    private final Socket socket;
    private final DataInputStream in;
    private long instance;

    public FakePeer(Socket socket) throws IOException {
        this(socket, socket);
    }

    /** @param socket the link itself, or TLS on top of it */
    private FakePeer(Socket link, Socket socket) throws IOException {
        this.link = link;
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        in = new DataInputStream(socket.getInputStream());
    }

    public static FakePeer dial(InetSocketAddress address) throws IOException {
        return new FakePeer(new Socket(address.getAddress(), address.getPort()));
    }

    /** Connects and completes the handshake as {@code from}. */
    public static FakePeer connected(InetSocketAddress address, String from, String to) throws IOException {
        return connected(address, from, to, 0);
    }

    public static FakePeer connected(InetSocketAddress address, String from, String to, long instance)
            throws IOException {
        FakePeer peer = dial(address);
        peer.instance = instance;
        return greet(peer, from, to);
    }

    public static FakePeer connected(InetSocketAddress address, String from, String to, Security security)
            throws IOException {
        Socket link = new SlowSocket();
        link.setTcpNoDelay(true);
        link.connect(address);
        return greet(new FakePeer(link, security.apply(link, "member:" + from)), from, to);
    }

    private static FakePeer greet(FakePeer peer, String from, String to) throws IOException {
        peer.magic().hello(WireFormat.VERSION, "default", from, to).awaitMagic();
        peer.nextHandshake();
        String refusal = peer.nextHandshake().getVerdict().getRefusal();
        if (!refusal.isEmpty()) {
            throw new IOException(refusal);
        }
        return peer.verdict("");
    }

    /** Connects as a client. Throws the reason if it is refused. */
    public static FakePeer client(InetSocketAddress address) throws IOException {
        return client(address, Security.PLAIN);
    }

    public static FakePeer client(InetSocketAddress address, Security security) throws IOException {
        Socket socket = new SlowSocket();
        socket.setReceiveBufferSize(32 << 10);
        socket.setTcpNoDelay(true);
        socket.connect(address);
        FakePeer peer = new FakePeer(socket, security.apply(socket, "client"));
        Hello.Builder hello = Hello.newBuilder()
                .setLowestVersion(WireFormat.VERSION)
                .setHighestVersion(WireFormat.VERSION)
                .setCluster("default")
                .setClient(true);
        peer.magic().record(Handshake.newBuilder().setHello(hello).build()).awaitMagic();
        peer.nextHandshake();
        String refusal = peer.nextHandshake().getVerdict().getRefusal();
        if (!refusal.isEmpty()) {
            peer.close();
            throw new IOException(refusal);
        }
        return peer.verdict("");
    }

    /** Accepts the next connection and completes the handshake as {@code self}. */
    static FakePeer accepted(ServerSocket server, String self, String caller) throws IOException {
        FakePeer peer = new FakePeer(server.accept());
        peer.awaitMagic();
        peer.nextHandshake();
        peer.magic().hello(WireFormat.VERSION, "default", self, caller).verdict("");
        peer.nextHandshake();
        return peer;
    }

    public FakePeer magic() throws IOException {
        return raw(bytes(WireFormat.magic()));
    }

    public FakePeer hello(int version, String cluster, String from, String to) throws IOException {
        return hello(version, version, cluster, from, to);
    }

    public FakePeer hello(int lowest, int highest, String cluster, String from, String to) throws IOException {
        Hello.Builder hello = Hello.newBuilder()
                .setLowestVersion(lowest)
                .setHighestVersion(highest)
                .setCluster(cluster)
                .setFrom(from)
                .setTo(to)
                .setInstance(instance);
        return record(Handshake.newBuilder().setHello(hello).build());
    }

    public FakePeer verdict(String refusal) throws IOException {
        return record(Handshake.newBuilder()
                .setVerdict(Verdict.newBuilder().setRefusal(refusal))
                .build());
    }

    public FakePeer frame(String group, Bytes payload) throws IOException {
        return raw(frameBytes(group, payload));
    }

    public FakePeer heartbeat() throws IOException {
        return raw(bytes(WireFormat.heartbeat(UnpooledByteBufAllocator.DEFAULT, Bytes.EMPTY)));
    }

    /** Holds back all further output until {@link #release}. Only for a peer that was made with a {@link Security}. */
    public FakePeer hold() {
        ((SlowSocket) link).hold();
        return this;
    }

    /** Sends at most this many of the bytes that are held back. */
    public void release(int count) {
        try {
            ((SlowSocket) link).release(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public FakePeer raw(byte... bytes) throws IOException {
        socket.getOutputStream().write(bytes);
        return this;
    }

    /** Encodes a frame with the generated code, and not as the transport does. */
    public static byte[] frameBytes(String group, Bytes payload) {
        return frameBytes(FrameHeader.newBuilder().setGroup(group).build(), payload);
    }

    static byte[] frameBytes(FrameHeader header, Bytes payload) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            header.writeDelimitedTo(out);
            payload.writeTo(out);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        Bytes body = Bytes.wrap(out.toByteArray());
        return Bytes.concat(List.of(Bytes.wrap(prefix(body.length(), body.crc32c())), body))
                .toArray();
    }

    static byte[] recordBytes(MessageLite message) {
        return bytes(WireFormat.message(UnpooledByteBufAllocator.DEFAULT, message));
    }

    private FakePeer record(MessageLite message) throws IOException {
        return raw(recordBytes(message));
    }

    public void awaitMagic() throws IOException {
        if (in.readInt() != WireFormat.MAGIC) {
            throw new IOException("no magic");
        }
    }

    public Handshake nextHandshake() throws IOException {
        return Handshake.parseFrom(nextBody());
    }

    /** Skips ordinary heartbeats and their answers, which may come at any time. */
    public ReceivedFrame nextFrame() throws IOException {
        long start = System.nanoTime();
        ReceivedFrame frame = nextRecord();
        while (frame.group().isEmpty() && !frame.isPing() && frame.payload().length() <= 1) {
            requireInTime(start);
            frame = nextRecord();
        }
        return frame;
    }

    /** Heartbeats keep the timeout of the socket from expiring. */
    private static void requireInTime(long startNanos) throws SocketTimeoutException {
        if (System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS)) {
            throw new SocketTimeoutException();
        }
    }

    public ReceivedFrame nextRecord() throws IOException {
        return ReceivedFrame.parse(nextBody());
    }

    private byte[] nextBody() throws IOException {
        byte[] body = new byte[in.readInt()];
        in.readInt();
        in.readFully(body);
        return body;
    }

    /** Reads until the other side closes the connection. */
    public void awaitClosed() {
        long start = System.nanoTime();
        try {
            while (in.read() >= 0) {
                requireInTime(start);
            }
        } catch (SocketTimeoutException e) {
            throw new UncheckedIOException("still open", e);
        } catch (IOException _) {
            // A reset also ends the connection.
        }
    }

    @Override
    public void close() throws IOException {
        link.close();
    }

    private static byte[] bytes(ByteBuf buffer) {
        try {
            return ByteBufUtil.getBytes(buffer);
        } finally {
            buffer.release();
        }
    }

    /** Returns a length and a checksum without a body. */
    public static byte[] prefix(int length, int checksum) {
        return ByteBuffer.allocate(WireFormat.PREFIX_BYTES)
                .putInt(length)
                .putInt(checksum)
                .array();
    }
}

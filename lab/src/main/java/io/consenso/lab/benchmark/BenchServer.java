// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static java.util.Objects.requireNonNull;

import io.consenso.lab.measure.Allocation;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A minimal server with pipelining in front of a replica, and its client. A request has a length (int), an id (long), a
 * kind (byte) and a payload. A reply has a length, the id, a flag (byte: 1 success, or this replica is the leader) and
 * a number of commands or of allocated bytes (long).
 */
@SuppressWarnings("FutureReturnValueIgnored") // a connection that fails ends the run
final class BenchServer {
    private static final byte WRITE = 0;
    private static final byte READ = 1;
    private static final byte STATUS = 2;
    private static final byte ALLOCATED = 3;
    private static final int REPLY_BYTES = 21;

    private BenchServer() {}

    /**
     * The state of a replica.
     *
     * @param applied the number of commands that it has applied
     */
    record Status(boolean isLeader, long applied) {}

    private record Reply(long id, boolean flag, long count) {}

    static void open(BenchSystem system, BenchGroup group) throws InterruptedException {
        AtomicReference<Allocation> allocation = new AtomicReference<>(new Allocation());
        LongSupplier allocated = () -> allocation.getAndSet(new Allocation()).bytes();
        system.newServer()
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(frames(() -> new Requests(system, group, allocated)))
                .bind(InetAddress.getLoopbackAddress(), group.port(group.self(), 0))
                .sync();
    }

    static BenchConnection connect(int port, Load load) throws InterruptedException {
        EventLoopGroup thread = newThread();
        Replies replies = new Replies(thread, load);
        new Bootstrap()
                .group(thread)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(frames(() -> replies))
                .connect(InetAddress.getLoopbackAddress(), port)
                .sync();
        return replies;
    }

    /** Asks the server on this port for the state of its replica. */
    static Status status(int port) throws IOException {
        Reply reply = ask(port, STATUS);
        return new Status(reply.flag(), reply.count());
    }

    /** Returns the bytes that the process of the server on this port has allocated on its heap since the last call. */
    static long allocatedBytes(int port) throws IOException {
        return ask(port, ALLOCATED).count();
    }

    private static Reply ask(int port, byte kind) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(10_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(9);
            out.writeLong(0);
            out.writeByte(kind);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            in.skipNBytes(Integer.BYTES);
            return new Reply(in.readLong(), in.readBoolean(), in.readLong());
        }
    }

    static EventLoopGroup newThread() {
        return new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    }

    private static ChannelHandler frames(Supplier<ChannelHandler> handler) {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channel.pipeline()
                        .addLast(new LengthFieldBasedFrameDecoder(16 << 20, 0, 4, 0, 4))
                        .addLast(handler.get());
            }
        };
    }

    /**
     * One connection of the server. Replies that complete at about the same time are sent together, with one wake-up of
     * the event loop.
     */
    private static final class Requests extends ChannelInboundHandlerAdapter {
        private final BenchSystem system;
        private final BenchGroup group;
        private final LongSupplier allocated;
        private final List<ByteBuf> received = new ArrayList<>();
        private final ConcurrentLinkedQueue<Reply> replies = new ConcurrentLinkedQueue<>();
        private final List<Reply> sending = new ArrayList<>();
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private final AtomicBoolean hasFailed = new AtomicBoolean();

        Requests(BenchSystem system, BenchGroup group, LongSupplier allocated) {
            this.system = system;
            this.group = group;
            this.allocated = allocated;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            received.add((ByteBuf) message);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            system.batch(() -> received.forEach(frame -> submit(context, frame)));
            received.clear();
        }

        private void submit(ChannelHandlerContext context, ByteBuf frame) {
            long id = frame.readLong();
            byte kind = frame.readByte();
            byte[] payload = new byte[frame.readableBytes()];
            frame.readBytes(payload);
            frame.release();
            if (kind >= STATUS) {
                long count = kind == STATUS ? group.applied().get() : allocated.getAsLong();
                reply(context, new Reply(id, system.isLeader(), count));
                return;
            }
            CompletableFuture<Long> result = kind == READ ? system.read() : system.write(payload);
            result.whenComplete((count, failure) -> {
                if (failure != null && !hasFailed.getAndSet(true)) {
                    System.err.println("first failure: " + failure);
                }
                reply(context, failure == null ? new Reply(id, true, count) : new Reply(id, false, 0));
            });
        }

        private void reply(ChannelHandlerContext context, Reply reply) {
            replies.add(reply);
            if (scheduled.compareAndSet(false, true)) {
                context.executor().execute(() -> flush(context));
            }
        }

        private void flush(ChannelHandlerContext context) {
            scheduled.set(false);
            for (Reply reply = replies.poll(); reply != null; reply = replies.poll()) {
                sending.add(reply);
            }
            ByteBuf out = context.alloc().ioBuffer(REPLY_BYTES * sending.size());
            for (Reply reply : sending) {
                out.writeInt(REPLY_BYTES - Integer.BYTES)
                        .writeLong(reply.id())
                        .writeBoolean(reply.flag())
                        .writeLong(reply.count());
            }
            sending.clear();
            context.writeAndFlush(out);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }

    /** The connection of a client. */
    private static final class Replies extends ChannelInboundHandlerAdapter implements BenchConnection {
        private final EventLoopGroup thread;
        private final Load load;
        private @Nullable ChannelHandlerContext context;

        Replies(EventLoopGroup thread, Load load) {
            this.thread = thread;
            this.load = load;
        }

        @Override
        public void channelActive(ChannelHandlerContext active) {
            context = active;
            load.start(this);
            active.flush();
            if (load.isOpenLoop()) {
                active.executor().scheduleAtFixedRate(this::tick, 0, Load.TICK_MICROS, TimeUnit.MICROSECONDS);
            }
        }

        private void tick() {
            load.tick();
            requireNonNull(context).flush();
        }

        @Override
        public void channelRead(ChannelHandlerContext from, Object message) {
            ByteBuf frame = (ByteBuf) message;
            load.answered(frame.readLong(), frame.readBoolean());
            frame.release();
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext from) {
            from.flush();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
            System.err.println("connection lost: " + cause);
            from.close();
        }

        @Override
        public void send(long id, boolean isRead, byte[] payload) {
            ChannelHandlerContext to = requireNonNull(context);
            ByteBuf out = to.alloc().ioBuffer(13 + payload.length);
            out.writeInt(9 + payload.length).writeLong(id).writeByte(isRead ? READ : WRITE);
            to.write(out.writeBytes(payload));
        }

        @Override
        public void close() {
            thread.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}

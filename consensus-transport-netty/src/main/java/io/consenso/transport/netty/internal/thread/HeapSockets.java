// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import io.consenso.internal.memory.DirectMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/**
 * Creates sockets whose data waits in the heap. All sockets of an event loop share one direct buffer, which holds bytes
 * only during a system call. So a slow peer holds no direct memory.
 *
 * <p>Heap buffers alone would not be enough. Netty's epoll channels copy each of them into a direct buffer when it is
 * queued. With NIO, the JDK copies all buffers of a write, and keeps the copies for the thread.
 */
final class HeapSockets {
    private static final int BUFFER_BYTES = 64 << 10;

    /** The buffers of event loops that have ended. The garbage collector might free them too late for a new start. */
    private static final Queue<ByteBuffer> UNUSED = new ConcurrentLinkedQueue<>();

    private final Map<EventExecutor, ByteBuffer> buffers = new HashMap<>();

    @SuppressWarnings("FutureReturnValueIgnored") // addListener returns its receiver
    private HeapSockets(EventLoopGroup group, List<ByteBuffer> memory) {
        group.forEach(loop -> buffers.put(loop, memory.get(buffers.size())));
        group.terminationFuture().addListener(_ -> UNUSED.addAll(memory));
    }

    /** Reserves the direct memory, and then starts a group of this many NIO event loops. */
    static EventLoops start(int threads, Supplier<EventLoopGroup> nio) {
        List<ByteBuffer> memory = new ArrayList<>();
        while (memory.size() < threads) {
            ByteBuffer recycled = UNUSED.poll();
            memory.add(recycled == null ? DirectMemory.allocate(BUFFER_BYTES) : recycled);
        }
        EventLoopGroup group = nio.get();
        HeapSockets sockets = new HeapSockets(group, memory);
        return new EventLoops(group, () -> sockets.new Socket(), () -> sockets.new Server());
    }

    private final class Server extends NioServerSocketChannel {
        @Override
        protected int doReadMessages(List<Object> accepted) throws IOException {
            SocketChannel socket = javaChannel().accept();
            if (socket == null) {
                return 0;
            }
            try {
                accepted.add(new Socket(this, socket));
                return 1;
            } catch (Throwable t) {
                socket.close();
                // Netty stops listening after any other exception.
                throw new IOException(t);
            }
        }
    }

    private final class Socket extends NioSocketChannel {
        Socket() {
            config().setAllocator(HeapAllocator.INSTANCE);
        }

        Socket(Channel server, SocketChannel socket) {
            super(server, socket);
            config().setAllocator(HeapAllocator.INSTANCE);
        }

        private ByteBuffer emptyBuffer() {
            return Objects.requireNonNull(buffers.get(eventLoop())).clear();
        }

        @Override
        @SuppressWarnings("deprecation") // the signatures of Netty use the type Handle
        protected int doReadBytes(ByteBuf target) throws IOException {
            ByteBuffer buffer = emptyBuffer().limit(Math.min(BUFFER_BYTES, target.writableBytes()));
            unsafe().recvBufAllocHandle().attemptedBytesRead(buffer.limit());
            int count = javaChannel().read(buffer);
            target.writeBytes(buffer.flip());
            return count;
        }

        @Override
        protected void doWrite(ChannelOutboundBuffer queue) throws Exception {
            boolean isFull = false;
            for (int left = config().getWriteSpinCount(); left > 0 && !isFull && !queue.isEmpty(); left--) {
                // A server of the application may send a FileRegion, for which Netty counts at most one write.
                isFull = queue.current() instanceof ByteBuf ? !writePiece(queue) : doWrite0(queue) > 1;
            }
            if (queue.isEmpty()) {
                clearOpWrite();
            } else {
                incompleteWrite(isFull);
            }
        }

        /** Returns whether the socket has taken the whole piece. The rest stays in the queue. */
        private boolean writePiece(ChannelOutboundBuffer queue) throws Exception {
            ByteBuffer buffer = emptyBuffer();
            queue.forEachFlushedMessage(message -> message instanceof ByteBuf bytes && copy(bytes, buffer));
            int length = buffer.position();
            int written = javaChannel().write(buffer.flip());
            // This calls listeners, which may use the buffer for another socket.
            queue.removeBytes(written);
            return written == length;
        }
    }

    /** Appends as many bytes as fit, without consuming them. Returns whether there is room for more. */
    private static boolean copy(ByteBuf source, ByteBuffer target) {
        int count = Math.min(source.readableBytes(), target.remaining());
        source.getBytes(source.readerIndex(), target.limit(target.position() + count));
        return target.limit(target.capacity()).hasRemaining();
    }
}

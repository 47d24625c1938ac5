// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import io.consenso.internal.memory.DirectMemory;
import io.consenso.spi.Surroundings;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The event loop group and the matching channels: native epoll if it is available, otherwise NIO. If direct memory is
 * scarce, they are {@link HeapSockets}.
 *
 * <p>The application may lack the epoll jar. So epoll is used only in a nested class, which then fails with a {@link
 * LinkageError}.
 */
public record EventLoops(
        EventLoopGroup group,
        ChannelFactory<? extends SocketChannel> client,
        ChannelFactory<? extends ServerSocketChannel> server) {
    /** Starts event loops whose threads poll for this long before they sleep. */
    public static EventLoops start(int threads, Duration polling, ThreadFactory factory) {
        // Static fields of Netty hold exceptions, whose stacks would keep the classes of the first caller in memory.
        return Surroundings.library().createApart(() -> {
            NettyJfrEvents.turnOffIfUnloadable();
            var _ = ImmediateEventExecutor.INSTANCE;
            return startBest(threads, polling, factory);
        });
    }

    private static EventLoops startBest(int threads, Duration polling, ThreadFactory factory) {
        if (DirectMemory.isScarce()) {
            return startInHeap(threads, polling, factory);
        }
        try {
            if (WithEpoll.isAvailable()) {
                return WithEpoll.start(threads, polling, factory);
            }
        } catch (LinkageError _) {
            // The epoll classes are missing.
        }
        return startNio(threads, polling, factory);
    }

    public static EventLoops startInHeap(int threads, Duration polling, ThreadFactory factory) {
        return HeapSockets.start(
                threads, () -> startNio(threads, polling, factory).group());
    }

    public static EventLoops startNio(int threads, Duration polling, ThreadFactory factory) {
        return new EventLoops(
                new LendingEventLoop.Group(
                        threads,
                        polling,
                        factory,
                        select -> NioIoHandler.newFactory(SelectorProvider.provider(), select)),
                NioSocketChannel::new,
                NioServerSocketChannel::new);
    }

    /**
     * Runs a task periodically, with a fixed delay between two runs. Unlike plain Netty, continues after a run that
     * throws.
     */
    public static Future<?> repeat(EventLoop loop, Runnable task, long delayNanos, long periodNanos) {
        Runnable safeTask = () -> {
            try {
                task.run();
            } catch (Throwable _) {
                // Usually the process is out of memory, so logging could fail too. The next run tries again.
            }
        };
        return loop.scheduleWithFixedDelay(safeTask, delayNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    private static final class WithEpoll {
        static boolean isAvailable() {
            return Epoll.isAvailable();
        }

        static EventLoops start(int threads, Duration polling, ThreadFactory factory) {
            return new EventLoops(
                    new LendingEventLoop.Group(
                            threads, polling, factory, select -> EpollIoHandler.newFactory(0, select)),
                    EpollSocketChannel::new,
                    EpollServerSocketChannel::new);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.measure;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.etcd.fixture.Members;
import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.MaintenanceGrpc;
import io.etcd.jetcd.api.StatusRequest;
import io.etcd.jetcd.api.StatusResponse;
import io.grpc.ManagedChannel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** The running members of one server, and a connection to each. */
final class Side implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final Duration QUIET_INTERVAL = Duration.ofMillis(250);
    private static final int QUIET_PERCENT_MAX = 15;

    final String name;
    final Members members;
    private final Path directory;
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<ManagedChannel> channels = new ArrayList<>();

    private Side(String name, Members members, Path directory) {
        this.name = name;
        this.members = members;
        this.directory = directory;
    }

    /** Starts the members in a new directory. It is also deleted if a signal ends this JVM. */
    static Side start(String name, List<String> program, int count, Path parent, String... flags)
            throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory(Files.createDirectories(parent), "measure-" + name);
        Side side = new Side(name, new Members(program, count, directory, flags), directory);
        Runtime.getRuntime().addShutdownHook(new Thread(side::destroy, "clean-up"));
        side.members.start();
        side.connect();
        return side;
    }

    private void connect() {
        channels.forEach(ManagedChannel::shutdownNow);
        channels.clear();
        for (int i = 0; i < members.count(); i++) {
            channels.add(members.builder(i)
                    .eventLoopGroup(loop)
                    .channelType(NioSocketChannel.class)
                    .directExecutor()
                    .disableRetry()
                    // A fixed window needs no pings.
                    .flowControlWindow(4 << 20)
                    .build());
        }
    }

    /** Returns the connections in turn. */
    ManagedChannel channel(long number) {
        return channels.get((int) (number % members.count()));
    }

    KVGrpc.KVStub keys(long number) {
        return KVGrpc.newStub(channel(number));
    }

    KVGrpc.KVBlockingStub blocking(long number) {
        return KVGrpc.newBlockingStub(channel(number)).withDeadlineAfter(5, TimeUnit.MINUTES);
    }

    StatusResponse status() {
        return MaintenanceGrpc.newBlockingStub(channel(0))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .status(StatusRequest.getDefaultInstance());
    }

    /** Kills all members, and starts them again. */
    void restart() throws IOException, InterruptedException {
        for (int i = 0; i < members.count(); i++) {
            members.process(i).kill();
        }
        members.start();
        connect();
    }

    /** Returns the CPU time of the members so far. */
    long cpuNanos() {
        return IntStream.range(0, members.count())
                .mapToObj(members::process)
                .mapToLong(member -> member.process()
                        .info()
                        .totalCpuDuration()
                        .orElseThrow(() -> new IllegalStateException(member.id() + " of " + name + " has ended"))
                        .toNanos())
                .sum();
    }

    /** Waits until the members have ended their work in the background. Returns false if that takes longer. */
    boolean awaitQuiet(Duration max) throws InterruptedException {
        for (long left = max.dividedBy(QUIET_INTERVAL); left > 0; left--) {
            long before = cpuNanos();
            Thread.sleep(QUIET_INTERVAL.toMillis());
            if (100 * (cpuNanos() - before) <= QUIET_PERCENT_MAX * QUIET_INTERVAL.toNanos()) {
                return true;
            }
        }
        return false;
    }

    /** Prints the end of each log, to explain a failure. */
    synchronized void printLogs() throws IOException {
        for (int i = 0; i < members.count() && Files.exists(directory); i++) {
            List<String> lines = members.process(i).logLines();
            lines.subList(Math.max(0, lines.size() - 20), lines.size()).forEach(System.err::println);
        }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the thread
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        destroy();
        loop.shutdownGracefully();
    }

    private synchronized void destroy() {
        members.close();
        try {
            if (Files.exists(directory)) {
                DirectoryTree.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

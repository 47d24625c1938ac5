// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** The three {@link BenchNode} processes of a system. */
final class BenchCluster implements AutoCloseable {
    private static final Pattern WRITTEN = Pattern.compile("\nwrite_bytes: (\\d+)");
    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private final BenchSystem client;
    private final BenchGroup group;
    private final LocalCluster<LocalProcess> nodes;

    BenchCluster(BenchSystem client, String name, Path directory) {
        this.client = client;
        group = BenchGroup.of(Systems.withoutBuild(name), directory);
        nodes = new LocalCluster<>(IntStream.range(0, BenchGroup.SIZE)
                .mapToObj(member -> new LocalProcess(
                        String.valueOf(member),
                        LocalProcess.java(BenchNode.class, group.arguments(member)),
                        directory.resolve(member + ".log")))
                .toList());
    }

    void start() throws IOException {
        nodes.start();
    }

    /** Lets the processes clean up and end. */
    void stop() throws InterruptedException {
        nodes.stop();
    }

    LocalProcess node(int member) {
        return nodes.processes().get(member);
    }

    BenchConnection connect(int member, Load load) throws Exception {
        return client.connect(group, member, load);
    }

    /** Waits for a leader and returns its number. */
    int leader() throws InterruptedException, TimeoutException {
        for (long end = System.nanoTime() + WAIT_NANOS; System.nanoTime() < end; Thread.sleep(20)) {
            for (int member = 0; member < BenchGroup.SIZE; member++) {
                if (is(member, BenchServer.Status::isLeader)) {
                    return member;
                }
            }
        }
        throw new TimeoutException("no leader within 90 s");
    }

    /** Returns the number of commands that a running replica has applied. */
    long applied(int member) throws IOException {
        return BenchServer.status(group.port(member, 0)).applied();
    }

    /** Waits until a replica has applied this number of commands. */
    void awaitApplied(int member, long commands) throws InterruptedException, TimeoutException {
        long end = System.nanoTime() + WAIT_NANOS;
        while (!is(member, status -> status.applied() >= commands)) {
            if (System.nanoTime() > end) {
                throw new TimeoutException("replica " + member + " has not caught up within 90 s");
            }
            Thread.sleep(2);
        }
    }

    private boolean is(int member, Predicate<BenchServer.Status> expected) {
        if (!node(member).isRunning()) {
            throw new IllegalStateException(
                    "a replica has ended; see " + node(member).log());
        }
        try {
            return expected.test(BenchServer.status(group.port(member, 0)));
        } catch (IOException e) {
            return false; // the server is not open yet
        }
    }

    /** Begins to measure the CPU time of all replicas. */
    CpuTime cpuTime() throws IOException {
        return new CpuTime(nodes.processes().stream()
                .map(node -> node.process().toHandle())
                .toList());
    }

    /** Returns the number of bytes that all replicas have sent to disks, or 0 if the system does not count them. */
    long writtenBytes() {
        return sum(node -> {
            Path counters = Path.of("/proc", String.valueOf(node.pid()), "io");
            try {
                Matcher written = WRITTEN.matcher(Files.isReadable(counters) ? Files.readString(counters) : "");
                return written.find() ? Long.parseLong(written.group(1)) : 0;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private long sum(ToLongFunction<ProcessHandle> counter) {
        return nodes.processes().stream()
                .map(node -> node.process().toHandle())
                .mapToLong(counter)
                .sum();
    }

    @Override
    public void close() {
        nodes.close();
    }
}

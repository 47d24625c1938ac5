// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Starts and stops the processes of a group on this machine.
 *
 * @param <P> the class of the processes
 */
public final class LocalCluster<P extends LocalProcess> implements AutoCloseable {
    /** The range lies below the ports that Linux gives to connections and to servers without a port. */
    private static final int PORT_MIN = 20_000;

    private static final int PORTS = 12_000;

    /** Starts at a random place, so that processes that run side by side rarely try the same ports. */
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(PORTS));

    private final List<P> processes;

    public LocalCluster(List<P> processes) {
        this.processes = List.copyOf(processes);
    }

    /**
     * Returns different ports of the loopback interface that are free now. The system does not give them to another
     * socket before the caller binds them, and later calls return other ones.
     */
    public static List<Integer> freePorts(int count) {
        List<Integer> ports = IntStream.generate(() -> PORT_MIN + Math.floorMod(NEXT_PORT.getAndIncrement(), PORTS))
                .limit(PORTS)
                .filter(LocalCluster::isFree)
                .limit(count)
                .boxed()
                .toList();
        if (ports.size() < count) {
            throw new UncheckedIOException(new IOException(
                    "fewer than " + count + " ports are free from " + PORT_MIN + " to " + (PORT_MIN + PORTS - 1)));
        }
        return ports;
    }

    /** Returns whether a server can listen on this port of the loopback interface now. */
    public static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException _) {
            return false;
        }
    }

    public List<P> processes() {
        return processes;
    }

    /** Returns the process with that id. Throws {@link IllegalArgumentException} if there is none. */
    public P process(String id) {
        return processes.stream()
                .filter(process -> process.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no process " + id));
    }

    public void start() throws IOException {
        for (P process : processes) {
            process.start();
        }
    }

    /**
     * Asks all processes to end and kills those that still run after 20 seconds. Returns whether all ended by
     * themselves.
     */
    public boolean stop() throws InterruptedException {
        processes.forEach(LocalProcess::terminate);
        boolean ended = true;
        for (P process : processes) {
            ended &= process.stop();
        }
        return ended;
    }

    /** Kills all processes. */
    @Override
    public void close() {
        for (P process : processes) {
            try {
                process.kill();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
        }
    }
}

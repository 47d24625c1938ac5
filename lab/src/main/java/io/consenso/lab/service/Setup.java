// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What all systems of a run share.
 *
 * @param memoryBytes the buffers of PostgreSQL, and the {@code stateMemoryBytes} of Consenso
 * @param parallelQueries how many queries Consenso runs at once
 */
record Setup(int rows, int threads, int warmUpSeconds, long memoryBytes, int parallelQueries, SlowDisk disk) {
    /** Returns three different ports of the loopback interface that are free now. */
    static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        try {
            while (sockets.size() < 3) {
                sockets.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
            }
            return sockets.stream().map(ServerSocket::getLocalPort).toList();
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Reads these files below a directory. The system may have dropped them from its cache during the turns of others. */
    static void fillPageCache(Path directory, Predicate<String> isWanted) throws IOException {
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                try (InputStream in =
                        isWanted.test(file.toString()) ? Files.newInputStream(file) : InputStream.nullInputStream()) {
                    in.transferTo(OutputStream.nullOutputStream());
                } catch (IOException _) {
                    // A compaction has replaced it.
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                return FileVisitResult.CONTINUE;
            }
        });
    }

    /** Waits up to 5 s for the compactions or checkpoints that a turn has left, so that they do not slow the next one. */
    static void awaitQuietMachine() throws InterruptedException {
        OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        double _ = machine.getCpuLoad();
        int samples = 0;
        do {
            Thread.sleep(200);
        } while (machine.getCpuLoad() > 0.3 && ++samples < 25);
    }
}

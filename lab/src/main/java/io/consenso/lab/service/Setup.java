// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** What all systems of a run share. */
record Setup(int rows, int threads, int warmUpSeconds) {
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

    /** Waits up to 5 s for the compactions or checkpoints that a turn has left, so that they do not slow the next one. */
    static void awaitQuietMachine() throws InterruptedException {
        OperatingSystemMXBean machine = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        double unused = machine.getCpuLoad();
        int samples = 0;
        do {
            Thread.sleep(200);
        } while (machine.getCpuLoad() > 0.3 && ++samples < 25);
    }
}

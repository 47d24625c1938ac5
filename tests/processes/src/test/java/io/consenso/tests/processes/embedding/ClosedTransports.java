// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.embedding;

import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Opens and closes transports, and keeps them from the garbage collector. */
final class ClosedTransports {
    private ClosedTransports() {}

    public static void main(String[] args) throws IOException {
        List<NettyTransport> closed = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0, 100, InetAddress.getByName("localhost"))) {
            NettyOptions options =
                    NettyOptions.client("localhost:" + server.getLocalPort()).build();
            for (int i = 0; i < 40; i++) {
                try (NettyTransport transport = NettyTransport.bind(options)) {
                    closed.add(transport);
                }
            }
        }
        System.out.println(closed.size() + " closed");
    }
}

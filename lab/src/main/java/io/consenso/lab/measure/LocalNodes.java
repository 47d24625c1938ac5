// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Nodes with real sockets and disks in this process. Their data is deleted at the end. */
public final class LocalNodes implements AutoCloseable {
    private final Path directory = Files.createTempDirectory("consenso-nodes");
    private final List<Node> nodes = new ArrayList<>();
    private final List<NettyTransport> transports = new ArrayList<>();

    public LocalNodes(int count) throws IOException {
        Map<PeerId, InetSocketAddress> addresses = freeAddresses(count);
        for (PeerId id : addresses.keySet()) {
            NettyTransport transport = NettyTransport.bind(id, addresses);
            transports.add(transport);
            nodes.add(Node.start(transport, RocksStorage.at(directory.resolve(id.value()))));
        }
    }

    /** Returns names and free loopback addresses for this number of nodes. */
    public static Map<PeerId, InetSocketAddress> freeAddresses(int count) throws IOException {
        Map<PeerId, InetSocketAddress> addresses = new LinkedHashMap<>();
        for (int port : LocalCluster.freePorts(count)) {
            addresses.put(
                    PeerId.of("n" + (addresses.size() + 1)),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
        return addresses;
    }

    public List<Node> all() {
        return nodes;
    }

    public long framesSent() {
        return transports.stream()
                .mapToLong(transport -> transport.stats().framesSent())
                .sum();
    }

    /** Waits until this number of the replicas lead, and returns them. */
    public static List<Replica> awaitLeaders(List<Replica> replicas, int count) throws InterruptedException {
        List<Replica> leaders = List.of();
        while (leaders.size() < count) {
            Thread.sleep(100);
            leaders = replicas.stream()
                    .filter(replica -> replica.status().role() == Role.LEADER)
                    .toList();
        }
        return leaders;
    }

    @Override
    public void close() throws IOException {
        for (Node node : nodes) {
            node.close();
        }
        DirectoryTree.delete(directory);
    }
}

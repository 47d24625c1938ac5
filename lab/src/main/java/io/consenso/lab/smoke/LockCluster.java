// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import static java.net.InetSocketAddress.createUnresolved;

import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.examples.lock.GuardedFile;
import io.consenso.examples.lock.LockService;
import io.consenso.lab.process.SlowLink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Three nodes of the lock service. The link between each two nodes can be cut. */
final class LockCluster implements AutoCloseable {
    private static final List<String> IDS = List.of("a", "b", "c");

    private final LocalCluster<LocalProcess> cluster;
    private final GuardedFile file;
    private final List<Link> links = new ArrayList<>();

    private record Link(String from, String to, SlowLink link) {
        boolean isOf(String id) {
            return from.equals(id) || to.equals(id);
        }
    }

    LockCluster(Protocol protocol, Path data, Duration turn) throws IOException {
        file = new GuardedFile(data.resolve(LockService.FILE));
        List<Integer> ports = LocalCluster.freePorts(IDS.size());
        List<LocalProcess> processes = new ArrayList<>();
        for (String id : IDS) {
            InetSocketAddress own = createUnresolved("127.0.0.1", ports.get(IDS.indexOf(id)));
            Map<String, InetSocketAddress> peers = new LinkedHashMap<>(Map.of(id, own));
            for (String other : IDS) {
                if (!other.equals(id)) {
                    SlowLink link = new SlowLink(ports.get(IDS.indexOf(other)), Long.MAX_VALUE);
                    links.add(new Link(id, other, link));
                    peers.put(other, createUnresolved("127.0.0.1", link.port()));
                }
            }
            processes.add(LockService.process(id, peers, own, data, protocol, turn));
        }
        cluster = new LocalCluster<>(processes);
    }

    void start() throws IOException {
        cluster.start();
    }

    GuardedFile file() {
        return file;
    }

    LocalProcess process(String id) {
        return cluster.process(id);
    }

    /** Cuts all connections of the node until {@link #reconnect} is called. */
    void disconnect(String id) throws IOException {
        for (Link each : links) {
            if (each.isOf(id)) {
                each.link().disconnect();
            }
        }
    }

    void reconnect() {
        links.forEach(each -> each.link().reconnect());
    }

    /** Returns how many writes the file refused. */
    long refused() throws IOException {
        long refused = 0;
        for (LocalProcess process : cluster.processes()) {
            refused += process.logLines().stream()
                    .filter(line -> line.contains("REFUSED"))
                    .count();
        }
        return refused;
    }

    void stop() throws InterruptedException {
        cluster.stop();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        for (Link each : links) {
            each.link().close();
        }
    }
}

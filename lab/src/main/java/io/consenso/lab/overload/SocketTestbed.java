// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.DirectoryTree;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.lab.measure.LocalNodes;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.processes.cluster.SlowLink;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Groups on three nodes in this process, each behind a proxy. A slow disk or state machine sleeps. */
final class SocketTestbed implements Testbed {
    private final Path directory = Files.createTempDirectory("consenso-overload");
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<SlowLink> proxies = new ArrayList<>();
    private final List<NettyTransport> transports = new ArrayList<>();
    private final List<Node> nodes = new ArrayList<>();
    private final List<List<Replica>> groups = new ArrayList<>();
    private final List<Replica> leaders = new ArrayList<>();

    SocketTestbed(EngineFactory<?> engine, int groupCount, Speeds speeds) throws Exception {
        Set<PeerId> voters = startNodes(speeds);
        for (int group = 0; group < groupCount; group++) {
            groups.add(new ArrayList<>());
            for (Node node : nodes) {
                StateMachine machine =
                        new NumberedCommands(cost -> run(speeds.apply().plus(cost)));
                Replica.Builder replica = node.replica("g" + group).voters(voters);
                groups.get(group)
                        .add(replica.engine(engine).stateMachine(machine).start());
            }
        }
        run(Duration.ofSeconds(3));
        for (List<Replica> group : groups) {
            group.getFirst().awaitReady(Duration.ofMinutes(1));
            leaders.add(LocalNodes.awaitLeaders(group, 1).getFirst());
        }
    }

    private Set<PeerId> startNodes(Speeds speeds) throws IOException {
        Map<PeerId, InetSocketAddress> direct = LocalNodes.freeAddresses(3);
        Map<PeerId, InetSocketAddress> proxied = new HashMap<>();
        Duration delay = speeds.roundTrip().dividedBy(2);
        for (var peer : direct.entrySet()) {
            SlowLink proxy = new SlowLink(peer.getValue().getPort(), speeds.linkBytesPerSecond(), delay);
            proxies.add(proxy);
            proxied.put(peer.getKey(), new InetSocketAddress(peer.getValue().getAddress(), proxy.port()));
        }
        for (var peer : direct.entrySet()) {
            NettyOptions.Builder options = NettyOptions.builder(peer.getKey(), proxied);
            NettyTransport transport =
                    NettyTransport.bind(options.listen(peer.getValue()).build());
            transports.add(transport);
            Storage.Provider disk =
                    RocksStorage.at(directory.resolve(peer.getKey().value()));
            nodes.add(Node.start(transport, self -> throttled(disk.open(self), speeds.diskBytesPerSecond())));
        }
        return direct.keySet();
    }

    private Storage throttled(Storage disk, long bytesPerSecond) {
        return new ForwardingStorage(disk) {
            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                long bytes = batches.stream()
                        .flatMap(each -> each.batch().entries().stream())
                        .mapToLong(entry -> entry.payload().length())
                        .sum();
                run(Duration.ofSeconds(bytes).dividedBy(bytesPerSecond));
                super.write(batches);
            }
        };
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public void after(Duration delay, Runnable action) {
        Future<?> _ = timer.schedule(action, delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void run(Duration time) {
        for (long end = nowNanos() + time.toNanos(); end - nowNanos() > 0; ) {
            LockSupport.parkNanos(end - nowNanos());
        }
    }

    @Override
    public CompletableFuture<Bytes> propose(int group, Bytes command) {
        return leaders.get(group).propose(command);
    }

    @Override
    public long epoch(int group) {
        return groups.get(group).stream()
                .mapToLong(replica -> replica.status().epoch())
                .reduce(0, Math::max);
    }

    @Override
    public long bytesSent() {
        return transports.stream().mapToLong(each -> each.stats().bytesSent()).sum();
    }

    @Override
    public void close() throws IOException {
        timer.shutdownNow();
        for (Node node : nodes) {
            node.close();
        }
        for (SlowLink proxy : proxies) {
            proxy.close();
        }
        DirectoryTree.delete(directory);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.bare;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.Protocol;
import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.GroupsSystem;
import io.consenso.lab.measure.LocalNodes;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Three nodes of the bare driver in this process. Their data is deleted at the end. */
public final class BareGroups implements GroupsSystem {
    private final Path directory = Files.createTempDirectory("consenso-bare");
    private final List<BareNode> nodes = new ArrayList<>();
    private final AtomicLong busyAtNanos = new AtomicLong(System.nanoTime());
    private final EngineFactory<?> engine;
    private final Membership members;
    private int started;

    public BareGroups(Protocol protocol) throws IOException {
        engine = protocol.engine(Protocol.ELECTION_TIMEOUT);
        Map<PeerId, InetSocketAddress> addresses = LocalNodes.freeAddresses(BenchGroup.SIZE);
        members = Membership.of(addresses.keySet());
        for (PeerId id : addresses.keySet()) {
            nodes.add(new BareNode(
                    NettyTransport.bind(id, addresses),
                    RocksStorage.at(directory.resolve(id.value())).open(id),
                    busyAtNanos));
        }
        nodes.forEach(BareNode::start);
    }

    private record Replicas(List<BareReplica<?>> all) implements Group {
        @Override
        public CompletableFuture<?> write(byte[] command) {
            return leader().propose(Bytes.wrap(command));
        }

        @Override
        public long epoch() {
            return leader().leaderEpoch();
        }

        /** Returns any replica if none leads. */
        private BareReplica<?> leader() {
            for (BareReplica<?> replica : all) {
                if (replica.leaderEpoch() != BareReplica.NOT_LEADER) {
                    return replica;
                }
            }
            return all.get(0);
        }
    }

    @Override
    public List<Group> start(int count) throws InterruptedException {
        List<Group> groups = new ArrayList<>();
        while (groups.size() < count) {
            String name = "group-" + started++;
            groups.add(new Replicas(nodes.stream()
                    .<BareReplica<?>>map(node -> node.open(name, engine, members))
                    .toList()));
        }
        while (groups.stream().anyMatch(group -> group.epoch() == BareReplica.NOT_LEADER)) {
            busyAtNanos.set(System.nanoTime());
            Thread.sleep(100);
        }
        return groups;
    }

    @Override
    public OptionalLong framesSent() {
        return OptionalLong.of(nodes.stream()
                .mapToLong(node -> node.transport().stats().framesSent())
                .sum());
    }

    @Override
    public void close() throws IOException {
        for (BareNode node : nodes) {
            node.close();
        }
        DirectoryTree.delete(directory);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.peers;

import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RaftRpcServerFactory;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.lab.benchmark.BenchGroup;
import io.consenso.lab.benchmark.GroupsSystem;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.RocksDB;

/** Groups of SOFAJRaft. They share its server and its timers. Each replica has its own RocksDB and about ten threads. */
public final class SofaJRaftGroups implements GroupsSystem {
    /** A longer timeout means fewer heartbeats. Consenso slows its timers down by itself. */
    private static final int ELECTION_TIMEOUT_MILLIS = 5_000;

    /** The default of 16,384 for each of the four queues of a replica would fill the heap. */
    private static final int QUEUE_SLOTS = 1_024;

    private static final long START_NANOS_MAX = Duration.ofMinutes(2).toNanos();

    private final Path directory = Files.createTempDirectory("sofa-jraft-groups");
    private final List<PeerId> peers = new ArrayList<>();
    private final List<RpcServer> servers = new ArrayList<>();
    private final List<RaftGroupService> services = new ArrayList<>();

    /** Starts the three servers. */
    public SofaJRaftGroups() throws IOException {
        RocksDB.loadLibrary();
        // Otherwise each replica reserves about 70 MB of the disk.
        StorageOptionsFactory.registerRocksDBOptions(
                RocksDBLogStorage.class,
                StorageOptionsFactory.getDefaultRocksDBOptions().setAllowFAllocate(false));
        for (int port : LocalCluster.freePorts(BenchGroup.SIZE)) {
            PeerId peer = new PeerId("127.0.0.1", port);
            RpcServer server = RaftRpcServerFactory.createRaftRpcServer(peer.getEndpoint());
            server.init(null);
            peers.add(peer);
            servers.add(server);
        }
    }

    @Override
    public List<Group> start(int count) throws IOException, InterruptedException {
        List<Replicas> groups = new ArrayList<>();
        while (groups.size() < count) {
            groups.add(startGroup("group-" + services.size()));
        }
        long end = System.nanoTime() + START_NANOS_MAX;
        while (!groups.stream().allMatch(group -> group.leader().isLeader(false))) {
            if (System.nanoTime() - end > 0) {
                throw new IOException("a group has no leader after two minutes");
            }
            Thread.sleep(100);
        }
        return List.copyOf(groups);
    }

    private Replicas startGroup(String name) throws IOException {
        List<Node> replicas = new ArrayList<>();
        AtomicLong term = new AtomicLong();
        for (int member = 0; member < BenchGroup.SIZE; member++) {
            NodeOptions options = options(Files.createDirectories(directory.resolve(name + "-" + member)));
            options.setFsm(new Acknowledging(term));
            RaftGroupService service =
                    new RaftGroupService(name, peers.get(member), options, servers.get(member), true);
            services.add(service);
            replicas.add(service.start(false));
        }
        return new Replicas(replicas, term);
    }

    private NodeOptions options(Path data) {
        NodeOptions options = new NodeOptions();
        options.setInitialConf(new Configuration(peers));
        options.setLogUri(data.resolve("log").toString());
        options.setRaftMetaUri(data.resolve("meta").toString());
        options.setElectionTimeoutMs(ELECTION_TIMEOUT_MILLIS);
        options.setSharedElectionTimer(true);
        options.setSharedVoteTimer(true);
        options.setSharedStepDownTimer(true);
        options.setSharedSnapshotTimer(true);
        options.setSharedTimerPool(true);
        options.getRaftOptions().setDisruptorBufferSize(QUEUE_SLOTS);
        options.getRaftOptions().setOpenStatistics(false);
        return options;
    }

    @Override
    public void close() throws IOException {
        services.forEach(RaftGroupService::shutdown);
        try {
            for (RaftGroupService service : services) {
                service.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        servers.forEach(RpcServer::shutdown);
        DirectoryTree.delete(directory);
    }

    private record Replicas(List<Node> nodes, AtomicLong term) implements Group {
        /** Returns any replica if none leads. It refuses the command. */
        Node leader() {
            for (Node node : nodes) {
                if (node.isLeader(false)) {
                    return node;
                }
            }
            return nodes.get(0);
        }

        @Override
        public CompletableFuture<?> write(byte[] command) {
            CompletableFuture<Status> result = new CompletableFuture<>();
            leader().apply(new Task(ByteBuffer.wrap(command), status -> {
                if (status.isOk()) {
                    result.complete(status);
                } else {
                    result.completeExceptionally(new IllegalStateException(status.toString()));
                }
            }));
            return result;
        }

        @Override
        public long epoch() {
            return term.get();
        }
    }

    private static final class Acknowledging extends StateMachineAdapter {
        private final AtomicLong term;

        Acknowledging(AtomicLong term) {
            this.term = term;
        }

        @Override
        public void onLeaderStart(long newTerm) {
            term.accumulateAndGet(newTerm, Math::max);
        }

        @Override
        public void onApply(Iterator entries) {
            for (; entries.hasNext(); entries.next()) {
                if (entries.done() != null) {
                    entries.done().run(Status.OK());
                }
            }
        }
    }
}

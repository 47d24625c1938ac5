// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static java.util.Objects.requireNonNull;

import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.examples.DirectoryTree;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Partitions on the nodes of {@code kv up}. To add or remove a node, it only changes the file of the wanted members. Thread-safe. */
final class LocalPartitions implements UpCluster {
    /** The file of the wanted members, beside the directories of the nodes. */
    static final String MEMBERS = "partitions.members";

    private static final long FRESH_NANOS = Duration.ofSeconds(2).toNanos();
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(10);
    private static final int POLL_MILLIS = 200;

    private final LocalNodes nodes;
    private final int count;
    private final int copies;
    private final Path members;
    private final AtomicLong writes = new AtomicLong();

    // Guarded by this.
    private final Set<Integer> wanted = new TreeSet<>();
    private @Nullable Transport transport;
    private @Nullable PartitionClient client;
    private CompletableFuture<?> asked = CompletableFuture.completedFuture(true);

    private volatile Optional<Answer> last = Optional.empty();

    private record Answer(Placement placement, long atNanos) {}

    LocalPartitions(LocalNodes nodes, int count, int copies) {
        this.nodes = nodes;
        this.count = count;
        this.copies = copies;
        members = nodes.path(MEMBERS).toAbsolutePath();
    }

    /** Starts the wanted nodes, and those whose removal an earlier run has not finished. */
    @Override
    public synchronized String start() throws IOException, InterruptedException {
        // It throws if a number is invalid.
        var _ = Partitions.builder(KvNode.GROUP).partitions(count).copies(copies);
        boolean isFirst = !Files.exists(members);
        Set<PeerId> listed =
                isFirst ? Set.of() : WantedMembers.file(members).read().keySet();
        List<LocalNode> first = new ArrayList<>();
        for (int node = 0; node < LocalNodes.NODES_MAX; node++) {
            if (isFirst ? node < nodes.founders() : listed.contains(PeerId.of(LocalNodes.id(node)))) {
                wanted.add(node);
            }
            if (wanted.contains(node) || Files.exists(nodes.path(LocalNodes.id(node)))) {
                first.add(create(node));
            }
        }
        if (wanted.size() < copies) {
            throw new IllegalArgumentException(copies + " copies need as many nodes, but there are " + wanted.size()
                    + "; add nodes, or lower --copies");
        }
        writeMembers();
        try {
            nodes.start(
                    first, "leader for each partition", () -> Optional.of(true).filter(_ -> serves()));
        } catch (IOException e) {
            if (isFirst) {
                Files.delete(members);
            }
            throw e;
        }
        List<String> addresses = wanted.stream().map(nodes::peerAddress).toList();
        transport = NettyTransport.bind(
                NettyOptions.client(addresses).cluster(KvNode.CLUSTER).build());
        client = PartitionClient.open(transport, KvNode.GROUP);
        return "Its " + count + " partitions speak Redis Cluster. Begin at any node:";
    }

    private boolean serves() {
        return nodes.all().stream().allMatch(node -> {
            try (Jedis jedis = node.connect(1_000)) {
                return jedis.clusterInfo().contains("cluster_state:ok")
                        && "".equals(node.info().get("problem"));
            } catch (JedisException _) {
                return false;
            }
        });
    }

    @Override
    public String cli() {
        return "redis-cli -c";
    }

    /** Ctrl-C stops all nodes, so none waits for its copies to move. */
    private LocalNode create(int node) throws IOException {
        return nodes.create(
                node,
                IntStream.of(node),
                List.of(
                        "--members=file:" + members,
                        "--partitions=" + count,
                        "--copies=" + copies,
                        "--drain-timeout=0s"));
    }

    private void writeMembers() throws IOException {
        Files.createDirectories(nodes.path(""));
        Path next = Files.writeString(
                nodes.path(MEMBERS + ".new"), nodes.peers(wanted.stream().mapToInt(Integer::intValue)) + "\n");
        DurableFiles.syncFile(next);
        DurableFiles.rename(next, members);
    }

    @Override
    public synchronized String add() throws IOException {
        List<String> used = nodes.all().stream().map(LocalNode::id).toList();
        int node = 0;
        while (used.contains(LocalNodes.id(node))) {
            node++;
        }
        LocalNode added = create(node);
        wanted.add(node);
        writeMembers();
        nodes.launcher().start(added);
        requireNonNull(transport).connect(PeerId.of(added.id()), nodes.peerAddress(node));
        return "You added node " + added.id();
    }

    /** Waits until the partitions have left the node. Then stops it and deletes its directory. */
    @Override
    public String remove(LocalNode node) throws IOException, InterruptedException {
        unlist(node);
        long began = System.nanoTime();
        while (latest().filter(now -> now.nodes().stream()
                                .noneMatch(each -> each.id().value().equals(node.id())))
                        .isEmpty()
                || !node.info().getOrDefault("holds", "").isEmpty()) {
            if (System.nanoTime() - began > DRAIN_TIMEOUT.toNanos()) {
                throw new IOException(
                        "node " + node.id() + " still has copies; heal the other nodes, and remove it again");
            }
            Thread.sleep(POLL_MILLIS);
        }
        synchronized (this) {
            if (nodes.launcher().remove(node) && Files.exists(nodes.path(node.id()))) {
                DirectoryTree.delete(nodes.path(node.id()));
            }
        }
        return "Node " + node.id() + " handed over its copies and stopped";
    }

    private synchronized void unlist(LocalNode node) throws IOException {
        List<Integer> rest = wanted.stream()
                .filter(each -> !LocalNodes.id(each).equals(node.id()))
                .toList();
        if (rest.size() < copies) {
            throw new IOException(copies + " copies need as many nodes; add one first");
        }
        wanted.retainAll(rest);
        writeMembers();
    }

    /** The keys vary, so that the writes reach all partitions. */
    @Override
    public void write(Jedis node) {
        node.asking();
        node.ttl("page" + writes.incrementAndGet());
    }

    @Override
    public synchronized PlacementView placement() {
        return PlacementView.of(
                count, copies, wanted.stream().map(LocalNodes::id).toList(), latest());
    }

    /** Asks the directory again, and returns its last answer unless that is old. */
    private synchronized Optional<Placement> latest() {
        if (asked.isDone()) {
            asked = requireNonNull(client)
                    .placement()
                    .thenAccept(answer -> last = Optional.of(new Answer(answer, System.nanoTime())));
        }
        return last.filter(answer -> System.nanoTime() - answer.atNanos() < FRESH_NANOS)
                .map(Answer::placement);
    }
}

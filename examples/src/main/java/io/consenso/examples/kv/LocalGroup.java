// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.Jedis;

/** One group on the nodes of {@code kv up}. Thread-safe. */
final class LocalGroup implements UpCluster {
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

    private final LocalNodes nodes;

    LocalGroup(LocalNodes nodes) {
        this.nodes = nodes;
    }

    /** Returns a file that exists if the page has added this node. */
    private Path addedMark(int node) {
        return nodes.path(LocalNodes.id(node) + ".added");
    }

    /** Starts the founders, and the nodes that were added in earlier runs. */
    @Override
    public String start() throws IOException, InterruptedException {
        if (Files.exists(nodes.path(LocalPartitions.MEMBERS))) {
            throw new IllegalArgumentException(nodes.path("") + KvNode.HAS_PARTITIONS);
        }
        List<LocalNode> first = new ArrayList<>();
        while (first.size() < nodes.founders() || Files.exists(addedMark(first.size()))) {
            first.add(create(first.size()));
        }
        return "Node " + nodes.start(first, "leader", this::leader).id()
                + " is the leader. Every node accepts every command:";
    }

    @Override
    public String cli() {
        return "redis-cli";
    }

    private LocalNode create(int node) throws IOException {
        return node < nodes.founders()
                ? nodes.create(node, IntStream.range(0, nodes.founders()), List.of())
                : nodes.create(node, IntStream.of(node), List.of("--join"));
    }

    private Optional<LocalNode> leader() {
        return nodes.all().stream()
                .filter(node -> "leader".equals(node.info().get("role")))
                .findFirst();
    }

    /** Starts a further node and makes it a voter. If that failed the last time, takes the same node again. */
    @Override
    public synchronized String add() throws IOException, InterruptedException {
        LocalNode leader = leader().orElseThrow(() -> new IOException("only a leader can add a node"));
        int last = nodes.all().size() - 1;
        if (leader.info().getOrDefault("voters", "").contains(LocalNodes.id(last))) {
            last++;
            LocalNode created = create(last);
            Files.writeString(addedMark(last), "");
            nodes.launcher().start(created);
        }
        LocalNode added = nodes.all().get(last);
        while (added.info().isEmpty() && added.isStarting()) {
            Thread.sleep(100);
        }
        addVoter(last);
        return "Node " + added.id() + " joined as a voter";
    }

    private void addVoter(int node) throws IOException, InterruptedException {
        String id = LocalNodes.id(node);
        List<String> members =
                IntStream.range(0, node).mapToObj(nodes::peerAddress).toList();
        NettyOptions network =
                NettyOptions.client(members).cluster(KvNode.CLUSTER).build();
        var options = ClientOptions.defaults().withRequestTimeout(CHANGE_TIMEOUT);
        try (var transport = NettyTransport.bind(network);
                var client = Client.open(transport, KvNode.GROUP, options)) {
            Membership current = client.admin().members().get();
            client.admin()
                    .changeMembership(current.withVoter(PeerId.of(id), nodes.peerAddress(node)))
                    .get();
        } catch (ExecutionException e) {
            throw new IOException(
                    id + " was not added: "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        }
    }

    @Override
    public String remove(LocalNode node) throws IOException {
        throw new IOException("use 'consenso remove' for a member of one group");
    }

    @Override
    public void write(Jedis node) {
        node.ttl("page");
    }

    @Override
    public @Nullable PlacementView placement() {
        return null;
    }
}

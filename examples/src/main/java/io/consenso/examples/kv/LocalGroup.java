// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.consenso.examples.Protocol;
import io.consenso.examples.internal.Launcher;
import io.consenso.examples.kv.internal.server.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** The nodes of {@code kv up} and their ports. Thread-safe. */
final class LocalGroup {
    static final String HOST = "127.0.0.1";

    private static final int NODES_MAX = 26;
    private static final int PORT_MAX = 65_535;
    private static final int PAGE_DISTANCE = 1_000;
    private static final int HTTP_DISTANCE = 2_000;
    private static final int PEER_DISTANCE = 10_000;
    private static final int CHANGE_MILLIS = 60_000;
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);

    private final Protocol protocol;
    private final int founders;
    private final int firstPort;
    private final Path data;
    private final List<String> options;
    private final Launcher<LocalNode> launcher;

    /** Each node also gets the {@code options}. */
    LocalGroup(Protocol protocol, int founders, int firstPort, Path data, List<String> options) throws IOException {
        if (founders < 1 || founders > NODES_MAX) {
            throw new IllegalArgumentException("--nodes is 1 to " + NODES_MAX + ", not " + founders);
        }
        if (firstPort < 1 || firstPort + founders - 1 > PORT_MAX) {
            throw new IllegalArgumentException("--port leaves no room for " + founders + " nodes: " + firstPort);
        }
        this.protocol = protocol;
        this.founders = founders;
        this.firstPort = firstPort;
        this.data = data;
        this.options = List.copyOf(options);
        launcher = Launcher.in(data);
    }

    List<LocalNode> nodes() {
        return launcher.nodes();
    }

    int pagePort() {
        return port(0, PAGE_DISTANCE);
    }

    private int port(int node, int distance) {
        return firstPort + node + (firstPort + NODES_MAX + PEER_DISTANCE <= PORT_MAX ? distance : -distance);
    }

    private static String id(int node) {
        return Character.toString('a' + node);
    }

    private String address(int node, int distance) {
        return HOST + ":" + port(node, distance);
    }

    /** Returns a file that exists if the page has added this node. */
    private Path addedMark(int node) {
        return data.resolve(id(node) + ".added");
    }

    /** Starts the founders, and the nodes that were added in earlier runs. Returns the first leader. */
    LocalNode start() throws IOException, InterruptedException {
        Launcher.requireFree(pagePort());
        List<LocalNode> nodes = new ArrayList<>();
        while (nodes.size() < founders || Files.exists(addedMark(nodes.size()))) {
            nodes.add(create(nodes.size()));
        }
        for (LocalNode node : nodes) {
            launcher.start(node);
        }
        return launcher.await("leader", LEADER_TIMEOUT, this::leader);
    }

    /** Reports the nodes that end, until this JVM ends. */
    void watch() throws InterruptedException {
        launcher.watch();
    }

    private LocalNode create(int node) throws IOException {
        for (int distance : new int[] {0, HTTP_DISTANCE, PEER_DISTANCE}) {
            Launcher.requireFree(port(node, distance));
        }
        String peers = (node < founders ? IntStream.range(0, founders) : IntStream.of(node))
                .mapToObj(peer -> id(peer) + "=" + address(peer, PEER_DISTANCE))
                .collect(Collectors.joining(","));
        List<String> arguments = new ArrayList<>(List.of(
                "node",
                "--id=" + id(node),
                "--peers=" + peers,
                "--resp=" + address(node, 0),
                "--http=" + address(node, HTTP_DISTANCE),
                "--data=" + data.resolve(id(node)),
                "--engine=" + protocol.word()));
        arguments.addAll(options);
        if (node >= founders) {
            arguments.add("--join");
        }
        return new LocalNode(id(node), port(node, 0), arguments, data);
    }

    private Optional<LocalNode> leader() {
        return nodes().stream()
                .filter(node -> "leader".equals(node.info().get("role")))
                .findFirst();
    }

    /** Starts a further node and makes it a voter. If that failed the last time, takes the same node again. */
    synchronized LocalNode add() throws IOException, InterruptedException {
        LocalNode leader = leader().orElseThrow(() -> new IOException("only a leader can add a node"));
        int last = nodes().size() - 1;
        if (leader.info().getOrDefault("voters", "").contains(id(last))) {
            last++;
            if (last == NODES_MAX) {
                throw new IOException("there are at most " + NODES_MAX + " nodes");
            }
            LocalNode created = create(last);
            Files.writeString(addedMark(last), "");
            launcher.start(created);
        }
        LocalNode added = nodes().get(last);
        while (added.fault() == LocalNode.Fault.NONE && added.info().isEmpty()) {
            Thread.sleep(100);
        }
        try (Jedis jedis = leader().orElse(leader).connect(CHANGE_MILLIS)) {
            jedis.sendCommand(() -> Verb.ADDMEMBER.name().getBytes(UTF_8), added.id(), address(last, PEER_DISTANCE));
        } catch (JedisException e) {
            throw new IOException(added.id() + " was not added: " + e.getMessage(), e);
        }
        return added;
    }
}

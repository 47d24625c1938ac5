// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.examples.internal.Launcher;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The processes of {@code kv up} and their ports. Nodes are numbered from 0, and named from a. Thread-safe. */
final class LocalNodes {
    static final String HOST = "127.0.0.1";
    static final int NODES_MAX = 26;

    private static final int PORT_MAX = 65_535;
    private static final int PAGE_DISTANCE = 1_000;
    private static final int HTTP_DISTANCE = 2_000;
    private static final int PEER_DISTANCE = 10_000;
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private final int founders;
    private final int firstPort;
    private final Path data;
    private final List<String> options;
    private final Launcher<LocalNode> launcher;

    /** Each node also gets the {@code options}. */
    LocalNodes(int founders, int firstPort, Path data, List<String> options) throws IOException {
        if (founders < 1 || founders > NODES_MAX) {
            throw new IllegalArgumentException("--nodes is 1 to " + NODES_MAX + ", not " + founders);
        }
        if (firstPort < 1 || firstPort + founders - 1 > PORT_MAX) {
            throw new IllegalArgumentException("--port leaves no room for " + founders + " nodes: " + firstPort);
        }
        this.founders = founders;
        this.firstPort = firstPort;
        this.data = data;
        this.options = List.copyOf(options);
        launcher = Launcher.in(data);
    }

    int founders() {
        return founders;
    }

    Path path(String name) {
        return data.resolve(name);
    }

    List<LocalNode> all() {
        return launcher.nodes();
    }

    Launcher<LocalNode> launcher() {
        return launcher;
    }

    int pagePort() {
        return port(0, PAGE_DISTANCE);
    }

    private int port(int node, int distance) {
        return firstPort + node + (firstPort + NODES_MAX + PEER_DISTANCE <= PORT_MAX ? distance : -distance);
    }

    static String id(int node) {
        return Character.toString('a' + node);
    }

    private String address(int node, int distance) {
        return HOST + ":" + port(node, distance);
    }

    /** Returns where a node listens for the others. */
    String peerAddress(int node) {
        return address(node, PEER_DISTANCE);
    }

    /** Returns these nodes as a list for {@code --peers}. */
    String peers(IntStream nodes) {
        return nodes.mapToObj(peer -> id(peer) + "=" + peerAddress(peer)).collect(Collectors.joining(","));
    }

    /** Returns a node that is not started yet. Fails if one of its ports is in use. */
    LocalNode create(int node, IntStream peers, List<String> flags) throws IOException {
        if (node >= NODES_MAX) {
            throw new IOException("there are at most " + NODES_MAX + " nodes");
        }
        for (int distance : new int[] {0, HTTP_DISTANCE, PEER_DISTANCE}) {
            Launcher.requireFree(port(node, distance));
        }
        List<String> arguments = new ArrayList<>(List.of(
                "node",
                "--id=" + id(node),
                "--peers=" + peers(peers),
                "--resp=" + address(node, 0),
                "--http=" + address(node, HTTP_DISTANCE),
                "--data=" + path(id(node))));
        arguments.addAll(options);
        arguments.addAll(flags);
        return new LocalNode(id(node), port(node, 0), arguments, data);
    }

    /** Starts the first nodes, and waits as {@link Launcher#await} does. */
    <T> T start(List<LocalNode> nodes, String goal, Supplier<Optional<T>> probe)
            throws IOException, InterruptedException {
        for (LocalNode node : nodes) {
            launcher.start(node);
        }
        return launcher.await(goal, START_TIMEOUT, probe);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd;

import io.consenso.examples.Protocol;
import io.consenso.examples.internal.LaunchedNode;
import io.consenso.examples.internal.Launcher;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs three members on this machine until Ctrl-C. Each is a separate process. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "up",
        description = "Runs three members on this machine; Ctrl-C stops them.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class UpCommand implements Callable<Integer> {
    private static final int PORT = 2379;
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final int PEERS = 1;
    private static final int METRICS = 2;
    private static final int PORTS_EACH = 3;

    @Option(names = "--engine", description = "raft (default) or paxos.")
    private String engine = "raft";

    @Option(names = "--data", description = "Directory of all data and logs; data/etcd/ENGINE by default.")
    private Path data;

    @Option(
            names = "--port",
            description =
                    "The first of nine ports: clients, peers and metrics of each member; " + PORT + " by default.")
    private int port = PORT;

    @Override
    public Integer call() throws IOException, InterruptedException {
        engine = Protocol.named(engine).word();
        data = data == null ? Path.of("data", "etcd", engine) : data;
        int ports = NAMES.size() * PORTS_EACH;
        NodeFlags.require(port >= 1 && port <= 65_536 - ports, "--port must be from 1 to " + (65_536 - ports));
        Launcher<LaunchedNode> launcher = Launcher.in(data);
        for (int i = 0; i < ports; i++) {
            Launcher.requireFree(port + i);
        }
        for (String name : NAMES) {
            launcher.start(new LaunchedNode("etcd", EtcdCommand.class, name, arguments(name), data));
        }
        for (String name : NAMES) {
            launcher.await(
                    "answer of " + name,
                    Duration.ofMinutes(1),
                    () -> Optional.of(name).filter(this::listens));
        }
        System.out.println("The etcd example is running:");
        launcher.nodes().forEach(node -> System.out.println("  " + node.describe()));
        System.out.println("Try in another terminal:");
        System.out.println("  export ETCDCTL_ENDPOINTS="
                + NAMES.stream().map(name -> url(name, 0)).collect(Collectors.joining(",")));
        Stream.of("put greeting hello", "get greeting", "watch --prefix '' --rev 1", "endpoint status -w table")
                .forEach(words -> System.out.println("  etcdctl " + words));
        System.out.println("Press Ctrl-C to stop it. The data stays in " + data + ".");
        launcher.watch();
        return 0;
    }

    private List<String> arguments(String name) {
        return List.of(
                "node",
                "--name=" + name,
                "--data-dir=" + data.resolve(name),
                "--listen-client-urls=" + url(name, 0),
                "--listen-metrics-urls=" + url(name, METRICS),
                "--initial-cluster="
                        + NAMES.stream()
                                .map(peer -> peer + "=" + url(peer, PEERS))
                                .collect(Collectors.joining(",")),
                "--engine=" + engine);
    }

    private int port(String name) {
        return port + PORTS_EACH * NAMES.indexOf(name);
    }

    private String url(String name, int offset) {
        return "http://127.0.0.1:" + (port(name) + offset);
    }

    /** A member listens for clients only when it can serve them. */
    private boolean listens(String name) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port(name))) {
            return socket.isConnected();
        } catch (IOException _) {
            return false;
        }
    }
}

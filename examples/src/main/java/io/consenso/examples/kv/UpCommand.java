// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.cli.Arguments;
import io.consenso.examples.Protocol;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Runs a cluster on this machine until Ctrl-C. Each node is a separate process. */
@NullUnmarked // picocli fills the fields
@Command(
        name = "up",
        description = "Runs a cluster of processes on this machine; Ctrl-C stops it.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class UpCommand implements Callable<Integer> {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(60);

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
    private String engine;

    @Option(names = "--nodes", defaultValue = "3", description = "How many nodes; 3 by default.")
    private int nodes;

    @Option(
            names = "--data",
            description = "Directory of all nodes' data; data/kv by default, data/kv-paxos for paxos.")
    private Path data;

    @Option(
            names = "--port",
            defaultValue = "6379",
            description = "The first node's port for clients, the others take the next ones; 6379 by default.")
    private int port;

    @Option(names = "--maxmemory", converter = Arguments.Size.class, description = "As for node.")
    private Long maxMemory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Protocol protocol = Protocol.named(engine);
        data = data == null ? defaultData(protocol) : data;
        List<String> options = maxMemory == null ? List.of() : List.of("--maxmemory=" + maxMemory);
        LocalGroup group = new LocalGroup(protocol, nodes, port, data, options);
        requireWritable(data);
        Runtime.getRuntime().addShutdownHook(new Thread(group::stop, "stop"));
        group.start();
        String leader = awaitLeader(group);
        String page = Page.serve(group);
        System.out.println(
                "The cluster is running. Node " + leader + " is the leader. Every node accepts every command:");
        for (LocalNode node : group.nodes()) {
            System.out.println("  redis-cli -p " + node.port() + "    # node " + node.id() + ", pid "
                    + node.process().pid() + ", log in " + node.log());
        }
        if (!isInstalled("redis-cli")) {
            System.out.println("redis-cli is not installed; Debian has it in redis-tools. Any Redis client works.");
        }
        System.out.println("Watch it, and kill its leader, at " + page);
        System.out.println("Press Ctrl-C to stop it. The data stays in " + data + ".");
        new CountDownLatch(1).await();
        return 0;
    }

    /** Returns the default directory. Each engine has its own, because it cannot read the data of the other. */
    static Path defaultData(Protocol protocol) {
        return Path.of("data", protocol == Protocol.RAFT ? "kv" : "kv-" + protocol.word());
    }

    /** Checks the nearest directory that exists, so that a refused start creates nothing. */
    private static void requireWritable(Path data) throws IOException {
        Path existing = data.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isWritable(existing)) {
            throw new IOException("cannot write to " + existing + "; choose another directory with --data");
        }
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> new File(directory, program).canExecute());
    }

    private String awaitLeader(LocalGroup group) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LEADER_TIMEOUT.toNanos();
        while (System.nanoTime() < deadline) {
            for (LocalNode node : group.nodes()) {
                if (!node.isRunning()) {
                    throw new IOException("the cluster did not start: " + node.ending());
                }
            }
            Optional<LocalNode> leader = group.leader();
            if (leader.isPresent()) {
                return leader.get().id();
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        throw new IOException("no leader after " + LEADER_TIMEOUT.toSeconds() + " s; see the logs in " + data);
    }
}

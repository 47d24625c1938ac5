// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.cli.Arguments;
import io.consenso.examples.Protocol;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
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
        String leader = group.start().id();
        String page = Page.serve(group);
        System.out.println(
                "The cluster is running. Node " + leader + " is the leader. Every node accepts every command:");
        for (LocalNode node : group.nodes()) {
            System.out.println("  redis-cli -p " + node.port() + "    # " + node.describe());
        }
        if (!isInstalled("redis-cli")) {
            System.out.println("redis-cli is not installed; Debian has it in redis-tools. Any Redis client works.");
        }
        System.out.println("Watch it, and kill its leader, at " + page);
        System.out.println("Press Ctrl-C to stop it. The data stays in " + data + ".");
        group.watch();
        return 0;
    }

    /** Returns the default directory. Each engine has its own, because it cannot read the data of the other. */
    static Path defaultData(Protocol protocol) {
        return Path.of("data", protocol == Protocol.RAFT ? "kv" : "kv-" + protocol.word());
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> new File(directory, program).canExecute());
    }
}

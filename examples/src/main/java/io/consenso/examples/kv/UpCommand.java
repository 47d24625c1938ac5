// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.cli.Arguments;
import io.consenso.examples.ArchiveFlags;
import io.consenso.examples.ExampleCommand;
import io.consenso.examples.Protocol;
import io.consenso.examples.internal.Launcher;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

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
            description =
                    "Directory of all nodes' data; data/kv by default, data/kv-paxos for paxos; with --partitions, -partitions follows.")
    private Path data;

    @Option(
            names = "--port",
            defaultValue = "6379",
            description = "The first node's port for clients, the others take the next ones; 6379 by default.")
    private int port;

    @Option(names = "--maxmemory", converter = Arguments.Size.class, description = "As for node.")
    private Long maxMemory;

    @Option(names = "--partitions", paramLabel = "N", description = "As for node.")
    private Integer partitions;

    @Option(names = "--copies", paramLabel = "N", description = "As for node.")
    private Integer copies;

    @Mixin
    private final ArchiveFlags archive = new ArchiveFlags();

    @Spec
    private CommandSpec command;

    @Override
    public Integer call() throws IOException, InterruptedException {
        // Logback reads it when the first logger is created.
        System.setProperty("consenso.transport.log", "ERROR");
        Protocol protocol = Protocol.named(engine);
        if (partitions == null && copies != null) {
            throw new IllegalArgumentException("--copies needs --partitions");
        }
        data = data == null ? Path.of(defaultData(protocol) + (partitions == null ? "" : "-partitions")) : data;
        ExampleCommand.checkUnits(command, data);
        List<String> options = new ArrayList<>(List.of("--engine=" + protocol.word()));
        if (maxMemory != null) {
            options.add("--maxmemory=" + maxMemory + "B");
        }
        options.addAll(archive.arguments());
        LocalNodes local = new LocalNodes(nodes, port, data, options);
        UpCluster cluster = partitions == null
                ? new LocalGroup(local)
                : new LocalPartitions(local, partitions, copies == null ? 3 : copies);
        Launcher.requireFree(local.pagePort());
        String greeting = cluster.start();
        String page = Page.serve(local, cluster);
        System.out.println("The cluster is running. " + greeting);
        for (LocalNode node : local.all()) {
            System.out.println("  " + cluster.cli() + " -p " + node.port() + "    # " + node.describe());
        }
        if (!isInstalled("redis-cli")) {
            System.out.println("redis-cli is not installed; Debian has it in redis-tools. Any Redis client works.");
        }
        System.out.println("Watch it, and " + (partitions == null ? "kill its leader" : "add a node") + ", at " + page);
        System.out.println("Press Ctrl-C to stop it. The data stays in " + data + ".");
        local.launcher().watch();
        return 0;
    }

    /** Returns the default directory. Each engine has its own, because it cannot read the data of the other. */
    static Path defaultData(Protocol protocol) {
        return Path.of("data", protocol == Protocol.RAFT ? "kv" : "kv-" + protocol.word());
    }

    private static boolean isInstalled(String program) {
        return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .anyMatch(directory -> new File(directory, program).canExecute()
                        || new File(directory, program + ".exe").canExecute());
    }
}

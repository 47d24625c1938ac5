// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.jobs;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.BootProcess;
import io.consenso.tests.processes.cluster.FaultyDisk;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.load.StateCheck;
import io.consenso.tests.processes.s3.S3Server;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Three processes of {@code examples/jobs} on simulated faulty disks. They begin with version 1. */
final class QueueNodes extends ProcessCluster<BootProcess> {
    static final String GROUP = "jobs";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int POWER_FAILED = 99;

    private final FaultyDisk disk;
    private final Set<String> upgraded = new HashSet<>();
    private final Map<String, String> variables = new HashMap<>();

    /** Creates the processes without starting them. With an archive in an {@link S3Server}, they use the autopilot. */
    QueueNodes(Path launcher, Protocol protocol, Path data, int webhookPort, Optional<String> archive)
            throws IOException, InterruptedException {
        super(data.toRealPath(), TIMEOUT, Duration.ofMillis(100));
        disk = FaultyDisk.compile(launcher, data);
        Path jar = Files.copy(build(launcher.resolveSibling("..")), path("jobs.jar"));
        archive.ifPresent(location -> {
            variables.putAll(S3Server.environment());
            variables.put("CONSENSO_ARCHIVE_LOCATION", location);
        });
        for (String id : FOUNDERS) {
            List<String> properties = List.of(
                    "--spring.profiles.active=" + (archive.isPresent() ? "archive" : "member"),
                    "--consenso.id=" + id,
                    (archive.isPresent() ? "--consenso.autopilot.members=" : "--consenso.members=")
                            + peers(this::address),
                    "--consenso.data=" + path(id),
                    "--consenso.engine=" + protocol.word(),
                    "--consenso.replica.snapshot-entries=500",
                    "--jobs.webhook=http://" + LOOPBACK + ":" + webhookPort + "/");
            add(new BootProcess(id, jar, log(id), properties));
        }
    }

    /** Returns the jar that the variable {@code JOBS_JAR} names, or else builds it. */
    private static Path build(Path root) throws IOException, InterruptedException {
        String given = System.getenv("JOBS_JAR");
        if (given != null) {
            return Path.of(given);
        }
        Process maven = new ProcessBuilder(
                        "./mvnw",
                        "-B",
                        "-q",
                        "-Pexecutables",
                        "-Dcli.shade.skip",
                        "-DskipTests",
                        "-pl",
                        "examples/jobs",
                        "-am",
                        "package")
                .directory(root.toFile())
                .inheritIO()
                .start();
        require(maven.waitFor() == 0, "examples/jobs does not build");
        return root.resolve("examples/jobs/target/jobs.jar");
    }

    /** Starts the processes that do not run. */
    @Override
    public void start() throws IOException {
        for (BootProcess node : processes()) {
            if (!node.isRunning()) {
                Map<String, String> environment = new HashMap<>(Map.of(
                        "FAULTY_POWER_OFF",
                        path("power-off").toString(),
                        "CONSENSO_REPLICA_VERSION",
                        upgraded.contains(node.id()) ? "2" : "1"));
                environment.putAll(variables);
                disk.startAgain(node, path(node.id()), environment);
            }
        }
    }

    void awaitReady() throws InterruptedException {
        await("all nodes to be ready", Duration.ofMillis(500), () -> {
            requireRunning();
            return processes().stream().allMatch(node -> node.probe("readiness") == 200);
        });
    }

    BootProcess leader() throws InterruptedException {
        return find(
                "a leader",
                () -> processes().stream()
                        .filter(node -> node.metric(GROUP, "leader") == 1)
                        .findFirst());
    }

    /** Lets a node declare version 2 from its next start on. */
    void upgrade(BootProcess node) {
        upgraded.add(node.id());
    }

    List<BootProcess> oldNodes() {
        return processes().stream()
                .filter(node -> !upgraded.contains(node.id()))
                .toList();
    }

    boolean hasLogged(String text) {
        return processes().stream().anyMatch(node -> timesLogged(node, text) > 0);
    }

    /** Cuts the power of all nodes. Each loses a random part of what it has not synced. */
    void losePower() throws IOException, InterruptedException {
        Path mark = Files.createFile(path("power-off"));
        await("all nodes to lose their power", () -> processes().stream().noneMatch(BootProcess::isRunning));
        for (BootProcess node : processes()) {
            int exitCode = node.process().exitValue();
            require(exitCode == POWER_FAILED, node.id() + " has ended with " + exitCode);
        }
        Files.delete(mark);
    }

    void requireEqualStates() throws Exception {
        String addresses = FOUNDERS.stream().map(this::address).collect(Collectors.joining(","));
        try (NettyTransport transport = NettyTransport.client(addresses);
                Client client =
                        Client.open(transport, GROUP, ClientOptions.defaults().withRequestTimeout(TIMEOUT))) {
            StateCheck.requireEqualStates(this, client.admin());
        }
    }
}

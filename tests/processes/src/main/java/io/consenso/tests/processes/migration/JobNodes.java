// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Three processes of {@link JobNode}, and a client of theirs. */
final class JobNodes extends ProcessCluster<LocalProcess> {
    private final Protocol protocol;
    private final int jobs;
    private final long snapshotEntries;
    private final NettyTransport transport;
    final Client client;

    /** Starts no process. The timeouts grow with the number of jobs. */
    JobNodes(Protocol protocol, Path data, int jobs, long snapshotEntries) throws IOException {
        super(data, timeout(jobs), Duration.ofMillis(10));
        this.protocol = protocol;
        this.jobs = jobs;
        this.snapshotEntries = snapshotEntries;
        transport = NettyTransport.client(FOUNDERS.stream().map(this::address).collect(Collectors.joining(",")));
        client = Client.open(transport, JobNode.GROUP, ClientOptions.defaults().withRequestTimeout(timeout(jobs)));
    }

    /** One wait covers the whole migration, which converts about 1,800 jobs per second on two idle cores. */
    private static Duration timeout(int jobs) {
        return Duration.ofSeconds(90 + jobs / 500);
    }

    /** Starts a process with the build of this version. */
    void start(String id, int version) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                id, protocol.word(), path(id).toString(), Integer.toString(version), Long.toString(snapshotEntries)));
        FOUNDERS.forEach(founder -> arguments.add(Integer.toString(port(founder))));
        // A run of minutes gains from the optimizing compiler.
        String compiler = "-XX:TieredStopAtLevel=" + (jobs >= 1_000_000 ? 4 : 1);
        Progress.NONE.write(path(id + ".progress"));
        add(new LocalProcess(id, java(JobNode.class, arguments, compiler), log(id)))
                .start();
    }

    /** Returns what a node has reported last since its start. */
    Progress progress(String id) {
        try {
            return Progress.read(path(id + ".progress"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    Optional<String> leader() {
        return FOUNDERS.stream().filter(id -> progress(id).leads()).findFirst();
    }

    /** Waits until all nodes are ready, at this version. */
    void awaitReady(int version) throws InterruptedException {
        await("all nodes to be ready at version " + version, () -> {
            requireRunning();
            return FOUNDERS.stream().map(this::progress).allMatch(node -> node.isReady() && node.version() == version);
        });
    }

    /** Returns a file with all jobs and the whole index of a node. */
    Path rows(String id) throws IOException, InterruptedException {
        OutputStream input = process(id).process().getOutputStream();
        input.write('\n');
        input.flush();
        await("the rows of " + id, () -> {
            requireRunning();
            return Files.exists(path(id + ".rows"));
        });
        return path(id + ".rows");
    }

    @Override
    protected String describe() {
        return processes().stream()
                .map(process -> "; " + process.id() + ": " + progress(process.id()))
                .collect(Collectors.joining());
    }

    @Override
    public void close() throws IOException {
        try (transport) {
            client.close();
        } finally {
            super.close();
        }
    }
}

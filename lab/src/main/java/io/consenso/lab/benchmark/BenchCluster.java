// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import io.consenso.examples.LocalProcess;
import io.consenso.lab.measure.CpuTime;
import io.consenso.lab.measure.MachineCounters;
import io.consenso.tests.processes.cluster.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** The three {@link BenchNode} processes of a system. */
final class BenchCluster extends ProcessCluster<LocalProcess> {
    private final BenchSystem client;
    private final BenchGroup group;

    BenchCluster(BenchSystem client, String name, Path directory) {
        super(directory, Duration.ofSeconds(90), Duration.ofMillis(20));
        this.client = client;
        group = BenchGroup.of(Systems.withoutBuild(name), directory);
        for (int member = 0; member < BenchGroup.SIZE; member++) {
            String id = String.valueOf(member);
            add(new LocalProcess(id, LocalProcess.java(BenchNode.class, group.arguments(member)), log(id)));
        }
    }

    LocalProcess node(int member) {
        return processes().get(member);
    }

    BenchConnection connect(int member, Load load) throws Exception {
        return client.connect(group, member, load);
    }

    /** Waits for a leader and returns its number. */
    int leader() throws InterruptedException {
        return find(
                "a leader",
                () -> IntStream.range(0, BenchGroup.SIZE)
                        .boxed()
                        .filter(member -> is(member, BenchServer.Status::isLeader))
                        .findFirst());
    }

    /** Returns the number of commands that a running replica has applied. */
    long applied(int member) throws IOException {
        return BenchServer.status(group.port(member, 0)).applied();
    }

    /** Waits until a replica has applied this number of commands. */
    void awaitApplied(int member, long commands) throws InterruptedException {
        await(
                "replica " + member + " to catch up",
                Duration.ofMillis(2),
                () -> is(member, status -> status.applied() >= commands));
    }

    private boolean is(int member, Predicate<BenchServer.Status> expected) {
        requireRunning(node(member));
        try {
            return expected.test(BenchServer.status(group.port(member, 0)));
        } catch (IOException _) {
            return false; // the server is not open yet
        }
    }

    /** Begins to measure the CPU time of all replicas. */
    CpuTime cpuTime() throws IOException {
        return new CpuTime(
                processes().stream().map(node -> node.process().toHandle()).toList());
    }

    /** Returns the number of bytes that all replicas have allocated on their heaps since the last call. */
    long allocatedBytes() throws IOException {
        long sum = 0;
        for (int member = 0; member < BenchGroup.SIZE; member++) {
            sum += BenchServer.allocatedBytes(group.port(member, 0));
        }
        return sum;
    }

    /** Returns the number of bytes that all replicas have sent to disks, or 0 if the system does not count them. */
    long writtenBytes() throws IOException {
        long sum = 0;
        for (LocalProcess node : processes()) {
            sum += MachineCounters.writtenBytes(node.process().toHandle()).orElse(0);
        }
        return sum;
    }
}

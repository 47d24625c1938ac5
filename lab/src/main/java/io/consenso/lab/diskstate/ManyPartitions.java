// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.lab.measure.CpuTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Runs three processes of {@link PartitionHolder}, and measures their CPU time at rest or their memory. */
@CommandLine.Command(
        name = "many-partitions",
        description = "Measures the founding of partitions on three processes, their CPU time at rest or their memory"
                + " outside the heap, and a restart. Needs Linux, and the JVM options -Xms256m -Xmx256m"
                + " -XX:+AlwaysPreTouch.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ManyPartitions implements Callable<Integer> {
    private static final double TARGET_PERCENT = 1;
    private static final long WAIT_NANOS_MAX = Duration.ofMinutes(20).toNanos();

    @Option(names = "--partitions", description = "The number of partitions; 1,000 by default.")
    private int count = 1_000;

    @Option(
            names = "--mib",
            description =
                    "Fills each partition with this many MiB in RocksDB, and measures the memory. By default, each"
                            + " partition gets one command for a state on the heap, and the CPU time is measured.")
    private int mebibytes;

    @Option(names = "--rest", description = "The seconds after the last command that do not count; 30 by default.")
    private int restSeconds = 30;

    @Option(names = "--seconds", description = "How long the CPU time is measured; 60 by default.")
    private int seconds = 60;

    @Option(
            names = "--directory",
            description = "Where the data is kept meanwhile; the temporary directory by default.")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    private final List<LocalProcess> nodes = new ArrayList<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new ManyPartitions()).execute(args));
    }

    /** Returns 1 if the target is missed. */
    @Override
    public Integer call() throws Exception {
        OptionalLong heapBytes = ManyMachines.residentHeapBytes("many-partitions");
        if (heapBytes.isEmpty()) {
            return CommandLine.ExitCode.USAGE;
        } else if (count < 1 || mebibytes < 0 || restSeconds < 0 || seconds < 1) {
            System.err.println("many-partitions: --partitions and --seconds must be positive, and no number negative");
            return CommandLine.ExitCode.USAGE;
        }
        Path directory = Files.createTempDirectory(parent, "consenso-many-partitions");
        try {
            found(directory);
            boolean isMet = mebibytes == 0 ? measureRest() : measureMemory(heapBytes.getAsLong());
            restart(nodes.getFirst());
            return isMet ? 0 : 1;
        } finally {
            for (LocalProcess node : nodes) {
                node.kill();
            }
            DirectoryTree.delete(directory);
        }
    }

    private void found(Path directory) throws IOException, InterruptedException {
        List<Integer> ports = LocalCluster.freePorts(3);
        String members =
                "a=127.0.0.1:" + ports.get(0) + ",b=127.0.0.1:" + ports.get(1) + ",c=127.0.0.1:" + ports.get(2);
        long began = System.nanoTime();
        for (String id : List.of("a", "b", "c")) {
            List<String> arguments = List.of(id, members, directory.resolve(id).toString(), "" + count, "" + mebibytes);
            var node = new LocalProcess(
                    id, LocalProcess.java(PartitionHolder.class, arguments), directory.resolve(id + ".log"));
            nodes.add(node);
            node.start();
        }
        print(
                "%d partitions: all nodes are ready %.1f s after their start",
                count, await(PartitionHolder.READY, began));
        print("the leaders are spread after %.1f s", await(PartitionHolder.SETTLED, began));
        print("all commands are applied after %.1f s", await(PartitionHolder.WRITTEN, began));
    }

    private boolean measureRest() throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(restSeconds);
        List<CpuTime> times = new ArrayList<>();
        for (LocalProcess node : nodes) {
            times.add(new CpuTime(List.of(node.process().toHandle())));
        }
        TimeUnit.SECONDS.sleep(seconds);
        boolean isMet = true;
        for (int i = 0; i < nodes.size(); i++) {
            CpuTime.Used used = times.get(i).used();
            double percent = used.workNanos() / 1e7 / seconds;
            print(
                    "%s at rest: %.2f %% of a core (target %.0f), and %.2f %% for the compiler",
                    nodes.get(i).id(), percent, TARGET_PERCENT, used.compilerNanos() / 1e7 / seconds);
            isMet &= percent <= TARGET_PERCENT;
        }
        return isMet;
    }

    private boolean measureMemory(long heapBytes) throws IOException {
        boolean isMet = true;
        for (LocalProcess node : nodes) {
            long outside = (ManyMachines.peakResidentBytes(node.process().toHandle()) - heapBytes) >> 20;
            print(
                    "%s with %d MiB in each partition: at most %d MiB outside a heap of %d MiB (target %d)",
                    node.id(), mebibytes, outside, heapBytes >> 20, ManyMachines.TARGET_MEBIBYTES);
            isMet &= outside <= ManyMachines.TARGET_MEBIBYTES;
        }
        return isMet;
    }

    private void restart(LocalProcess node) throws IOException, InterruptedException {
        long began = System.nanoTime();
        String how = node.stop() ? "stops" : "is killed";
        print("%s %s after %.1f s", node.id(), how, (System.nanoTime() - began) / 1e9);
        began = System.nanoTime();
        node.start();
        await(node, PartitionHolder.READY, 2, began);
        print("%s is ready %.1f s after its next start", node.id(), (System.nanoTime() - began) / 1e9);
    }

    /** Returns the seconds until all nodes have printed the line. */
    private double await(String line, long beganNanos) throws IOException, InterruptedException {
        for (LocalProcess node : nodes) {
            await(node, line, 1, beganNanos);
        }
        return (System.nanoTime() - beganNanos) / 1e9;
    }

    private void await(LocalProcess node, String line, int times, long beganNanos)
            throws IOException, InterruptedException {
        while (Collections.frequency(node.logLines(), line) < times) {
            LocalProcess failed =
                    nodes.stream().filter(one -> !one.isRunning()).findFirst().orElse(node);
            if (!failed.isRunning() || System.nanoTime() - beganNanos > WAIT_NANOS_MAX) {
                throw new IOException(
                        failed.id() + " has failed before '" + line + "':\n" + String.join("\n", failed.logLines()));
            }
            Thread.sleep(100);
        }
    }
}

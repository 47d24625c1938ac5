// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.TypedGroup;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Writes to and reads from many state machines of one node, and measures the memory of the process outside the heap. */
@CommandLine.Command(
        name = "many-machines",
        description = "Measures the memory outside the heap of a node with many states in RocksDB. Needs Linux, and the"
                + " JVM options -Xms256m -Xmx256m -XX:+AlwaysPreTouch.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ManyMachines implements Callable<Integer> {
    static final long TARGET_MEBIBYTES = 512;
    private static final int ROWS_PER_COMMAND = 128;
    private static final int QUERIES_PER_ROUND = 16;

    @Option(names = "--machines", description = "The number of groups; 200 by default.")
    private int machines = 200;

    @Option(names = "--mib", description = "The size of each state; 12 MiB by default.")
    private int mebibytes = 12;

    @Option(
            names = "--directory",
            description = "Where the data is kept meanwhile; the temporary directory by default.")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    public static void main(String[] args) {
        System.exit(new CommandLine(new ManyMachines()).execute(args));
    }

    /** Returns 1 if the target is missed. */
    @Override
    public Integer call() throws Exception {
        OptionalLong heap = residentHeapBytes("many-machines");
        if (heap.isEmpty()) {
            return CommandLine.ExitCode.USAGE;
        }
        long heapBytes = heap.getAsLong();
        Path directory = Files.createTempDirectory(parent, "consenso-many-machines");
        PeerId self = PeerId.of("a");
        var address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), LocalCluster.freePorts(1).getFirst());
        try (Node node = Node.start(NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(directory))) {
            List<Replica> replicas = start(node);
            long began = System.nanoTime();
            fill(replicas.stream().map(replica -> replica.typed(Rows.SCHEMA)).toList(), mebibytes);
            double seconds = (System.nanoTime() - began) / 1e9;
            onAll(replicas, Replica::checkpoint);
            long outside = (peakResidentBytes(ProcessHandle.current()) - heapBytes) >> 20;
            System.out.printf(
                    Locale.ROOT,
                    "%d state machines with %d MiB each, written in %.1f s: at most %d MiB outside a heap of %d MiB"
                            + " (target %d), %d open files%n",
                    machines,
                    mebibytes,
                    seconds,
                    outside,
                    heapBytes >> 20,
                    TARGET_MEBIBYTES,
                    openFiles());
            return outside <= TARGET_MEBIBYTES ? 0 : 1;
        } finally {
            DirectoryTree.delete(directory);
        }
    }

    /** Returns the size of the heap if all of it is resident from the start, so that it can be subtracted. */
    static OptionalLong residentHeapBytes(String command) {
        long bytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getCommitted();
        if (!ManagementFactory.getRuntimeMXBean().getInputArguments().contains("-XX:+AlwaysPreTouch")
                || bytes < Runtime.getRuntime().maxMemory()) {
            System.err.println(command + ": needs the JVM options -Xms256m -Xmx256m -XX:+AlwaysPreTouch");
            return OptionalLong.empty();
        }
        return OptionalLong.of(bytes);
    }

    private List<Replica> start(Node node) throws IOException {
        ReplicaOptions options =
                ReplicaOptions.builder().requestTimeout(Duration.ofMinutes(2)).build();
        List<Replica> replicas = new ArrayList<>();
        for (int i = 0; i < machines; i++) {
            replicas.add(node.replica("rows-" + i)
                    .engine(Raft.engine())
                    .stateMachine(new Rows())
                    .options(options)
                    .start());
        }
        return replicas;
    }

    /** The queries fill the cache. */
    static void fill(List<TypedGroup<Bytes, Long, Long, Bytes>> groups, int mebibytes) {
        for (long first = 0; first < ((long) mebibytes << 20) / Rows.ROW_BYTES; first += ROWS_PER_COMMAND) {
            Bytes command = Rows.generate(first, ROWS_PER_COMMAND);
            onAll(groups, group -> group.propose(command));
            long rows = first + ROWS_PER_COMMAND;
            onAll(
                    groups,
                    group -> CompletableFuture.allOf(Stream.generate(() ->
                                    group.query(ThreadLocalRandom.current().nextLong(rows)))
                            .limit(QUERIES_PER_ROUND)
                            .toArray(CompletableFuture<?>[]::new)));
        }
    }

    static <T> void onAll(List<T> all, Function<T, CompletableFuture<?>> request) {
        CompletableFuture.allOf(all.stream().map(request).toArray(CompletableFuture<?>[]::new))
                .join();
    }

    static long peakResidentBytes(ProcessHandle process) throws IOException {
        String line = Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                .filter(one -> one.startsWith("VmHWM:"))
                .findFirst()
                .orElseThrow();
        return Long.parseLong(line.replaceAll("\\D", "")) << 10;
    }

    private static long openFiles() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.count();
        }
    }
}

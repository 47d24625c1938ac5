// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.transport.netty.NettyTransport;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Measures what a node with little or no work costs. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "quiet",
        description = "Measures the files of quiet tables, and the reads of an idle node. Needs Linux.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class QuietCase implements Callable<Integer> {
    private static final int GROUPS = 32;

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--snapshots", description = "The number of snapshots of the quiet tables; 1200 by default.")
    private int snapshots = 1200;

    @Option(names = "--mib", description = "The state of the idle node, in all groups together; 512 MiB by default.")
    private int mebibytes = 512;

    @Option(names = "--seconds", description = "How long the reads are counted; 20 by default.")
    private int seconds = 20;

    /** Each command adds a row with a higher key to each of twelve tables. */
    private static final class Orders extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);
        static final List<Table<Long, String>> TABLES = IntStream.range(0, 12)
                .mapToObj(i -> Table.of("orders-" + i, Codec.LONG, Codec.UTF8))
                .toList();

        Orders() {
            super(SCHEMA, TABLES.toArray(Table<?, ?>[]::new));
        }

        @Override
        protected Long apply(Long number, Tables tables, CommandContext<Long, Bytes> context) {
            TABLES.forEach(table -> tables.put(table, number, "one hammer and two boxes of nails"));
            return number;
        }
    }

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory(benchmark.parent(), "consenso-quiet");
        try {
            countFiles(directory.resolve("tables"));
            double one = idleMebibytesPerSecond(directory.resolve("one"), 1);
            double many = idleMebibytesPerSecond(directory.resolve("many"), GROUPS);
            System.out.printf(
                    Locale.ROOT,
                    "idle reads: %.1f MiB/s with one group, %.1f MiB/s with %d (%.2f times)%n",
                    one,
                    many,
                    GROUPS,
                    many / one);
        } finally {
            DirectoryTree.delete(directory);
        }
        return 0;
    }

    /** The pause between two searches for damage is short, so that the node searches nearly all the time. */
    private static Node start(Path directory) throws IOException {
        PeerId self = PeerId.of("a");
        var address = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), LocalCluster.freePorts(1).getFirst());
        RocksOptions options = RocksOptions.builder()
                .damageCheckInterval(Duration.ofSeconds(1))
                .build();
        return Node.start(NettyTransport.bind(self, Map.of(self, address)), RocksStorage.at(directory, options));
    }

    private void countFiles(Path directory) throws Exception {
        try (Node node = start(directory)) {
            Replica replica = node.replica("orders")
                    .engine(Raft.engine())
                    .stateMachine(new Orders())
                    .start();
            long most = 0;
            for (long taken = 1; taken <= snapshots; taken++) {
                replica.typed(Orders.SCHEMA).propose(taken).get();
                replica.checkpoint().get();
                long files = liveTables(directory.toFile());
                most = Math.max(most, files);
                if (taken == snapshots / 10 || taken == snapshots) {
                    System.out.printf(Locale.ROOT, "after %d snapshots: %d files, at most %d%n", taken, files, most);
                }
            }
        }
    }

    /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
    private static long liveTables(File file) {
        File[] inside = file.listFiles();
        return inside != null
                ? Stream.of(inside).mapToLong(QuietCase::liveTables).sum()
                : file.getPath().matches(".*/live-[^/]*/\\d+\\.sst") ? 1 : 0;
    }

    private double idleMebibytesPerSecond(Path directory, int groups) throws Exception {
        try (Node node = start(directory)) {
            List<Replica> replicas = new ArrayList<>();
            for (int i = 0; i < groups; i++) {
                replicas.add(node.replica("rows-" + i)
                        .engine(Raft.engine())
                        .stateMachine(new Rows())
                        .start());
            }
            for (Replica replica : replicas) {
                for (long i = 0; i < mebibytes / groups; i++) {
                    replica.typed(Rows.SCHEMA)
                            .propose(Rows.generate(i * Rows.PER_MIB, Rows.PER_MIB))
                            .get();
                }
                replica.checkpoint().get();
            }
            // Compactions end meanwhile.
            Thread.sleep(5_000);
            long before = readBytes();
            Thread.sleep(1_000L * seconds);
            return (double) (readBytes() - before) / (1 << 20) / seconds;
        }
    }

    /** Includes reads from the page cache. */
    private static long readBytes() throws IOException {
        return Long.parseLong(
                Files.readAllLines(Path.of("/proc/self/io")).getFirst().replaceAll("\\D", ""));
    }
}

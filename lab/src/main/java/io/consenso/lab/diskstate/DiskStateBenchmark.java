// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.Bytes;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.lab.measure.MachineCounters;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.TableView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Fills one replica, and measures restarts, snapshots, writes during a scan, and its use of the disk. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "disk-state",
        description =
                "Measures restarts, snapshots, scans and disk space of one replica with a large state in RocksDB.",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        subcommands = {ErasureCase.class, QuietCase.class})
public final class DiskStateBenchmark implements Callable<Integer> {
    private static final int REPEATS = 5;
    private static final int IN_FLIGHT = 256;
    private static final long SCAN_NANOS = TimeUnit.SECONDS.toNanos(2);

    @Option(names = "--mib", description = "The size of the state; 4096 MiB by default.")
    private int mebibytes = 4096;

    @Option(names = "--seconds", description = "How long rows are overwritten at random; 120 by default.")
    private int seconds = 120;

    @Option(
            names = "--directory",
            description = "Where the data is kept meanwhile; the temporary directory by default.")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--snapshot-mib", description = "The log between two snapshots; that of the library by default.")
    private long snapshotMebibytes = ReplicaOptions.defaults().snapshotBytes() >> 20;

    private final int port = LocalCluster.freePorts(1).getFirst();
    private Path data;
    private long rowCount;

    public static void main(String[] args) {
        System.exit(new CommandLine(new DiskStateBenchmark()).execute(args));
    }

    /** Returns the directory in which a case keeps its data. */
    Path parent() {
        return parent;
    }

    @Override
    public Integer call() throws Exception {
        long neededMebibytes = 3L * mebibytes + 2048;
        if (mebibytes < 10 || Files.getFileStore(parent).getUsableSpace() >> 20 < neededMebibytes) {
            System.err.println(
                    "disk-state: needs a --mib of at least 10, and " + neededMebibytes + " MiB free in " + parent);
            return CommandLine.ExitCode.USAGE;
        }
        Path directory = Files.createTempDirectory(parent, "consenso-disk-state");
        data = directory.resolve("a");
        try {
            double small = fillAndRestart(mebibytes / 10);
            double large = fillAndRestart(mebibytes);
            print("restart: %.2f times as long with ten times the state", large / small);
            ReplicaOptions defaults = ReplicaOptions.defaults();
            ReplicaOptions options = defaults.toBuilder()
                    .snapshotEvery(defaults.snapshotEntries(), snapshotMebibytes << 20, defaults.snapshotInterval())
                    .build();
            try (var sole = new SoleReplica(data, port, options)) {
                measureSnapshots(sole);
                measureScan(sole);
                measureSpace(sole);
            }
        } finally {
            DirectoryTree.delete(directory);
        }
        return 0;
    }

    /** Returns the median time in seconds from the start of a process until it has answered a query and a command. */
    private double fillAndRestart(long size) throws Exception {
        long began = System.nanoTime();
        try (var sole = new SoleReplica(data, port)) {
            CompletableFuture<Long> previous = sole.rows.propose(Rows.put(0));
            for (; rowCount < size * Rows.PER_MIB; rowCount += Rows.PER_MIB) {
                CompletableFuture<Long> next = sole.rows.propose(Rows.generate(rowCount, Rows.PER_MIB));
                previous.get();
                previous = next;
            }
            previous.get();
            sole.replica.checkpoint().get();
        }
        print("filled to %,d MiB in %.0f s", size, secondsSince(began));
        List<String> arguments = List.of(data.toString(), Integer.toString(port), Long.toString(rowCount - 1));
        double[] times = new double[REPEATS];
        for (int i = 0; i < REPEATS; i++) {
            times[i] = Restart.seconds(SoleReplica.class, arguments, data.resolveSibling("a.log"));
        }
        Arrays.sort(times);
        print("restart with %,d MiB: %.2f s (%.2f to %.2f)", size, times[REPEATS / 2], times[0], times[REPEATS - 1]);
        return times[REPEATS / 2];
    }

    private void measureSnapshots(SoleReplica sole) throws Exception {
        // The first round warms up.
        for (int round = 0; round <= REPEATS; round++) {
            for (int i = 0; i < 1000; i++) {
                sole.rows.propose(randomPut()).get();
            }
            long written = writtenBytes();
            long began = System.nanoTime();
            double longest = longestWriteMillis(sole, sole.replica.checkpoint());
            long bytes = writtenBytes() - written;
            if (round > 0) {
                print(
                        "snapshot after 1,000 puts: %.2f s, %.1f MiB written (%.2f %% of the state), longest write %.0f ms",
                        secondsSince(began), mib(bytes), 100 * mib(bytes) / mebibytes, longest);
            }
        }
    }

    private void measureScan(SoleReplica sole) throws Exception {
        long began = System.nanoTime();
        CompletableFuture<Long> scan = sole.replica.read(TableView.class, view -> {
            long rows = 0;
            while (System.nanoTime() - began < SCAN_NANOS) {
                rows += view.streaming()
                        .scan(Rows.ROWS.all())
                        .takeWhile(_ -> System.nanoTime() - began < SCAN_NANOS)
                        .count();
            }
            return rows;
        });
        double longest = longestWriteMillis(sole, scan);
        print("scan of %,d rows in %.1f s: longest write %.0f ms", scan.get(), secondsSince(began), longest);
    }

    /** Writes one row after the other until the work is done. */
    private double longestWriteMillis(SoleReplica sole, CompletableFuture<?> work) throws Exception {
        RealLoad load = RealLoad.timed(1, _ -> sole.rows.propose(randomPut()));
        try (load) {
            work.get();
        }
        load.requireSuccess();
        return load.takeMicros().getMaxValue() / 1e3;
    }

    private void measureSpace(SoleReplica sole) throws Exception {
        var state = new LongSummaryStatistics();
        var log = new LongSummaryStatistics();
        long began = System.nanoTime();
        RealLoad load = RealLoad.counted(IN_FLIGHT, _ -> sole.rows.propose(randomPut()));
        try (load) {
            for (long sample = 0; sample <= 4L * seconds; sample++) {
                TimeUnit.NANOSECONDS.sleep(began + TimeUnit.SECONDS.toNanos(sample) / 4 - System.nanoTime());
                DiskUse use = DiskUse.of(data);
                state.accept(use.stateBytes());
                log.accept(use.logBytes());
            }
        }
        load.requireSuccess();
        print(
                "disk while %,.0f MiB are overwritten in %d s: %.2f times the state on average, at most %.2f;"
                        + " log at most %,.0f MiB",
                mib(load.completed() * Rows.ROW_BYTES),
                seconds,
                mib((long) state.getAverage()) / mebibytes,
                mib(state.getMax()) / mebibytes,
                mib(log.getMax()));
    }

    private static long writtenBytes() throws IOException {
        return MachineCounters.writtenBytes(ProcessHandle.current())
                .orElseThrow(() -> new IOException("only Linux counts the written bytes"));
    }

    private Bytes randomPut() {
        return Rows.put(ThreadLocalRandom.current().nextLong(rowCount));
    }

    private static double mib(long bytes) {
        return bytes / (double) (1 << 20);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}

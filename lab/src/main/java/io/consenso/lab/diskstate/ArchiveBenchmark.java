// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.tests.processes.s3.S3Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Measures the cost, the lag, the snapshots and the replay of an archive. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "archive",
        description = "Measures the cost, the lag, the snapshots and the replay of an archive.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ArchiveBenchmark implements Callable<Integer> {
    private static final Duration WAIT_MAX = Duration.ofMinutes(20);

    /** The archive copies the end of a round after it. So the beginning of a round, which lacks that work, does not count. */
    private static final long LEAD_IN_MILLIS = 1_200;

    enum Case {
        THROUGHPUT,
        LAG,
        SNAPSHOT,
        REPLAY
    }

    @Parameters(paramLabel = "CASE", description = "throughput, lag, snapshot or replay; all by default.")
    private List<Case> cases = List.of(Case.values());

    @Option(names = "--s3", description = "Archives to SeaweedFS on this machine, and not to a directory.")
    private boolean usesS3;

    @Option(names = "--engine", description = "raft, the default, or paxos. The case snapshot always uses Raft.")
    private Protocol protocol = Protocol.RAFT;

    @Option(names = "--on-disk", description = "Writes rows of 1 KiB to RocksDB, and not 128 bytes to the heap.")
    private boolean isOnDisk;

    @Option(
            names = "--rounds",
            description = "8 by default. For the throughput, a third as many come first to warm up.")
    private int rounds = 8;

    @Option(names = "--seconds", description = "The length of a round; 3 by default.")
    private int seconds = 3;

    @Option(names = "--mib", description = "The size of the snapshot, and of the replayed archive; 2048 by default.")
    private int mebibytes = 2048;

    public static void main(String[] args) {
        System.exit(new CommandLine(new ArchiveBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        Path parent = Path.of(System.getProperty("java.io.tmpdir"));
        long neededMebibytes = 3L * mebibytes + 2048;
        if (Math.min(mebibytes, Math.min(rounds, seconds)) < 1
                || Files.getFileStore(parent).getUsableSpace() >> 20 < neededMebibytes) {
            System.err.println("archive: needs positive numbers, and " + neededMebibytes + " MiB free in " + parent);
            return CommandLine.ExitCode.USAGE;
        }
        for (Case selected : cases) {
            Path directory = Files.createTempDirectory(parent, "consenso-archive");
            try (S3Server s3 = usesS3 ? new S3Server(directory) : null) {
                if (s3 != null) {
                    s3.start();
                }
                measure(
                        selected,
                        s3 == null
                                ? Files.createDirectory(directory.resolve("archive"))
                                        .toString()
                                : s3.location("bench"),
                        directory);
            } finally {
                DirectoryTree.delete(directory);
            }
        }
        return 0;
    }

    private void measure(Case selected, String location, Path directory) throws Exception {
        try (var archive = new CountedArchive(location)) {
            switch (selected) {
                case THROUGHPUT -> measureThroughput(archive);
                case LAG -> measureLag(archive);
                case SNAPSHOT -> measureSnapshots(archive, directory.resolve("a"));
                case REPLAY -> measureReplay(archive, location, directory.resolve("replay.log"));
            }
        }
    }

    private LoadedGroup group(CountedArchive archive) throws IOException, InterruptedException {
        return new LoadedGroup(
                protocol, isOnDisk, ReplicaOptions.builder().archive(archive).build());
    }

    private void measureThroughput(CountedArchive archive) throws Exception {
        var with = new DoubleSummaryStatistics();
        var without = new DoubleSummaryStatistics();
        var ratios = new DoubleSummaryStatistics();
        double catchUp = 0;
        try (var archived = group(archive);
                var plain = new LoadedGroup(protocol, isOnDisk, ReplicaOptions.defaults())) {
            for (int round = -rounds / 3; round < rounds; round++) {
                double plainRate = writesPerSecond(plain);
                double archivedRate = writesPerSecond(archived);
                double waited = awaitArchived(archive, archived.commitIndex());
                if (round >= 0) {
                    with.accept(archivedRate);
                    without.accept(plainRate);
                    ratios.accept(archivedRate / plainRate);
                    catchUp = Math.max(catchUp, waited);
                }
            }
        }
        requireNoGap(archive);
        print(
                "throughput: %,.0f writes/s with the archive, %,.0f without; ratio %.2f (rounds: %.2f to %.2f);"
                        + " archived at most %.1f s after a round",
                with.getAverage(),
                without.getAverage(),
                with.getSum() / without.getSum(),
                ratios.getMin(),
                ratios.getMax(),
                catchUp);
    }

    private double writesPerSecond(LoadedGroup group) throws InterruptedException {
        RealLoad load = group.startLoad();
        double rate;
        try (load) {
            Thread.sleep(LEAD_IN_MILLIS);
            long before = load.completed();
            long began = System.nanoTime();
            TimeUnit.SECONDS.sleep(seconds);
            rate = (load.completed() - before) / secondsSince(began);
        }
        load.requireSuccess();
        return rate;
    }

    /** Asks the store rather than a metric. The result is exact to within one look at the store and a pause. */
    private void measureLag(CountedArchive archive) throws Exception {
        var lag = new DoubleSummaryStatistics();
        try (var group = group(archive)) {
            ArchivedHistory history = archive.history();
            long began = System.nanoTime();
            NavigableMap<Long, Long> committedAt = new TreeMap<>(Map.of(0L, began));
            RealLoad load = group.startLoad();
            try (load) {
                while (secondsSince(began) < (double) rounds * seconds) {
                    committedAt.put(group.commitIndex(), System.nanoTime());
                    lag.accept(secondsSince(
                            committedAt.floorEntry(history.end().index()).getValue()));
                    Thread.sleep(100);
                }
            }
            load.requireSuccess();
            print(
                    "lag at %,.0f writes/s: the archive lacks the last %.2f s on average, and at most %.2f s (%d samples)",
                    load.completed() / secondsSince(began), lag.getAverage(), lag.getMax(), lag.getCount());
        }
        requireNoGap(archive);
    }

    private void measureSnapshots(CountedArchive archive, Path data) throws Exception {
        int port = LocalCluster.freePorts(1).getFirst();
        long rowCount = (long) mebibytes * Rows.PER_MIB;
        try (var sole = new SoleReplica(data, port)) {
            for (long row = 0; row < rowCount; row += Rows.PER_MIB) {
                sole.rows.propose(Rows.generate(row, Rows.PER_MIB)).get();
            }
            sole.replica.checkpoint().get();
        }
        // With a short retention, the leader archives every snapshot.
        var options = ReplicaOptions.builder().archive(archive).archiveRetention(Duration.ofMillis(100));
        try (var sole = new SoleReplica(data, port, options.build())) {
            awaitSnapshot(archive, 1);
            double first = archive.mebibytes();
            for (int i = 0; i < 1000; i++) {
                sole.rows
                        .propose(Rows.put(ThreadLocalRandom.current().nextLong(rowCount)))
                        .get();
            }
            long index = sole.replica.checkpoint().get().index();
            sole.rows.propose(Rows.put(0)).get();
            awaitSnapshot(archive, index);
            double second = archive.mebibytes() - first;
            print(
                    "snapshot: %,.0f MiB uploaded for the first; %.1f MiB (%.2f %%) for 1,000 writes and the second",
                    first, second, 100 * second / first);
        }
    }

    private void measureReplay(CountedArchive archive, String location, Path log) throws Exception {
        RealLoad load;
        double written;
        long lastIndex;
        try (var group = group(archive)) {
            long began = System.nanoTime();
            load = group.startLoad();
            try (load) {
                await("the archive to grow", () -> archive.mebibytes() >= mebibytes);
            }
            written = secondsSince(began);
            load.requireSuccess();
            lastIndex = group.commitIndex();
            awaitArchived(archive, lastIndex);
        }
        double replayed = ReplayProcess.seconds(location, isOnDisk, lastIndex, log);
        print(
                "replay of %,d commands from an archive of %,.0f MiB, in 256 MiB of heap: %.1f s; written in %.1f s;"
                        + " %.1f times as fast",
                load.completed(), archive.mebibytes(), replayed, written, written / replayed);
    }

    /** An archive that skips entries would look cheap and quick. */
    private static void requireNoGap(CountedArchive archive) throws Exception {
        Verification.Report report = Verification.of(archive.history());
        if (!report.problems().isEmpty()
                || report.ranges().size() > 1
                || report.ranges().getFirst().first().index() > 0) {
            throw new IOException("the archive is incomplete: " + report);
        }
    }

    private static double awaitArchived(CountedArchive archive, long index) throws Exception {
        ArchivedHistory history = archive.history();
        return await("entry " + index, () -> history.end().index() >= index);
    }

    private static void awaitSnapshot(CountedArchive archive, long index) throws Exception {
        ArchivedHistory history = archive.history();
        await("a snapshot", () -> history.snapshots().stream().anyMatch(snapshot -> snapshot.index() >= index));
    }

    /** Returns the seconds until the condition holds. */
    static double await(String what, Callable<Boolean> condition) throws Exception {
        long began = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - began > WAIT_MAX.toNanos()) {
                throw new IOException("still waiting for " + what);
            }
            Thread.sleep(100);
        }
        return secondsSince(began);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}

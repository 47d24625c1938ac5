// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.SimpleStateMachine;
import io.consenso.cli.internal.ArchiveDownload;
import io.consenso.cli.internal.ArchiveRestore;
import io.consenso.cli.internal.ArchiveSelection;
import io.consenso.examples.DirectoryTree;
import io.consenso.raft.Raft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.Moment;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** Writes archives in the simulator. Counts their requests, and restores them in real time as {@code consenso restore} does. */
@CommandLine.Command(
        name = "restore",
        description = "Measures restores from a store with 20 ms per request, and the requests of a quiet group.",
        mixinStandardHelpOptions = true)
public final class RestoreBenchmark implements Callable<Integer> {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** Ends a minute before the seventh hourly snapshot, which would leave no log to fetch. */
    private static final int COMMANDS = 7 * 3600 - 60;

    @Option(names = "--partitions", description = "64 by default; 0 leaves out this case.")
    private int partitions = 64;

    public static void main(String[] args) {
        System.exit(new CommandLine(new RestoreBenchmark()).execute(args));
    }

    @Override
    public Integer call() throws IOException {
        DistantArchive quiet = write(3, 120, MINUTE);
        print("one command per minute: %.1f requests per minute", quiet.calls() / 120.0);
        DistantArchive busy = write(1, COMMANDS, Duration.ofSeconds(1));
        busy.setLatency(Duration.ofMillis(20));
        restore("one group", busy, List.of(busy.group()));
        if (partitions > 0) {
            List<String> names = IntStream.range(0, partitions)
                    .mapToObj(number -> DistantArchive.partition(number, partitions))
                    .toList();
            restore(partitions + " partitions", busy, names);
        }
        return 0;
    }

    private static DistantArchive write(int members, int commands, Duration period) {
        try (Simulation simulation = new Simulation(1)) {
            var cluster = SimulatedCluster.of(simulation, Raft.engine(), members, Sum::new);
            var store = new DistantArchive(cluster.name());
            cluster.options(ReplicaOptions.builder().archive(store).build());
            cluster.start();
            for (int i = 0; i < commands; i++) {
                var reply = cluster.propose(cluster.awaitLeader(MINUTE), Bytes.ofLong(1));
                simulation.run(period);
                cluster.await(reply, MINUTE);
            }
            simulation.run(Duration.ofSeconds(5));
            return store;
        }
    }

    private static void restore(String label, DistantArchive store, List<String> names) throws IOException {
        Path data = Files.createTempDirectory("consenso-restore");
        PeerId self = PeerId.of("a");
        long calls = store.calls();
        long beganNanos = System.nanoTime();
        try (var download = new ArchiveDownload(store);
                Storage storage = RocksStorage.at(data).open(self)) {
            var selection = ArchiveSelection.of(names, null, null, false);
            new ArchiveRestore(new Archive(download), selection, Optional.empty(), Moment.LATEST)
                    .writeTo(storage, self, _ -> {});
            if (names.stream().anyMatch(name -> storage.log(name).lastIndex() < COMMANDS)) {
                throw new IOException("the restore lacks commands");
            }
            print(
                    "restore of %s: %.1f s, %,d requests",
                    label, (System.nanoTime() - beganNanos) / 1e9, store.calls() - calls);
        } finally {
            DirectoryTree.delete(data);
        }
    }

    private static final class Sum extends SimpleStateMachine<Long, Long> {
        private long sum;

        Sum() {
            super(Codec.LONG, Codec.LONG);
        }

        @Override
        protected Long apply(Long amount) {
            sum += amount;
            return sum;
        }

        @Override
        protected Long answer() {
            return sum;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(sum)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = Bytes.readFrom(in).toLong();
        }
    }
}

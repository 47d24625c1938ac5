// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.ReadMode;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.Enumeration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Compares two ways to bring rows into a new group of three: an import, and one command for each row. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "load",
        description = "Compares an import into a new group of three with one command for each row.",
        mixinStandardHelpOptions = true)
final class FirstLoadCase implements Callable<Integer> {
    private static final int IN_FLIGHT = 256;

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--mib", description = "The size of the rows; 2048 MiB by default.")
    private int mebibytes = 2048;

    /** The time of the clock, and the CPU time of this process. */
    private record Times(double seconds, double cpuSeconds) {
        static Times now() {
            Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
            return new Times(System.nanoTime() / 1e9, cpu.toNanos() / 1e9);
        }

        Times elapsed() {
            Times now = now();
            return new Times(now.seconds - seconds, now.cpuSeconds - cpuSeconds);
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%.1f s (%.1f s of CPU)", seconds, cpuSeconds);
        }
    }

    @Override
    public Integer call() throws Exception {
        // The first round warms up.
        for (int size : List.of(Math.max(1, mebibytes / 20), mebibytes)) {
            Times imported = timeImport((long) size * Rows.PER_MIB);
            Times commanded = timeCommands((long) size * Rows.PER_MIB);
            print(
                    "%,d MiB on three members: %s by an import, %s by %d commands in flight; %.1f times as long",
                    size, imported, commanded, IN_FLIGHT, commanded.seconds() / imported.seconds());
        }
        return 0;
    }

    private Times timeImport(long rowCount) throws Exception {
        try (var members = new LocalMembers(benchmark.parent(), Rows::new)) {
            Times began = Times.now();
            try (RocksStorage storage = RocksStorage.open(members.data(LocalMembers.FIRST), LocalMembers.FIRST)) {
                Backup.importState(puts(rowCount), storage, LocalMembers.GROUP, LocalMembers.FIRST);
            }
            print("stored after %s", began.elapsed());
            Replica first = members.startFirst();
            first.typed(Rows.SCHEMA).propose(Rows.put(0)).get();
            first.checkpoint().get();
            print("one member serves after %s", began.elapsed());
            awaitRow(members.grow(first), rowCount - 1);
            return began.elapsed();
        }
    }

    private Times timeCommands(long rowCount) throws Exception {
        try (var members = new LocalMembers(benchmark.parent(), Rows::new)) {
            List<Replica> all = members.grow(members.startFirst());
            var rows = all.get(0).typed(Rows.SCHEMA);
            var next = new AtomicLong();
            Times began = Times.now();
            RealLoad load = RealLoad.counted(IN_FLIGHT, writer -> rows.propose(Rows.put(next.getAndIncrement())));
            try (load) {
                while (load.completed() < rowCount + IN_FLIGHT && load.failed() == 0) {
                    TimeUnit.MILLISECONDS.sleep(10);
                }
            }
            load.requireSuccess();
            awaitRow(all, rowCount - 1);
            return began.elapsed();
        }
    }

    private static void awaitRow(List<Replica> replicas, long key) throws Exception {
        for (Replica replica : replicas) {
            replica.typed(Rows.SCHEMA).query(key, ReadMode.LINEARIZABLE).get();
        }
    }

    @SuppressWarnings("JdkObsolete") // SequenceInputStream takes nothing else
    private static InputStream puts(long rowCount) {
        return new SequenceInputStream(new Enumeration<InputStream>() {
            private long key;

            @Override
            public boolean hasMoreElements() {
                return key < rowCount;
            }

            @Override
            public InputStream nextElement() {
                return new ByteArrayInputStream(Rows.put(key++).toArray());
            }
        });
    }
}

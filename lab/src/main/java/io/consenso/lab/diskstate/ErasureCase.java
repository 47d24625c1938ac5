// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Replica;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Measures the throughput of one replica before and while it erases a large state. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "erase",
        description = "Measures the throughput before and while a large state is erased.",
        mixinStandardHelpOptions = true)
final class ErasureCase implements Callable<Integer> {
    private static final int IN_FLIGHT = 256;
    private static final int SECONDS_BEFORE = 10;

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--mib", description = "The size of the state; 1024 MiB by default.")
    private int mebibytes = 1024;

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory(benchmark.parent(), "consenso-disk-state");
        try (var sole = new SoleReplica(directory, LocalCluster.freePorts(1).getFirst())) {
            Replica replica = sole.replica;
            var rows = sole.rows;
            long rowCount = (long) mebibytes * Rows.PER_MIB;
            for (long filled = 0; filled < rowCount; filled += Rows.PER_MIB) {
                rows.propose(Rows.generate(filled, Rows.PER_MIB)).get();
            }
            replica.checkpoint().get();

            RealLoad load = RealLoad.counted(
                    IN_FLIGHT,
                    _ -> rows.propose(Rows.put(ThreadLocalRandom.current().nextLong(rowCount))));
            try (load) {
                TimeUnit.SECONDS.sleep(SECONDS_BEFORE);
                long before = load.completed();
                long began = System.nanoTime();
                replica.admin().eraseDeleted().get();
                double seconds = (System.nanoTime() - began) / 1e9;
                print(
                        "erasing %,d MiB takes %.0f s; %,d writes/s before, %,.0f meanwhile",
                        mebibytes, seconds, before / SECONDS_BEFORE, (load.completed() - before) / seconds);
            }
            load.requireSuccess();
            return 0;
        } finally {
            DirectoryTree.delete(directory);
        }
    }
}

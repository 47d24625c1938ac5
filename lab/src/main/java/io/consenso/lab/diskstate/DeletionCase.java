// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import static io.consenso.lab.Printout.print;

import io.consenso.lab.measure.RealLoad;
import io.consenso.runtime.Replica;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Measures how long other commands wait while a large table is deleted, and when its disk space is free. */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "delete",
        description = "Measures how long commands wait while a large table is deleted, and when its space is free.",
        mixinStandardHelpOptions = true)
final class DeletionCase implements Callable<Integer> {
    private static final int SECONDS_MAX = 300;

    @ParentCommand
    private DiskStateBenchmark benchmark;

    @Option(names = "--mib", description = "The size of the table; 2048 MiB by default.")
    private int mebibytes = 2048;

    @Override
    public Integer call() throws Exception {
        try (var members = new LocalMembers(benchmark.parent(), Rows::new)) {
            Replica replica = members.startFirst();
            var rows = replica.typed(Rows.SCHEMA);
            for (long filled = 0; filled < mebibytes; filled++) {
                rows.propose(Rows.generate(filled * Rows.PER_MIB, Rows.PER_MIB)).get();
            }
            replica.checkpoint().get();
            Path data = members.data(LocalMembers.FIRST);
            long before = DiskUse.of(data).stateBytes();

            long began = System.nanoTime();
            long deletionNanos;
            long after = before;
            RealLoad load = RealLoad.timed(1, writer -> rows.propose(Rows.put(0)));
            try (load) {
                rows.propose(Rows.DELETE_ALL).get();
                deletionNanos = System.nanoTime() - began;
                // The files stay until a snapshot no longer links them.
                for (int second = 0; second < SECONDS_MAX && after > before / 10; second++) {
                    TimeUnit.SECONDS.sleep(1);
                    replica.checkpoint().get();
                    after = DiskUse.of(data).stateBytes();
                }
            }
            load.requireSuccess();
            print(
                    "deleting %,d MiB takes %.0f ms; %,d MiB are left after %.0f s, with a snapshot each second;"
                            + " longest of %,d writes meanwhile %.0f ms",
                    before >> 20,
                    deletionNanos / 1e6,
                    after >> 20,
                    (System.nanoTime() - began) / 1e9,
                    load.completed(),
                    load.takeMicros().getMaxValue() / 1e3);
            return after > before / 10 ? 1 : 0;
        }
    }
}

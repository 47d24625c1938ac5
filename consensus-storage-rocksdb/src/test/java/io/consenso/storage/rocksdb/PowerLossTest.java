// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.FaultyDisk.Outcome;
import io.consenso.storage.rocksdb.ScriptedProcess.End;
import io.consenso.tests.fixtures.Seeds;
import java.nio.file.Path;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The power fails at random file calls, several times in the same directory, also while the storage opens. The storage
 * must open each time and have everything that it acknowledged. Before some starts, the directory is copied without a
 * sync. {@code InterruptedStartsTest} combines the remains of many more starts.
 *
 * <p>{@code -Dconsenso.seeds=N} runs more seeds, and {@code -Dconsenso.seed=S} runs one seed. A seed determines the
 * steps and the file call at which the power fails. The progress of RocksDB's background threads may still differ.
 */
@Tag("process")
final class PowerLossTest {
    private static final long FIRST = Long.getLong("consenso.seed", 1);
    private static final int RUNS =
            Integer.getInteger("consenso.seeds", Long.getLong("consenso.seed") == null ? Seeds.share(6) : 1);
    private static final int BOOTS = Seeds.share(8);
    private static final int STEPS = 300;

    @TempDir
    static Path root;

    private static FaultyDisk disk;

    @BeforeAll
    static void compile() throws Exception {
        disk = FaultyDisk.require();
    }

    @TestFactory
    Stream<DynamicTest> keepsWhatWasAcknowledged() {
        Set<String> seen = new TreeSet<>();
        Stream<DynamicTest> runs = LongStream.range(FIRST, FIRST + RUNS)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> run(seed, seen)));
        // Checks that the seeds caused each kind of loss.
        DynamicTest variety = DynamicTest.dynamicTest("every kind of loss occurred", () -> {
            assertThat(seen)
                    .contains(
                            "torn: inside",
                            "torn: between",
                            "torn: zeros",
                            "torn: garbage",
                            "torn: pages",
                            "name lost:",
                            "content: 0");
        });
        return RUNS < 6 ? runs : Stream.concat(runs, Stream.of(variety));
    }

    @Test
    void keepsACopiedDirectoryOnceItHasOpened() throws Exception {
        RestartSequence sequence = new RestartSequence(disk, root, -1, "PowerLossTest#keepsACopied*");
        sequence.boot(DiskFault.none(1), 100, End.CLOSED);
        Outcome outcome = sequence.bootFromCopy(true, DiskFault.none(2), 1, End.POWER);
        assertThat(outcome.lines()).contains("acknowledged 1");
    }

    private static void run(long seed, Set<String> seen) throws Exception {
        Random random = new Random(seed);
        RestartSequence sequence = new RestartSequence(disk, root, seed, "PowerLossTest -Dconsenso.seed=" + seed);
        // In half of the runs, the pages of one write may reach the disk in any order.
        boolean pagesReorder = seed % 2 == 0;
        for (int boot = 1; boot <= BOOTS; boot++) {
            // Opening a storage makes about 60 changes.
            int powerAt = 1 + random.nextInt(random.nextInt(3) == 0 ? 80 : 1200);
            DiskFault fault = DiskFault.none(random.nextLong()).withPowerAt(powerAt);
            fault = pagesReorder ? fault.withPagesReorder() : fault;
            Outcome outcome = random.nextInt(4) == 0
                    ? sequence.bootFromCopy(random.nextBoolean(), fault, STEPS, End.POWER)
                    : sequence.boot(fault, STEPS, End.POWER);
            outcome.report().forEach(line -> seen.add(firstWords(line)));
        }
    }

    private static String firstWords(String line) {
        String[] words = line.split(" ", 3);
        return words.length < 2 ? line : words[0] + " " + words[1];
    }
}

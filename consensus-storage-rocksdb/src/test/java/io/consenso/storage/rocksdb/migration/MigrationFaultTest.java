// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.DiskFault;
import io.consenso.storage.rocksdb.DiskFault.Kind;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.FaultyDisk;
import io.consenso.storage.rocksdb.FaultyDisk.Outcome;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The power or the disk fails during the migration of format 1. Afterwards either all old files are unchanged, or the
 * directory has the new format. In both cases the next opening finds all data.
 */
@Tag("process")
final class MigrationFaultTest {
    /** Each step needs a process, so a tenth of the seeds tries a tenth of the steps. */
    private static final int STRIDE = Math.max(1, 10 / Seeds.share(10));

    private static FaultyDisk disk;

    @TempDir
    Path root;

    /** What a fault has left. */
    private enum State {
        OLD,
        COMMITTED,
        NEW
    }

    @BeforeAll
    static void compile() throws Exception {
        disk = FaultyDisk.require();
    }

    @Test
    @Tag("long")
    void survivesAPowerFailureInEachPhase() throws Exception {
        assertThat(sweep(30, step -> DiskFault.none(step).withPowerAt(step))).containsExactly(State.values());
    }

    @Test
    @Tag("long")
    void survivesAPowerFailureAtEachStep() throws Exception {
        assertThat(sweep(STRIDE, step -> DiskFault.none(-step).withPowerAt(step).withPagesReorder()))
                .containsExactly(State.values());
    }

    @ParameterizedTest
    @Tag("long")
    @EnumSource(names = {"NOSPACE", "FSYNC"})
    void survivesAFailingDiskAtEachStep(Kind kind) throws Exception {
        assertThat(sweep(STRIDE, step -> DiskFault.none(step).withFailing(kind, step, DiskFault.ALL)))
                .contains(State.OLD, State.NEW);
    }

    @Test
    void givesItsSpaceBackIfTheDiskIsFull() throws Exception {
        Path directory = sample();
        Map<String, Integer> before = FormatOneSample.files(directory);
        DiskFault full = DiskFault.none(1).withFailing(Kind.NOSPACE, 1, DiskFault.ALL);
        Outcome outcome = open(directory, full.withFailingOn("fetch.part"));
        assertThat(String.join("\n", outcome.lines())).contains("its data is unchanged", "No space left on device");
        assertThat(FormatOneSample.files(directory)).isEqualTo(before);
    }

    /** Places the fault at later and later steps, until the process ends before it. Goes back if it has skipped a phase. */
    private Set<State> sweep(int strideMax, IntFunction<DiskFault> faultAt) throws Exception {
        Set<State> seen = EnumSet.noneOf(State.class);
        int stride = strideMax;
        for (int step = 1; step < 1000; step += stride) {
            Path directory = sample();
            Map<String, Integer> before = FormatOneSample.files(directory);
            Outcome outcome = open(directory, faultAt.apply(step));
            try {
                State state = stateOf(directory);
                seen.add(state);
                if (state == State.OLD) {
                    assertThat(FormatOneSample.files(directory)).containsAllEntriesOf(before);
                }
                FormatOneSample.assertOpensWhole(directory);
            } catch (AssertionError e) {
                throw new AssertionError(faultAt.apply(step) + ", " + outcome, e);
            }
            if (stride > 1 && seen.contains(State.NEW) && !seen.contains(State.COMMITTED)) {
                seen.remove(State.NEW);
                step -= stride;
                stride /= 2;
            } else if (outcome.exit() == 0 && outcome.report().isEmpty()) {
                return seen;
            } else if (seen.contains(State.COMMITTED)) {
                stride = strideMax;
            }
        }
        throw new AssertionError("the process never ended without a fault");
    }

    private static State stateOf(Path directory) throws IOException {
        if (Identity.read(directory).orElseThrow().format() == 1) {
            return State.OLD;
        }
        Path copy = directory.resolve("migration-" + Long.toHexString(FormatOneSample.STORAGE_ID));
        return Files.exists(copy.resolve("log")) ? State.COMMITTED : State.NEW;
    }

    private Path sample() throws IOException {
        Path directory = root.toRealPath().resolve("storage");
        DurableFiles.deleteTree(directory);
        FormatOneSample.unpack(directory);
        return directory;
    }

    private static Outcome open(Path directory, DiskFault fault) throws Exception {
        return disk.run(directory, fault, FormatOneSample.class, directory.toString());
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import io.consenso.storage.rocksdb.FaultyDisk.Outcome;
import io.consenso.storage.rocksdb.ScriptedProcess.End;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Makes file calls fail. The write throws, and no later write is acknowledged. The next process has a working disk and
 * must find everything that was acknowledged, whether the first process was killed, was closed or lost its power. For
 * the seeds, see {@link PowerLossTest}.
 */
@Tag("process")
final class FailingDiskTest {
    private static final long FIRST = Long.getLong("consenso.seed", 1);
    private static final int RUNS = Integer.getInteger("consenso.seeds", 1);
    private static final List<DiskFault.Kind> KINDS = List.of(DiskFault.Kind.values());
    private static final List<End> ENDS = List.of(End.values());
    private static final int BOOTS = 6;
    private static final int STEPS = 200;

    @TempDir
    Path root;

    private static FaultyDisk disk;

    @BeforeAll
    static void compile() throws Exception {
        disk = FaultyDisk.require();
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(
            names = {"NONE", "DIRECT"},
            mode = EnumSource.Mode.EXCLUDE)
    void failsForGoodAndLosesNothing(DiskFault.Kind kind) throws Exception {
        assertLosesNothing(kind, BOOTS);
    }

    private void assertLosesNothing(DiskFault.Kind kind, int boots) throws Exception {
        List<String> seen = new ArrayList<>();
        for (long seed = FIRST; seed < FIRST + RUNS; seed++) {
            run(kind, seed, boots, seen);
        }
        // Checks that the seeds caused faults.
        assertThat(seen).anyMatch(line -> line.startsWith("fault: "));
        assertThat(seen).anyMatch(line -> line.matches("(failed|snapshot-failed|read-failed|open-failed) .*"));
    }

    /** One kind of the long test, for every build. */
    @Test
    void aFailedSyncLosesNothing() throws Exception {
        assertLosesNothing(DiskFault.Kind.FSYNC, Seeds.share(BOOTS));
    }

    /**
     * The sync of a fetched snapshot fails once, the fetch is continued and committed, and then the power fails. The
     * data of the failed sync counts as synced, so the second sync does not write it.
     */
    @Test
    void doesNotTrustWhatAFailedSyncShouldHaveWritten() throws Exception {
        for (long seed = 1001; seed <= 1002; seed++) {
            runWithOneFailedSync(seed, "fetch.part", StorageScript.Snapshot::isFetched);
        }
    }

    /**
     * The sync after the creation of a group's directory fails once. A snapshot that is committed there later must
     * survive a power failure.
     */
    @Test
    void doesNotTrustADirectoryWhoseSyncFailed() throws Exception {
        for (long seed = 2001; seed <= 2000 + Seeds.share(4); seed++) {
            runWithOneFailedSync(seed, "/snapshots", _ -> true);
        }
    }

    /**
     * While the storage opens, the new identity file gets its name, but the sync of the name fails. The next attempt
     * reads this file, and then the power fails. The identity file may then be the old one.
     */
    @Test
    void doesNotTrustAnIdentityWhoseSyncFailed() throws Exception {
        // With this seed, the power failure takes all unsynced names.
        long seed = 3009;
        RestartSequence sequence = new RestartSequence(disk, root, seed, "FailingDiskTest#does*");
        sequence.boot(DiskFault.none(seed), 20, End.CLOSED);
        for (int first = 1; first <= 2; first++) {
            DiskFault twice = DiskFault.none(seed)
                    .withFailing(DiskFault.Kind.FSYNC, first, 2)
                    .withFailingOn("/storage" + seed + "$");
            Outcome outcome = sequence.boot(twice, 1, End.POWER);
            assertThat(outcome.report())
                    .filteredOn(line -> line.startsWith("fault: "))
                    .hasSize(2);
        }
    }

    /** The second process recovers from the power failure of the first one, also without O_DIRECT. */
    @Test
    void worksAndRecoversIfTheFileSystemRefusesDirectWrites() throws Exception {
        long seed = 4001;
        RestartSequence sequence = new RestartSequence(disk, root, seed, "FailingDiskTest#works*");
        DiskFault refusal = DiskFault.none(seed).withFailing(DiskFault.Kind.DIRECT, 1, DiskFault.ALL);
        for (int boot = 1; boot <= 2; boot++) {
            Outcome outcome = sequence.boot(refusal, 10, End.POWER);
            assertThat(outcome.report()).anyMatch(line -> line.startsWith("fault: direct"));
            assertThat(outcome.lines()).contains("acknowledged 10").noneMatch(line -> line.contains("failed"));
        }
    }

    private void runWithOneFailedSync(long seed, String on, Predicate<StorageScript.Snapshot> last) throws Exception {
        RestartSequence sequence = new RestartSequence(disk, root, seed, "FailingDiskTest#does*");
        DiskFault once =
                DiskFault.none(seed).withFailing(DiskFault.Kind.FSYNC, 1, 1).withFailingOn(on);
        Outcome outcome = sequence.boot(once, firstFinished(seed, last), End.POWER);
        assertThat(outcome.lines()).anyMatch(line -> line.startsWith("snapshot-failed"));
        assertThat(outcome.report()).anyMatch(line -> line.startsWith("fault: fsync"));
    }

    /** Returns the number of the first step that finishes such a snapshot. */
    private static int firstFinished(long seed, Predicate<StorageScript.Snapshot> wanted) {
        StorageScript script = new StorageScript(seed, 1);
        StoredModel model = StoredModel.EMPTY;
        for (int number = 1; ; number++) {
            StorageScript.Step step = script.step(number, model);
            if (step instanceof StorageScript.Write write) {
                model = model.with(write.batches());
            } else if (step instanceof StorageScript.Snapshot snapshot && snapshot.isFinished()) {
                if (wanted.test(snapshot)) {
                    return number;
                }
                model = model.withSnapshot(snapshot.group(), snapshot.stored());
            }
        }
    }

    private void run(DiskFault.Kind kind, long number, int boots, List<String> seen) throws Exception {
        long seed = number * 100 + KINDS.indexOf(kind);
        Random random = new Random(seed);
        RestartSequence sequence =
                new RestartSequence(disk, root, seed, "FailingDiskTest#fails* -Dconsenso.seed=" + number);
        for (int boot = 1; boot <= boots; boot++) {
            int at = 1 + random.nextInt(random.nextInt(3) == 0 ? 25 : latest(kind));
            int count = random.nextInt(3) == 0 ? DiskFault.ALL : 1 + random.nextInt(3) * random.nextInt(20);
            End end = ENDS.get(random.nextInt(ENDS.size()));
            Outcome outcome = sequence.boot(DiskFault.none(random.nextLong()).withFailing(kind, at, count), STEPS, end);
            seen.addAll(outcome.report());
            seen.addAll(outcome.lines());
        }
    }

    /** Returns about how many calls of this kind one process makes. */
    private static int latest(DiskFault.Kind kind) {
        return switch (kind) {
            case NONE, DIRECT -> 1;
            case FSYNC -> 250;
            case WRITE, NOSPACE, SHORT -> 600;
            case READ -> 150;
            case NOFILE -> 250;
            case MEMORY -> 100_000;
        };
    }

    @Test
    void syncsALargeSnapshotWhileItIsWritten() throws Exception {
        Path directory = Files.createDirectories(root.toRealPath().resolve("large"));
        DiskFault first =
                DiskFault.none(1).withFailing(DiskFault.Kind.FSYNC, 1, 1).withFailingOn("fetch.part");

        Outcome outcome = disk.run(directory, first, LargeFetch.class, directory.toString());

        assertThat(outcome.lines()).contains("failed in MiB 32");
    }

    /** Writes a part of a snapshot and reports when that fails. */
    static final class LargeFetch {
        public static void main(String[] args) throws IOException {
            PeerId self = PeerId.of("a");
            SnapshotStore.Stored expected =
                    new SnapshotStore.Stored(new SnapshotMeta(1, 1, Membership.of(List.of(self))), 64 << 20, 0);
            int mebibyte = 1;
            try (RocksStorage storage = RocksStorage.open(Path.of(args[0]), self);
                    SnapshotStore.Writing writing = storage.snapshots("large").fetch(expected)) {
                for (; mebibyte <= 40; mebibyte++) {
                    writing.out().write(new byte[1 << 20]);
                }
            } catch (IOException _) {
                System.out.println("failed in MiB " + mebibyte);
            }
        }
    }
}

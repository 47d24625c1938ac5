// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.storage.rocksdb.DiskImage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.InterruptedWrite;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.StoredModel;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interrupts many starts and writes in one directory, so that their remains combine. A write is torn, arrives after the
 * next start, or is visible at first and lost later. An interrupted write is often tried again, as a leader does. Between
 * the starts, the directory may be copied, with or without holes.
 *
 * <p>Each completed start must find what the one before has found and acknowledged, and may add only the write that was
 * interrupted since. {@code -Dconsenso.seeds=N} runs more seeds, and {@code -Dconsenso.seed=S} runs one seed.
 */
@Tag("slow")
final class InterruptedStartsTest {
    private static final long FIRST = Long.getLong("consenso.seed", 1);
    private static final int RUNS =
            Integer.getInteger("consenso.seeds", Long.getLong("consenso.seed") == null ? Seeds.share(10) : 1);
    private static final int STARTS = 30;

    /** The files have 8 blocks. */
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(512 << 10).build();

    @TempDir
    Path root;

    @TestFactory
    Stream<DynamicTest> keepsWhatWasAcknowledgedAndRevivesNothing() {
        return LongStream.range(FIRST, FIRST + RUNS)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> {
                    Run run = new Run(root.resolve("storage" + seed), new Random(seed * 0x9E3779B97F4A7C15L));
                    try {
                        run.all();
                    } catch (AssertionError | IOException | RuntimeException e) {
                        throw new AssertionError(
                                "-Dconsenso.seed=" + seed + ": " + e + "\n" + String.join("\n", run.events), e);
                    }
                    DurableFiles.deleteTree(run.directory);
                }));
    }

    private static final class Run {
        private final Path directory;
        private final Random random;
        private final List<String> events = new ArrayList<>();
        private final List<InterruptedWrite> late = new ArrayList<>();
        private final List<InterruptedWrite> cached = new ArrayList<>();

        /** In some runs, all interruptions are power failures. */
        private final boolean isOnlyTorn;

        /** In some runs, no log is compacted, so the journal grows and checkpoints move entries. */
        private final boolean isCompacting;

        private StoredModel acknowledged = StoredModel.EMPTY;
        private StoredModel possible = StoredModel.EMPTY;
        private List<Entry> interrupted = List.of();

        Run(Path directory, Random random) {
            this.directory = directory;
            this.random = random;
            isOnlyTorn = random.nextInt(3) == 0;
            isCompacting = random.nextInt(4) != 0;
        }

        void all() throws IOException {
            try (RocksStorage storage = open()) {
                check(storage);
                write(storage, "a", entries("a", 100));
            }
            for (int start = 0; start < STARTS; start++) {
                DiskImage disk = random.nextInt(4) == 0 ? interruptStart() : startAndWrite();
                late.removeIf(write -> random.nextBoolean() && note(write.arrive(disk), "arrives late: " + write));
                cached.removeIf(write -> random.nextInt(3) == 0 && note(write.lose(disk, blocks()), "lost: " + write));
                if (note(random.nextInt(5) == 0, "copied")) {
                    disk.copyTo(directory, random.nextBoolean());
                } else {
                    disk.restore(directory);
                }
            }
            for (int start = 0; start < 2; start++) {
                try (RocksStorage storage = open()) {
                    check(storage);
                    DiskImage.awaitIdle(storage);
                }
            }
        }

        private boolean note(boolean hasHappened, String event) {
            if (hasHappened) {
                events.add(event);
            }
            return hasHappened;
        }

        private RocksStorage open() throws IOException {
            return RocksStorage.open(directory, PeerId.of("a"), OPTIONS);
        }

        private void check(RocksStorage storage) {
            StoredModel found = StoredModel.read(storage);
            events.add("incarnation " + storage.incarnation() + " starts");
            assertThat(found).isIn(acknowledged, possible);
            acknowledged = found;
            possible = found;
        }

        private DiskImage interruptStart() throws IOException {
            DiskImage disk = DiskImage.of(directory);
            open().close();
            return interrupt(disk, "start");
        }

        private DiskImage startAndWrite() throws IOException {
            DiskImage disk;
            try (RocksStorage storage = open()) {
                check(storage);
                for (int writes = random.nextInt(8) == 0 ? 8 : random.nextInt(3); writes > 0; writes--) {
                    String group = random.nextBoolean() ? "a" : "c";
                    write(storage, group, entries(group, random.nextInt(4) == 0 ? 6000 : 100));
                }
                disk = DiskImage.of(directory, storage);
                if (random.nextInt(5) == 0) {
                    return disk;
                }
                if (interrupted.isEmpty()
                        || interrupted.getFirst().index()
                                <= acknowledged.group("b").last()
                        || random.nextInt(8) == 0) {
                    interrupted = entries("b", 5000 + random.nextInt(random.nextInt(8) == 0 ? 40_000 : 25_000));
                }
                List<GroupBatch> batches = List.of(batch("b", interrupted));
                possible = acknowledged.with(batches);
                storage.write(batches);
            }
            return interrupt(disk, "write");
        }

        /** Adds a part of the record that was written since the image was taken. */
        private DiskImage interrupt(DiskImage disk, String what) throws IOException {
            InterruptedWrite write = InterruptedWrite.between(disk, DiskImage.of(directory));
            int how = isOnlyTorn ? 0 : random.nextInt(4);
            boolean isCached = how == 2;
            IntPredicate kept = isCached ? _ -> true : blocks();
            write.keep(disk, kept);
            if (isCached) {
                cached.add(write);
            } else if (how == 3) {
                late.add(write);
            }
            events.add(what + (isCached ? " is only in the cache: " : " is torn: ") + write + ", visible: "
                    + Stream.iterate(0, block -> block < write.blocks(), block -> block + 1)
                            .filter(kept::test)
                            .toList());
            return disk;
        }

        private IntPredicate blocks() {
            long mask = switch (random.nextInt(5)) {
                case 0, 1 -> 1;
                case 2, 3 -> ~1;
                default -> random.nextLong();
            };
            return block -> (mask >> block & 1) != 0;
        }

        private List<Entry> entries(String group, int bytes) {
            byte[] payload = new byte[bytes];
            if (random.nextInt(8) != 0) {
                random.nextBytes(payload);
            }
            return List.of(
                    new Entry(acknowledged.group(group).last() + 1, 1, Entry.Kind.COMMANDS, Bytes.wrap(payload)));
        }

        /** The vote differs each time, so a write that is tried again differs only in its first block. */
        private GroupBatch batch(String group, List<Entry> entries) {
            Bytes vote = Bytes.ofUtf8("vote " + (1000 + random.nextInt(9000)));
            return new GroupBatch(
                    group, new Log.Batch(Optional.of(vote), OptionalLong.empty(), entries, Optional.empty()));
        }

        private void write(RocksStorage storage, String group, List<Entry> entries) throws IOException {
            List<GroupBatch> batches = new ArrayList<>();
            if (isCompacting && random.nextInt(3) == 0) {
                acknowledged.groups().forEach((name, log) -> {
                    if (!log.entries().isEmpty()) {
                        batches.add(new GroupBatch(name, Writes.compact(log.last(), 1)));
                    }
                });
            }
            batches.add(batch(group, entries));
            storage.write(batches);
            acknowledged = acknowledged.with(batches);
            possible = acknowledged;
            events.add("acknowledged a write of " + group);
        }
    }
}

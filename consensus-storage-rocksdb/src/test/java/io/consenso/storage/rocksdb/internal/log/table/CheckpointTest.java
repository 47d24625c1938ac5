// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.StoredModel;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import io.consenso.tests.fixtures.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a journal whose files are used again, so that entries move to RocksDB. */
@Tag("process")
final class CheckpointTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path root;

    /**
     * Writes random changes with gaps, replaced entries, truncations and compactions, and compares the storage with the
     * simplest model of it, also after it was opened again.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void keepsWhatIsNeeded(long seed) throws IOException {
        Random random = new Random(seed);
        StoredModel model = StoredModel.EMPTY;
        for (int boot = 1; boot <= 8; boot++) {
            try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
                assertThat(StoredModel.read(storage)).isEqualTo(model);
                for (int step = 1; step <= 400; step++) {
                    List<GroupBatch> batches = new ArrayList<>();
                    for (String name : StoredModel.GROUPS) {
                        // The last group is quiet.
                        if (random.nextInt(name.equals("c") ? 100 : 2) == 0) {
                            batches.add(new GroupBatch(name, change(random, model.group(name), boot * 1000L + step)));
                        }
                    }
                    storage.write(batches);
                    model = model.with(batches);
                    if (step % 40 == 0) {
                        assertThat(StoredModel.read(storage)).isEqualTo(model);
                    }
                }
            }
        }
        assertThat(new CrashImage(root).records().getFirst().sequence()).isGreaterThan(1000);
    }

    private static Log.Batch change(Random random, StoredModel.Group group, long epoch) {
        long floor = group.floor().index();
        long span = group.last() - floor;
        if (random.nextInt(20) == 0 && span > 0) {
            long index = floor + 1 + random.nextInt((int) span);
            LogPosition to = new LogPosition(index, epoch);
            return new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(to));
        }
        Optional<Bytes> hardState =
                random.nextInt(10) == 0 ? Optional.of(Bytes.ofUtf8("state " + epoch)) : Optional.empty();
        OptionalLong truncateFrom = OptionalLong.empty();
        long from = group.last() + 1 + random.nextInt(3) / 2;
        if (random.nextInt(8) == 0 && span > 0) {
            from = floor + 1 + random.nextInt((int) span);
            truncateFrom = random.nextBoolean() ? OptionalLong.of(from) : truncateFrom;
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = random.nextInt(5); i > 0; i--) {
            entries.add(Writes.entry(from, epoch));
            from += 1 + random.nextInt(4) / 3;
        }
        return new Log.Batch(hardState, truncateFrom, entries, Optional.empty());
    }

    /** The file with the newest records must not count as the oldest one, or it would be used again too early. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aFileThatIsUsedAgainMayContainAnOldCopyOfARepeatedRecord(int votes) throws IOException {
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            for (int vote = 1; vote <= votes; vote++) {
                Writes.write(storage, Writes.vote("vote " + vote));
            }
        }
        long next = 1;
        for (int entries : new int[] {30, 100, 0}) {
            try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
                assertThat(storage.log(Writes.GROUP).entries(1, next, Long.MAX_VALUE))
                        .isEqualTo(Writes.entries(1, next, 1));
                Writes.append(storage, next, next + entries);
                Writes.write(storage, Writes.vote("after " + entries));
                next += entries;
            }
        }
    }

    @Test
    void findsAChangeOfTheMembersThatWasMovedToRocksDb() throws IOException {
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            Writes.append(storage, 1, 11);
            Writes.write(storage, Writes.put(List.of(new Entry(11, 1, Entry.Kind.MEMBERSHIP, Bytes.EMPTY))));
            Writes.append(storage, 12, 3_000);
        }
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            RocksLog log = (RocksLog) storage.log(Writes.GROUP);
            assertThat(log.journal().at(11)).isNull();
            assertThat(log.lastIndexToInspect()).isEqualTo(11);
        }
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Seeds.share(6));
    }

    /** Each start repeats a record. Its copies get to all places of the files. */
    @Tag("long")
    @Test
    void keepsWhatIsNeededOverManyShortRuns() throws IOException {
        Random random = new Random(Long.getLong("consenso.seed", 1));
        StoredModel model = StoredModel.EMPTY;
        for (int boot = 1; boot <= 150; boot++) {
            while (boot > 1 && random.nextInt(3) == 0) {
                interruptAStart();
            }
            try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
                assertThat(StoredModel.read(storage)).isEqualTo(model);
                for (int step = random.nextInt(5); step > 0; step--) {
                    long next = model.group("a").last() + 1;
                    Log.Batch change = switch (random.nextInt(12)) {
                        case 0 -> Writes.compact(model.group("a").floor().index() + 1, 1);
                        case 1 -> Writes.put(Writes.entries(next, next + 1 + random.nextInt(150), 1));
                        case 2, 3, 4, 5, 6, 7, 8 -> Writes.put(Writes.entries(next, next + 1, 1));
                        default -> Writes.vote(boot + "." + step);
                    };
                    List<GroupBatch> batches = List.of(new GroupBatch("a", change));
                    storage.write(batches);
                    model = model.with(batches);
                }
            }
        }
    }

    /** Otherwise the order of the files in the directory would decide which copy of a record counts. */
    @Test
    void interruptedStartsDoNotShareAnIncarnation() throws IOException {
        RocksStorage.open(root, SELF, CrashImage.SMALL).close();
        for (int start = 0; start < 3; start++) {
            interruptAStart();
        }

        assertThat(new CrashImage(root).records())
                .extracting(JournalRecord::incarnation)
                .containsExactly(1L, 2L, 3L, 4L);
    }

    /** Leaves the files of a process that was killed before it wrote its identity. */
    private void interruptAStart() throws IOException {
        byte[] identity = Files.readAllBytes(root.resolve("STORAGE"));
        RocksStorage.open(root, SELF, CrashImage.SMALL).close();
        Files.write(root.resolve("STORAGE"), identity);
    }

    /** A group that takes snapshots needs no more files, however much it writes. */
    @Test
    void usesFilesWithoutNeededEntriesAgain() throws IOException {
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            for (int index = 1; index <= 2000; index++) {
                Writes.write(storage, Writes.put(Writes.entries(index, index + 1, 1)));
                if (index % 5 == 0) {
                    Writes.write(storage, Writes.compact(index - 1, 1));
                }
            }
            assertThat(storage.log(Writes.GROUP).entries(1, 3000, Long.MAX_VALUE))
                    .containsExactly(Writes.entry(2000, 1));
        }
        try (Stream<Path> files = Files.list(root.resolve("log/journal"))) {
            assertThat(files).hasSizeLessThanOrEqualTo(5);
        }
    }

    @Test
    void forgetsARemovedGroup() throws IOException {
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            Writes.append(storage, 1, 2001);
            storage.removeGroup(Writes.GROUP);
            for (int index = 1; index <= 200; index++) {
                storage.write(List.of(new GroupBatch("other", Writes.put(Writes.entries(index, index + 1, 1)))));
            }
        }
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            assertThat(storage.log("other").entries(1, 300, Long.MAX_VALUE)).isEqualTo(Writes.entries(1, 201, 1));
        }
    }

    /** An interrupt closes the file of the journal. The write must still be complete. */
    @Test
    void ignoresInterrupts() throws Exception {
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            Thread writer = Thread.currentThread();
            Thread interrupting = new Thread(() -> {
                // Without pauses, a write would end only when this thread loses its CPU.
                for (int i = 0; i < 1_000; i++) {
                    writer.interrupt();
                    LockSupport.parkNanos(i * 1_000L);
                }
            });
            interrupting.start();
            try {
                Writes.append(storage, 1, 201);
            } finally {
                interrupting.interrupt();
                while (interrupting.isAlive()) {
                    Thread.onSpinWait();
                }
                assertThat(Thread.interrupted()).isTrue();
            }
        }
        try (RocksStorage storage = RocksStorage.open(root, SELF, CrashImage.SMALL)) {
            assertThat(storage.log(Writes.GROUP).entries(1, 2000, Long.MAX_VALUE))
                    .isEqualTo(Writes.entries(1, 201, 1));
        }
    }
}

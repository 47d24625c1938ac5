// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.fail;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests "Detected damage" in docs/internals/durability.md. After any damage of its files, a storage either opens with
 * everything that it acknowledged, or refuses to open.
 */
@Tag("process")
final class DamageTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final int ENTRIES = 1000;

    /** The files of this journal have 64 KiB, and all 1,000 entries fit into it. */
    private static final RocksOptions JOURNAL =
            RocksOptions.builder().journalBytesMax(1 << 20).build();

    @TempDir
    Path root;

    private int images;

    /** Damages a journal that contains 1,000 entries in 100 writes and in several files. */
    enum JournalDamage {
        TORN_TAIL(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                JournalRecord last = image.lastRecord();
                Damage.truncate(image.journal(), last.at() + last.length() / 2);
            }
        },
        GARBAGE_FOLLOWS(false) {
            @Override
            void damage(CrashImage image) throws IOException {
                byte[] garbage = new byte[5000];
                new Random(1).nextBytes(garbage);
                Damage.write(image.journal(), image.lastRecord().end(), garbage);
            }
        },
        STALE_RECORD_FOLLOWS(false) {
            @Override
            void damage(CrashImage image) throws IOException {
                JournalRecord last = image.lastRecord();
                Damage.writeBlock(image.journal(), last.end(), image.records().getFirst());
            }
        },
        GARBAGE_APPENDED(false) {
            @Override
            void damage(CrashImage image) throws IOException {
                byte[] garbage = new byte[5000];
                new Random(1).nextBytes(garbage);
                Damage.append(image.journal(), garbage);
            }
        },
        ZEROS_APPENDED(false) {
            @Override
            void damage(CrashImage image) throws IOException {
                Damage.append(image.journal(), new byte[4096]);
            }
        },
        BIT_FLIP_IN_LAST_RECORD(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                JournalRecord last = image.lastRecord();
                Damage.flipBit(image.journal(), last.at() + JournalRecord.HEADER + last.length() - 1);
            }
        },
        LAST_RECORD_ZEROED(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                Damage.zero(image.journal(), image.lastRecord().at(), 4096);
            }
        },
        BIT_FLIP_IN_THE_MIDDLE(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                JournalRecord middle = middle(image);
                Damage.flipBit(middle.segment().path(), middle.at() + 100);
            }
        },
        BLOCK_IN_THE_MIDDLE_ZEROED(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                JournalRecord middle = middle(image);
                Damage.zero(middle.segment().path(), middle.at(), 4096);
            }
        },
        BLOCK_IN_THE_MIDDLE_STALE(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                JournalRecord middle = middle(image);
                Damage.writeBlock(
                        middle.segment().path(), middle.at(), image.records().getFirst());
            }
        },
        LAST_FILE_DELETED(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                Files.delete(image.journal());
            }
        },
        FILE_IN_THE_MIDDLE_DELETED(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                Files.delete(middle(image).segment().path());
            }
        },
        FILES_SWAPPED(false) {
            @Override
            void damage(CrashImage image) throws IOException {
                Damage.swap(image.journal(), middle(image).segment().path());
            }
        },
        FILE_COPIED_OVER_ANOTHER(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                Files.copy(middle(image).segment().path(), image.journal(), StandardCopyOption.REPLACE_EXISTING);
            }
        },
        ALL_DELETED(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                DurableFiles.deleteTree(image.directory().resolve("log/journal"));
            }
        },
        EMPTIED(true) {
            @Override
            void damage(CrashImage image) throws IOException {
                Damage.truncate(image.journal(), 0);
            }
        };

        private final boolean isRefused;

        JournalDamage(boolean isRefused) {
            this.isRefused = isRefused;
        }

        abstract void damage(CrashImage image) throws IOException;

        private static JournalRecord middle(CrashImage image) throws IOException {
            List<JournalRecord> records = image.records();
            return records.get(records.size() / 2);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("process")
    void noDamageOfTheJournalLosesAnAcknowledgedEntry(JournalDamage damage) throws IOException {
        CrashImage image;
        Path source = root.resolve("source");
        try (RocksStorage storage = RocksStorage.open(source, SELF, JOURNAL)) {
            Writes.append(storage, 1, ENTRIES + 1);
            Writes.write(storage, Writes.vote("vote"));
            image = image(source);
        }
        damage.damage(image);
        if (damage.isRefused) {
            assertThatThrownBy(() -> RocksStorage.open(image.directory(), SELF))
                    .isInstanceOf(UnusableStorageException.class)
                    .hasMessageContaining(image.directory().toString())
                    .hasMessageNotContaining("\n");
        } else {
            assertComplete(image.directory(), ENTRIES);
        }
    }

    /** A write that was in progress when the process ended was not acknowledged. */
    @Test
    void dropsATornTailThatWasNeverAcknowledged() throws IOException {
        Path source = root.resolve("source");
        try (RocksStorage storage = RocksStorage.open(source, SELF, JOURNAL)) {
            Writes.append(storage, 1, 991);
            Writes.write(storage, Writes.vote("vote"));
            CrashImage before = image(source);
            Writes.append(storage, 991, 1001);
            CrashImage image = image(source);
            Damage.truncate(image.journal(), image.lastRecord().at() + 700);
            copyMark(before, image);
            assertComplete(image.directory(), 990);
        }
    }

    /**
     * If the last records are zeroed, only the mark reveals it. There is one loss that a replica cannot recognise: in
     * one power failure, the disk loses the end of the journal that it reported as synced, and the unsynced mark returns
     * to an older state.
     */
    @Test
    void recognisesZeroedLastRecordsByTheMarkAlone() throws IOException {
        Path source = root.resolve("source");
        try (RocksStorage storage = RocksStorage.open(source, SELF, CrashImage.LARGE)) {
            Writes.write(storage, Writes.vote("vote"));
            Writes.append(storage, 1, 501);
            CrashImage half = image(source);
            long boundary = half.lastRecord().end();
            Writes.append(storage, 501, 1001);

            CrashImage cut = image(source);
            int rest = (int) (cut.lastRecord().end() - boundary);
            Damage.zero(cut.journal(), boundary, rest);
            assertThatThrownBy(() -> RocksStorage.open(cut.directory(), SELF))
                    .isInstanceOf(UnusableStorageException.class)
                    .hasMessageContaining("lost acknowledged writes");

            CrashImage cutAndForgotten = image(source);
            Damage.zero(cutAndForgotten.journal(), boundary, rest);
            copyMark(half, cutAndForgotten);
            assertComplete(cutAndForgotten.directory(), 500);
        }
    }

    @Test
    void readingATableThatWasDamagedWhileOpenThrows() throws IOException {
        Path directory = root.resolve("source");
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            Writes.append(storage, 1, 4 * ENTRIES + 1);
        }
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            Path rocks = directory.resolve("log/rocksdb");
            try (DirectoryStream<Path> tables = Files.newDirectoryStream(rocks, "*.sst")) {
                for (Path table : tables) {
                    for (long position = 1000; position < Files.size(table); position += 1000) {
                        Damage.flipBit(table, position);
                    }
                }
            }
            Log log = storage.log(GROUP);
            assertThat(log.lastIndex()).isEqualTo(4 * ENTRIES);
            assertThatThrownBy(() -> log.entries(1, ENTRIES, Long.MAX_VALUE))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("group 'g', entries from 1");
            assertThatThrownBy(() -> log.entries(500, 501, Long.MAX_VALUE)).isInstanceOf(UncheckedIOException.class);
        }
    }

    @Test
    void readingAJournalThatWasDamagedWhileOpenThrows() throws IOException {
        Path directory = root.resolve("source");
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.LARGE)) {
            Writes.append(storage, 1, 101);
            JournalRecord last = new CrashImage(directory).lastRecord();
            Damage.flipBit(last.segment().path(), last.at() + last.length() - 100);
            Log log = storage.log(GROUP);
            assertThat(log.entries(1, 91, Long.MAX_VALUE)).hasSize(90);
            assertThat(log.lastIndexToInspect()).isZero();
            assertThatThrownBy(() -> log.entries(91, 101, Long.MAX_VALUE))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining("is damaged");
            assertThat(log.lastIndexToInspect()).isEqualTo(100);
        }
    }

    /** Applies random damage to a random file. The seed in the name of a failed test reproduces it. */
    @TestFactory
    Stream<DynamicTest> noDamageGoesUnnoticed() throws IOException {
        Path source = root.resolve("source");
        CrashImage image;
        try (RocksStorage storage = RocksStorage.open(source, SELF, CrashImage.SMALL)) {
            for (int index = 1; index <= 500; index += 5) {
                Writes.write(storage, Writes.put(Writes.entries(index, index + 5, 1)));
            }
        }
        try (RocksStorage storage = RocksStorage.open(source, SELF, JOURNAL)) {
            Writes.append(storage, 501, ENTRIES + 1);
            Writes.write(storage, Writes.vote("vote"));
            image = image(source);
        }
        AtomicInteger opened = new AtomicInteger();
        AtomicInteger refused = new AtomicInteger();
        Stream<DynamicTest> seeds = IntStream.rangeClosed(1, 120)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed " + seed, () -> {
                    CrashImage copy = image(image.directory());
                    String what = damageAnything(copy, new Random(seed));
                    try {
                        assertComplete(copy.directory(), ENTRIES);
                        opened.incrementAndGet();
                    } catch (UnusableStorageException e) {
                        refused.incrementAndGet();
                        assertThat(e)
                                .as(what)
                                .hasMessageContaining(copy.directory().toString());
                        assertRefusedOrReported(copy.directory());
                    } catch (AssertionError e) {
                        fail(what, e);
                    }
                }));
        // Checks that the seeds include both kinds of damage.
        DynamicTest both = DynamicTest.dynamicTest("some damage is harmless, some is not", () -> {
            assertThat(opened).hasPositiveValue();
            assertThat(refused).hasPositiveValue();
        });
        return Stream.concat(seeds, Stream.of(both));
    }

    /** The provider accepts damaged entries. Then it must report them, and have everything else. */
    private static void assertRefusedOrReported(Path directory) throws IOException {
        try (Storage storage = RocksStorage.at(directory, CrashImage.LARGE).open(SELF)) {
            long damaged = storage.damage(GROUP).orElseThrow().lastEntry();
            Log log = storage.log(GROUP);
            assertThat(log.lastIndex()).isEqualTo(ENTRIES);
            assertThat(log.hardState()).contains(Bytes.ofUtf8("vote"));
            assertThat(log.entries(damaged + 1, Long.MAX_VALUE, Long.MAX_VALUE))
                    .isEqualTo(Writes.entries(damaged + 1, ENTRIES + 1, 1));
        } catch (UnusableStorageException e) {
            assertThat(e.kind()).isEqualTo(UnusableStorageException.Kind.DAMAGED);
        }
    }

    private static String damageAnything(CrashImage image, Random random) throws IOException {
        List<Path> files = image.files();
        Path file = files.get(random.nextInt(files.size()));
        int size = (int) Files.size(file);
        int at = size == 0 ? 0 : random.nextInt(size);
        switch (random.nextInt(6)) {
            case 0 -> Damage.truncate(file, at);
            case 1 -> Files.delete(file);
            case 2 -> Damage.zero(file, at, Math.min(size - at, 1 + random.nextInt(5000)));
            case 3 -> {
                byte[] garbage = new byte[1 + random.nextInt(1000)];
                random.nextBytes(garbage);
                Damage.append(file, garbage);
            }
            default -> Damage.flipBit(file, at);
        }
        return file + " at " + at + " of " + size;
    }

    private CrashImage image(Path source) throws IOException {
        return CrashImage.take(source, root.resolve("image" + images++));
    }

    private static void copyMark(CrashImage from, CrashImage to) throws IOException {
        byte[] mark = Files.readAllBytes(from.directory().resolve("MARK"));
        try (RandomAccessFile file =
                new RandomAccessFile(to.directory().resolve("MARK").toFile(), "rw")) {
            file.write(mark);
        }
    }

    private static void assertComplete(Path directory, int entries) throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.LARGE)) {
            Log log = storage.log(GROUP);
            assertThat(log.lastIndex()).isEqualTo(entries);
            assertThat(log.hardState()).contains(Bytes.ofUtf8("vote"));
            assertThat(new ArrayList<>(log.entries(1, Long.MAX_VALUE, Long.MAX_VALUE)))
                    .isEqualTo(Writes.entries(1, entries + 1, 1));
        }
    }
}

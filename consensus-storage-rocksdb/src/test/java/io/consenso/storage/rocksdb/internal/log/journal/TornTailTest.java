// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an incomplete last write that a power failure left behind. */
@Tag("process")
final class TornTailTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path root;

    private int images;

    /**
     * Returns the image of a storage after 99 acknowledged writes of ten entries and one more write. The mark includes
     * that last write or not.
     */
    private CrashImage image(boolean isLastAcknowledged) throws IOException {
        Path source = root.resolve("source" + images);
        Path target = root.resolve("image" + images++);
        try (RocksStorage storage = RocksStorage.open(source, SELF, CrashImage.LARGE)) {
            Writes.append(storage, 1, 991);
            Path mark = Files.copy(source.resolve("MARK"), root.resolve("mark" + images));
            Writes.append(storage, 991, 1001);
            CrashImage image = CrashImage.take(source, target);
            if (!isLastAcknowledged) {
                Files.copy(mark, target.resolve("MARK"), StandardCopyOption.REPLACE_EXISTING);
            }
            return image;
        }
    }

    private static void assertHolds(CrashImage image, int entries) throws IOException {
        assertHolds(image, 1, entries + 1);
    }

    private static void assertHolds(CrashImage image, int from, int toExclusive) throws IOException {
        try (RocksStorage storage = RocksStorage.open(image.directory(), SELF)) {
            Log log = storage.log(GROUP);
            assertThat(log.entries(1, Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(Writes.entries(from, toExclusive, 1));
        }
    }

    private static void assertRefused(CrashImage image) {
        assertThatThrownBy(() -> RocksStorage.open(image.directory(), SELF))
                .isInstanceOf(UnusableStorageException.class)
                .hasMessageMatching(".*its (journal has lost the records|log has lost acknowledged writes).*");
    }

    @Test
    void isDropped() throws IOException {
        CrashImage zeros = image(false);
        JournalRecord last = zeros.lastRecord();
        Damage.zero(zeros.journal(), last.at() + last.length() - 100, 100);
        assertHolds(zeros, 990);
        assertHolds(zeros, 990);
        CrashImage flipped = image(false);
        Damage.flipBit(flipped.journal(), flipped.lastRecord().at() + 1000);
        assertHolds(flipped, 990);
        CrashImage cut = image(false);
        Damage.truncate(cut.journal(), cut.lastRecord().at() + 700);
        assertHolds(cut, 990);
    }

    /** A power failure keeps any of the sectors of the last write. The others have their old content. */
    @Test
    void isDroppedWhicheverSectorsWereWritten() throws IOException {
        Path source = root.resolve("source");
        CrashImage before;
        CrashImage after;
        try (RocksStorage storage = RocksStorage.open(source, SELF, CrashImage.SMALL)) {
            // The files were used before, so there are old records below the new one.
            Writes.append(storage, 1, 2);
            for (int index = 2; index <= 200; index++) {
                Writes.write(storage, Writes.compact(index - 1, 1));
                Writes.append(storage, index, index + 1);
            }
            before = CrashImage.take(source, root.resolve("before"));
            Writes.write(storage, Writes.put(Writes.entries(201, 241, 1)));
            after = CrashImage.take(source, root.resolve("after"));
        }
        JournalRecord last = after.lastRecord();
        byte[] written = new byte[(int) (last.end() - last.at())];
        last.segment().read(last.at(), written, written.length);
        int sectors = (JournalRecord.HEADER + last.length() + 511) / 512;
        assertThat(sectors).isGreaterThan(8);
        Random random = new Random(1);
        for (int round = 0; round < sectors + 20; round++) {
            CrashImage torn = CrashImage.take(before.directory(), root.resolve("torn" + round));
            Path file = torn.directory()
                    .resolve("log/journal")
                    .resolve(last.segment().path().getFileName());
            int missing = random.nextInt(sectors);
            for (int sector = 0; sector < sectors; sector++) {
                // At first, the sectors arrive in their order.
                boolean isWritten = round < sectors ? sector < round : sector != missing && random.nextInt(4) != 0;
                if (isWritten) {
                    byte[] content = Arrays.copyOfRange(written, sector * 512, sector * 512 + 512);
                    Damage.write(file, last.at() + sector * 512L, content);
                }
            }
            try (RocksStorage storage = RocksStorage.open(torn.directory(), SELF, CrashImage.SMALL)) {
                Log log = storage.log(GROUP);
                assertThat(log.entries(1, 1000, Long.MAX_VALUE)).containsExactly(Writes.entry(200, 1));
            }
            DurableFiles.deleteTree(torn.directory());
        }
        assertHolds(after, 200, 241);
    }

    /** The next write overwrites only a part of the incomplete one. What is left of it must have no effect. */
    @Test
    void staysDroppedAfterFurtherWrites() throws IOException {
        CrashImage image = image(false);
        Damage.flipBit(image.journal(), image.lastRecord().at() + 5);
        try (RocksStorage storage = RocksStorage.open(image.directory(), SELF)) {
            Writes.write(storage, Writes.put(Writes.entries(991, 992, 2)));
        }
        try (RocksStorage storage = RocksStorage.open(image.directory(), SELF)) {
            Log log = storage.log(GROUP);
            assertThat(log.lastIndex()).isEqualTo(991);
            assertThat(log.entries(990, 1000, Long.MAX_VALUE))
                    .containsExactly(Writes.entry(990, 1), Writes.entry(991, 2));
        }
    }

    @Test
    void isRefusedWhenItWasAcknowledged() throws IOException {
        CrashImage image = image(true);
        JournalRecord last = image.lastRecord();
        Path file = image.journal();
        Damage.zero(file, last.at(), 4096);
        byte[] before = Files.readAllBytes(file);
        assertRefused(image);
        assertThat(Files.readAllBytes(file)).isEqualTo(before);
    }

    /** It is refused even if the mark is older: the next write started only after this one was on disk. */
    @Test
    void isRefusedWhenAnotherWriteFollows() throws IOException {
        for (int back : new int[] {2, 10, 70}) {
            CrashImage image = image(false);
            List<JournalRecord> records = image.records();
            JournalRecord damaged = records.get(records.size() - back);
            Damage.flipBit(damaged.segment().path(), damaged.at() + 1000);
            assertThatThrownBy(() -> RocksStorage.open(image.directory(), SELF))
                    .isInstanceOf(UnusableStorageException.class)
                    .hasMessageMatching(".*entry [0-9]+ is damaged.*");
            Damage.flipBit(damaged.segment().path(), damaged.at() + JournalRecord.HEADER);
            assertRefused(image);
        }
    }

    /**
     * Each opening writes the last record again. If the process is killed meanwhile, the new copy may be only in the
     * page cache. So the next opening must not overwrite the first copy until its own copy is on disk.
     */
    @Test
    void isNotOverwrittenByItsCopy() throws IOException {
        Path directory = root.resolve("copies");
        Entry large = new Entry(1, 1, Entry.Kind.COMMANDS, Bytes.ofUtf8("x".repeat(9000)));
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            Writes.write(storage, Writes.put(List.of(large)));
        }
        CrashImage image = new CrashImage(directory);
        Path first = image.journal();
        byte[] content = Files.readAllBytes(first);
        byte[] identity = Files.readAllBytes(directory.resolve("STORAGE"));
        RocksStorage.open(directory, SELF, CrashImage.SMALL).close();
        // As if the process had been killed before it wrote its identity.
        Files.write(directory.resolve("STORAGE"), identity);
        assertThat(image.journal()).isNotEqualTo(first);
        Set<Path> written =
                image.records().stream().map(record -> record.segment().path()).collect(Collectors.toSet());
        for (Segment segment : SegmentPool.list(directory.resolve("log/journal"))) {
            if (!written.contains(segment.path())) {
                Files.delete(segment.path());
            }
        }
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            assertThat(storage.log(GROUP).entries(1, 2, Long.MAX_VALUE)).containsExactly(large);
        }
        assertThat(Arrays.equals(Files.readAllBytes(first), content)).isTrue();
    }

    /**
     * RocksDB refuses a manifest whose last record is incomplete. So the storage lets it write each change to a new
     * manifest, which is complete before it is used.
     */
    @Test
    @Tag("long")
    void cannotOccurInAManifest() throws IOException {
        Path directory = root.resolve("manifests");
        Map<Path, String> seen = new HashMap<>();
        try (RocksStorage storage = RocksStorage.open(directory, SELF, CrashImage.SMALL)) {
            for (int i = 0; i < 5; i++) {
                Writes.append(storage, 1000 * i + 1, 1000 * i + 1001);
                Path log = CrashImage.take(directory, root.resolve("manifests" + i))
                        .directory()
                        .resolve("log/rocksdb");
                Path current = Path.of(Files.readString(log.resolve("CURRENT")).strip());
                String content =
                        Bytes.wrap(Files.readAllBytes(log.resolve(current))).toString();
                assertThat(seen.putIfAbsent(current, content)).isIn(null, content);
            }
        }
        assertThat(seen).hasSizeGreaterThan(3);
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.internal.file.OtherPlatform;
import io.consenso.storage.rocksdb.internal.file.Platform;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a storage finds damage that a snapshot can replace, reports it, and gets rid of it. */
final class DamageRepairTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final String OTHER = "other";
    private static final int ENTRIES = 600;
    private static final int DAMAGED = 300;
    private static final RocksOptions OPTIONS = RocksOptions.builder()
            .journalBytesMax(4 << 20)
            .fsync(false)
            .damageCheckInterval(Duration.ZERO)
            .build();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartReportsADamagedEntryUntilItIsCompacted(boolean isInTable) throws IOException {
        fill(isInTable).close();
        Damage.flipBitIn(directory, Writes.entry(DAMAGED, 1).payload());

        assertThatThrownBy(() -> RocksStorage.open(directory, SELF, OPTIONS))
                .isInstanceOf(UnusableStorageException.class)
                .hasMessageContaining("group 'g'");
        for (int start = 0; start < 2; start++) {
            try (RocksStorage storage = open()) {
                assertDamagedEntry(storage);
                assertThatThrownBy(() -> storage.log(GROUP).epochAt(DAMAGED)).isInstanceOf(UncheckedIOException.class);
                // The other groups need checkpoints.
                storage.checkpoint();
                assertDamagedEntry(storage);
            }
        }
        try (RocksStorage storage = open()) {
            compactDamage(storage);
        }
        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPassFindsADamagedEntry(boolean isInTable) throws IOException {
        fill(isInTable).close();
        try (RocksStorage storage = open()) {
            BlockingQueue<String> asked = listen(storage);
            storage.checkForDamage();
            assertThat(storage.damage(GROUP)).isEmpty();

            Damage.flipBitIn(directory, Writes.entry(DAMAGED, 1).payload());
            storage.checkForDamage();
            storage.checkForDamage();

            assertThat(asked).containsOnly(GROUP);
            assertDamagedEntry(storage);
            assertThat(storage.log(GROUP).epochAt(DAMAGED)).hasValue(1);
            compactDamage(storage);
        }
        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadFindsADamagedEntry(boolean isInTable) throws IOException {
        fill(isInTable).close();
        try (RocksStorage storage = open()) {
            Damage.flipBitIn(directory, Writes.entry(DAMAGED, 1).payload());

            assertThatThrownBy(() -> storage.log(GROUP).entries(DAMAGED, DAMAGED + 1, 1))
                    .isInstanceOf(UncheckedIOException.class);

            assertThat(storage.damage(GROUP).map(Storage.Damage::lastEntry)).contains((long) DAMAGED);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPassWritesADamagedVoteAgain(boolean isInTable) throws IOException {
        fill(isInTable).close();
        try (RocksStorage storage = open()) {
            Damage.flipBitIn(directory, Bytes.ofUtf8("the vote"));
            storage.checkForDamage();
            if (storage.damage(GROUP).isPresent()) {
                // The first entries were in the same block of the table.
                compactDamage(storage);
            }
        }
        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartRefusesADamagedVote(boolean isInTable) throws IOException {
        fill(isInTable).close();
        Damage.flipBitIn(directory, Bytes.ofUtf8("the vote"));

        assertThatThrownBy(this::open)
                .isInstanceOfSatisfying(
                        UnusableStorageException.class,
                        e -> assertThat(e.kind()).isEqualTo(UnusableStorageException.Kind.DAMAGED));
    }

    @Test
    void aDamagedTableIsAlsoReplacedWithTheCallsForWindows() throws Throwable {
        OtherPlatform.run(Platform.WINDOWS, () -> aPassFindsADamagedEntry(true));
    }

    @Test
    void writesContinueWhenACompactionMeetsADamagedTable() throws IOException {
        fill(true).close();
        try (RocksStorage storage = open()) {
            Damage.flipBitIn(directory, Writes.entry(DAMAGED, 1).payload());
            for (int round = 0; round < 1000 && storage.damage(GROUP).isEmpty(); round++) {
                storage.write(List.of(new Storage.GroupBatch(OTHER, Writes.vote("vote " + round))));
                storage.checkpoint();
            }
            assertDamagedEntry(storage);
            compactDamage(storage);
        }
        assertRepaired();
    }

    @ParameterizedTest
    @ValueSource(strings = {"building", "between the renames", "deleting"})
    void aStartCompletesAnInterruptedRebuild(String step) throws IOException {
        fill(true).close();
        Path rocks = directory.resolve("log/rocksdb");
        Path copy = directory.resolve("log/rocksdb.new");
        Path old = directory.resolve("log/rocksdb.old");
        Files.writeString(
                Files.createDirectory(step.equals("building") ? copy : old).resolve("CURRENT"), "broken");
        if (step.equals("between the renames")) {
            Files.move(rocks, copy);
        }

        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            assertIntactAfter(storage, 0);
        }
        assertRepaired();
        assertThat(copy).doesNotExist();
        assertThat(old).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"header", "content", "footer", "missing"})
    void aPassFindsADamagedSnapshotThatOneOfTheSameIndexReplaces(String part) throws IOException {
        try (RocksStorage storage = fill(false)) {
            Path file = snapshot(storage);
            switch (part) {
                case "header" -> Damage.flipBit(file, 20);
                case "content" -> Damage.flipBit(file, 500);
                case "footer" -> Damage.flipBit(file, Files.size(file) - 1);
                default -> Files.delete(file);
            }
            BlockingQueue<String> asked = listen(storage);

            storage.checkForDamage();

            assertThat(asked).containsOnly(GROUP);
            assertThat(storage.damage(GROUP).orElseThrow().isInSnapshot()).isTrue();
            snapshot(storage);
            storage.checkForDamage();
            assertThat(storage.damage(GROUP)).isEmpty();
        }
    }

    @Test
    @Tag("process")
    void theThreadFindsDamageWithoutAReadOrAWrite() throws Exception {
        RocksOptions often =
                OPTIONS.toBuilder().damageCheckInterval(Duration.ofMillis(10)).build();
        fill(false).close();
        try (RocksStorage storage = RocksStorage.open(directory, SELF, often)) {
            BlockingQueue<String> asked = listen(storage);
            Damage.flipBitIn(directory, Writes.entry(DAMAGED, 1).payload());

            assertThat(asked.poll(2, TimeUnit.MINUTES)).isEqualTo(GROUP);
            assertDamagedEntry(storage);
        }
    }

    private RocksStorage open() throws IOException {
        return (RocksStorage) RocksStorage.at(directory, OPTIONS).open(SELF);
    }

    private RocksStorage fill(boolean isInTable) throws IOException {
        RocksStorage storage = open();
        Writes.write(storage, Writes.vote("the vote"));
        Writes.append(storage, 1, ENTRIES + 1);
        storage.write(List.of(new Storage.GroupBatch(OTHER, Writes.put(Writes.entries(1, 11, 2)))));
        if (isInTable) {
            storage.checkpoint();
        }
        return storage;
    }

    private Path snapshot(Storage storage) throws IOException {
        SnapshotMeta meta = new SnapshotMeta(100, 1, Membership.of(Set.of(SELF)));
        try (SnapshotStore.Writing writing = storage.snapshots(GROUP).create(meta)) {
            writing.out().write(new byte[1000]);
            writing.commit();
        }
        return SnapshotNames.newestFirst(directory.resolve("snapshots/1-g")).getFirst();
    }

    private static BlockingQueue<String> listen(Storage storage) {
        BlockingQueue<String> asked = new LinkedBlockingQueue<>();
        storage.onSnapshotNeeded(asked::add);
        return asked;
    }

    private static void assertDamagedEntry(Storage storage) {
        Storage.Damage damage = storage.damage(GROUP).orElseThrow();
        assertThat(damage.isInSnapshot()).isFalse();
        // A block of a table has about a hundred of these entries.
        assertThat(damage.lastEntry()).isBetween((long) DAMAGED, DAMAGED + 130L);
        assertThatThrownBy(() -> storage.log(GROUP).entries(DAMAGED, DAMAGED + 1, 1))
                .isInstanceOf(UncheckedIOException.class);
        assertIntactAfter(storage, damage.lastEntry());
    }

    private static void compactDamage(Storage storage) throws IOException {
        long last = storage.damage(GROUP).orElseThrow().lastEntry();
        Writes.write(storage, Writes.compact(last - 1, 1));
        assertThat(storage.damage(GROUP)).isPresent();
        Writes.write(storage, Writes.compact(last, 1));
        assertThat(storage.damage(GROUP)).isEmpty();
    }

    private void assertRepaired() throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF, OPTIONS)) {
            storage.checkForDamage();
            assertThat(storage.damage(GROUP)).isEmpty();
            assertIntactAfter(storage, storage.log(GROUP).floor().index());
        }
    }

    private static void assertIntactAfter(Storage storage, long index) {
        Log log = storage.log(GROUP);
        assertThat(log.hardState()).contains(Bytes.ofUtf8("the vote"));
        assertThat(log.lastIndex()).isEqualTo(ENTRIES);
        assertThat(log.entries(index + 1, Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo(Writes.entries(index + 1, ENTRIES + 1, 1));
        assertThat(storage.damage(OTHER)).isEmpty();
        assertThat(storage.log(OTHER).entries(1, Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo(Writes.entries(1, 11, 2));
    }
}

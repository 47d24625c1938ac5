// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static io.consenso.storage.rocksdb.Writes.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that damage and its repair do no harm to intact data. */
final class DamageSpreadTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final String OTHER = "other";
    private static final RocksOptions OPTIONS = RocksOptions.builder()
            .journalBytesMax(4 << 20)
            .fsync(false)
            .damageCheckInterval(Duration.ZERO)
            .build();

    @TempDir
    Path directory;

    /** The first block of the second table spans all keys of the quiet group, and contains none of them. */
    @Test
    void aRebuildKeepsTheEntriesOfAGroupThatIsNotInTheDamagedTable() throws IOException {
        try (RocksStorage storage = open()) {
            Writes.append(storage, 1, 601);
            storage.checkpoint();
            writeOther(storage, Writes.put(Writes.entries(1, 11, 2)));
            storage.checkpoint();
            Damage.flipBitIn(directory, Writes.entry(5, 2).payload());

            storage.checkForDamage();

            assertThat(storage.damage(OTHER)).isPresent();
            assertThat(storage.damage(GROUP)).isEmpty();
            assertThat(all(storage)).isEqualTo(Writes.entries(1, 601, 1));
        }
    }

    /** Each of these entries fills a block, so the damaged block follows the last one of the table. */
    @Test
    void anEntryInTheJournalIsReadAlthoughTheNextGroupHasADamagedBlock() throws IOException {
        List<Entry> entries = large(3);
        try (RocksStorage storage = open()) {
            Writes.write(storage, Writes.put(entries.subList(0, 2)));
            writeOther(storage, Writes.put(Writes.entries(1, 11, 2)));
            storage.checkpoint();
            Writes.write(storage, Writes.put(entries.subList(2, 3)));
            Damage.flipBitIn(directory, Writes.entry(5, 2).payload());

            assertThat(all(storage)).isEqualTo(entries);
            assertThat(storage.damage(GROUP)).isEmpty();
        }
    }

    /** No replica of the other group runs, or it waits for its peers. */
    @Test
    void aDamagedVoteIsWrittenAgainWhileAnotherGroupKeepsADamagedEntry() throws IOException {
        try (RocksStorage storage = open()) {
            writeOther(storage, Writes.put(Writes.entries(1, 11, 2)));
            storage.checkpoint();
            Damage.flipBitIn(directory, Writes.entry(5, 2).payload());
            storage.checkForDamage();
            assertThat(storage.damage(OTHER)).isPresent();
            Writes.write(storage, Writes.vote("the vote"));
            Writes.append(storage, 1, 11);
            Damage.flipBitIn(directory, Bytes.ofUtf8("the vote"));

            storage.checkForDamage();
        }
        try (RocksStorage storage = open()) {
            assertThat(storage.log(GROUP).hardState()).contains(Bytes.ofUtf8("the vote"));
        }
    }

    @Test
    void aRebuildBeginsOnlyIfItsCopyFits() throws IOException {
        AtomicLong free = new AtomicLong(1L << 30);
        List<Entry> entries = large(200);
        try (RocksStorage storage =
                RocksStorage.open(directory, SELF, OPTIONS, new Volume(() -> 1L << 30, free::get))) {
            Writes.write(storage, Writes.put(entries));
            storage.checkpoint();
            Damage.flipBitIn(directory, entries.get(100).payload());
            free.set(1 << 20);

            assertThatThrownBy(storage::checkForDamage).isInstanceOf(StorageFullException.class);
        }
    }

    @Test
    void aDamagedIndexInTheJournalSparesTheEarlierEntriesOfItsWrite() throws IOException {
        try (RocksStorage storage = open()) {
            Writes.write(storage, Writes.put(Writes.entries(1, 101, 1)));
            int length = EntryRecord.HEADER + Writes.entry(90, 1).payload().length();
            byte[] prefix = ByteBuffer.allocate(JournalRun.PREFIX)
                    .putLong(90)
                    .putInt(length)
                    .array();
            Damage.flipBitIn(directory, Bytes.wrap(prefix));

            storage.checkForDamage();

            assertThat(storage.damage(GROUP)).isPresent();
            assertThat(storage.log(GROUP).entries(1, 90, Long.MAX_VALUE)).isEqualTo(Writes.entries(1, 90, 1));
        }
    }

    /** A peer that has received a wrong checksum fetches the snapshot again. */
    @Test
    void aSnapshotThatIsFetchedAgainIsCheckedAgain() throws IOException {
        try (RocksStorage storage = open()) {
            SnapshotStore store = storage.snapshots(GROUP);
            SnapshotStore.Stored stored;
            try (SnapshotStore.Writing writing = store.create(new SnapshotMeta(100, 1, Membership.of(Set.of(SELF))))) {
                writing.out().write(new byte[1000]);
                stored = writing.commit();
            }
            store.open(stored).close();
            Damage.flipBit(
                    SnapshotNames.newestFirst(directory.resolve("snapshots/1-g"))
                            .getFirst(),
                    500);

            var _ = catchThrowable(() -> store.read(stored, 0, 1000));

            assertThatThrownBy(() -> store.read(stored, 0, 1000)).isInstanceOf(IOException.class);
            assertThat(storage.damage(GROUP)).isPresent();
        }
    }

    private RocksStorage open() throws IOException {
        return (RocksStorage) RocksStorage.at(directory, OPTIONS).open(SELF);
    }

    private static List<Entry> all(Storage storage) {
        return storage.log(GROUP).entries(1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private static void writeOther(Storage storage, Log.Batch batch) throws IOException {
        storage.write(List.of(new Storage.GroupBatch(OTHER, batch)));
    }

    private static List<Entry> large(int count) {
        return LongStream.rangeClosed(1, count)
                .mapToObj(index -> {
                    byte[] payload = new byte[20_000];
                    new Random(index).nextBytes(payload);
                    return new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(payload));
                })
                .toList();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.DiskImage;
import io.consenso.storage.rocksdb.InterruptedWrite;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests records that become valid after a start has passed over them. {@code InterruptedStartsTest} draws more cases. */
final class TornWritesTest {
    /** The files have 16 blocks. */
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(1 << 20).build();

    /** Does not fit into the rest of the first file. */
    private static final Entry LARGE = new Entry(1, 1, Entry.Kind.COMMANDS, Bytes.ofUtf8("x".repeat(30_000)));

    @TempDir
    Path directory;

    @BeforeEach
    void acknowledgeEightEntries() throws IOException {
        try (RocksStorage storage = open()) {
            storage.log("busy");
            for (int index = 1; index <= 8; index++) {
                Writes.append(storage, index, index + 1);
            }
        }
    }

    private RocksStorage open() throws IOException {
        return RocksStorage.open(directory, PeerId.of("a"), OPTIONS);
    }

    /** Tears a write of the large entry, and closes the storage. */
    private InterruptedWrite tear(RocksStorage storage, String vote, IntPredicate keptBlocks) throws IOException {
        DiskImage disk;
        try (storage) {
            disk = DiskImage.of(directory, storage);
            storage.write(List.of(new GroupBatch(
                    "busy",
                    new Log.Batch(
                            Optional.of(Bytes.ofUtf8(vote)), OptionalLong.empty(), List.of(LARGE), Optional.empty()))));
        }
        return keep(disk, keptBlocks);
    }

    private InterruptedWrite keep(DiskImage disk, IntPredicate blocks) throws IOException {
        InterruptedWrite write = InterruptedWrite.between(disk, DiskImage.of(directory));
        write.keep(disk, blocks);
        disk.restore(directory);
        return write;
    }

    /** The first start may run a checkpoint, whose result only the next one reads. */
    private void assertHasOnlyTheAcknowledgedEntries() throws IOException {
        for (int start = 1; start <= 2; start++) {
            try (RocksStorage storage = open()) {
                assertThat(storage.log(Writes.GROUP).entries(1, 100, Long.MAX_VALUE))
                        .isEqualTo(Writes.entries(1, 9, 1));
                assertThat(storage.log("busy").lastIndex()).isZero();
                DiskImage.awaitIdle(storage);
            }
        }
    }

    @Test
    void twoTornWritesDoNotChangeTheOrderOfTheFiles() throws IOException {
        InterruptedWrite first = tear(open(), "one", block -> block == 0);
        RocksStorage storage = open();
        Writes.write(storage, Writes.vote("takes the number of the torn write"));
        InterruptedWrite second = tear(storage, "two", block -> block > 0);
        assertThat(second.file()).isEqualTo(first.file());
        assertHasOnlyTheAcknowledgedEntries();
    }

    @Test
    void aWriteThatAStartHasDroppedIsNotCompletedByTheNextOne() throws IOException {
        InterruptedWrite first = tear(open(), "one", block -> block == 0);
        InterruptedWrite second = tear(open(), "two", block -> block > 0);
        assertThat(second.file()).isEqualTo(first.file());
        assertHasOnlyTheAcknowledgedEntries();
    }

    @Test
    void aWriteThatArrivesAfterTheNextStartStaysDropped() throws IOException {
        InterruptedWrite write = tear(open(), "one", _ -> false);
        open().close();
        DiskImage disk = DiskImage.of(directory);
        assertThat(write.arrive(disk)).isTrue();
        disk.restore(directory);
        assertHasOnlyTheAcknowledgedEntries();
    }

    @Test
    void aDroppedWriteDoesNotStandInForADamagedOne() throws IOException {
        InterruptedWrite dropped = tear(open(), "one", _ -> false);
        try (RocksStorage storage = open()) {
            Writes.write(storage, Writes.vote("acknowledged"));
        }
        JournalRecord acknowledged = new CrashImage(directory).lastRecord();
        Damage.zero(acknowledged.segment().path(), acknowledged.at(), Blocks.BYTES);
        DiskImage disk = DiskImage.of(directory);
        assertThat(dropped.arrive(disk)).isTrue();
        disk.restore(directory);
        assertThatThrownBy(this::open).hasMessageContaining("has lost acknowledged writes");
    }

    @Test
    void theIncarnationOfATornStartIsNotUsedAgain() throws IOException {
        tear(open(), "one", _ -> true);
        DiskImage disk = DiskImage.of(directory);
        long torn;
        try (RocksStorage storage = open()) {
            torn = storage.incarnation();
        }
        keep(disk, block -> block == 0);
        try (RocksStorage storage = open()) {
            assertThat(storage.incarnation()).isEqualTo(torn + 1);
        }
    }

    /** The start would write the changed content again, with a correct checksum. */
    @Test
    void aRecordIsCheckedWheneverItIsRead() throws IOException {
        JournalRecord last = new CrashImage(directory).lastRecord();
        Damage.flipBit(last.segment().path(), last.at() + JournalRecord.HEADER);
        assertThatThrownBy(() -> last.content(new SegmentReader(0))).hasMessageContaining("has changed");
    }
}

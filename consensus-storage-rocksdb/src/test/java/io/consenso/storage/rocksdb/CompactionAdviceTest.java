// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.Storage.CompactionAdvice;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which groups a journal of 4 MiB, in files of 256 KiB, advises to compact their logs. */
@Tag("process")
final class CompactionAdviceTest {
    private static final int JOURNAL_BYTES = 4 << 20;

    /** An entry of this length fills two blocks of the journal. */
    private static final int LENGTH = 8_000;

    private static final int WRITES_PER_JOURNAL = JOURNAL_BYTES / 8_192;

    @TempDir
    Path root;

    private final List<CompactionAdvice> advised = new ArrayList<>();
    private RocksStorage storage;

    @BeforeEach
    void open() throws IOException {
        RocksOptions options = RocksOptions.builder()
                .journalBytesMax(JOURNAL_BYTES)
                .fsync(false)
                .build();
        storage = RocksStorage.open(root, PeerId.of("a"), options, new Volume(() -> 1L << 40, () -> 1L << 40));
        storage.onCompactionAdvised(advised::add);
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    private void append(String group, int count, int length) throws IOException {
        long first = storage.log(group).lastIndex() + 1;
        List<Entry> entries = LongStream.range(first, first + count)
                .mapToObj(index -> new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[length])))
                .toList();
        storage.write(List.of(new GroupBatch(group, Writes.put(entries))));
    }

    private void writeInTurn(int groups, int writes) throws IOException {
        for (int i = 0; i < writes; i++) {
            append("g" + i % groups, 1, LENGTH);
        }
    }

    private long tableBytes() throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(root.resolve("log/rocksdb"), "*.sst")) {
            for (Path table : tables) {
                bytes += Files.size(table);
            }
        }
        return bytes;
    }

    @Test
    void noEntryMovesIfTheGroupsFollowTheAdviceWithinAFile() throws IOException {
        for (int file = 0; file < 24; file++) {
            List<CompactionAdvice> earlier = List.copyOf(advised);
            advised.clear();
            writeInTurn(4, WRITES_PER_JOURNAL / 16);
            for (CompactionAdvice advice : earlier) {
                storage.write(List.of(new GroupBatch(advice.group(), Writes.compact(advice.index(), 1))));
            }
        }
        storage.close();

        assertThat(tableBytes()).isLessThan(4 * LENGTH);
    }

    @Test
    void entriesMoveIfNoSnapshotComesAndTheAdviceGoesOn() throws IOException {
        storage.onCompactionAdvised(advice -> {
            advised.add(advice);
            throw new IllegalStateException("the listener fails");
        });
        writeInTurn(1, WRITES_PER_JOURNAL * 5 / 4);

        assertThat(advised).extracting(CompactionAdvice::index).isSorted().hasSizeGreaterThan(5);
        assertThat(storage.log("g0").entries(1, Long.MAX_VALUE, Long.MAX_VALUE)).hasSize(WRITES_PER_JOURNAL * 5 / 4);
        storage.close();
        assertThat(tableBytes()).isGreaterThan(JOURNAL_BYTES / 8);
    }

    @Test
    void adviceBeginsAtThreeQuartersAndLeavesALogThatIsLongerThanTheSnapshot() throws IOException {
        writeInTurn(4, WRITES_PER_JOURNAL * 3 / 4 - 4);
        assertThat(advised).isEmpty();
        writeInTurn(4, WRITES_PER_JOURNAL * 3 / 16);

        assertThat(advised).extracting(CompactionAdvice::group).contains("g0", "g1", "g2", "g3");
        for (CompactionAdvice advice : advised) {
            long staying = (storage.log(advice.group()).lastIndex() - advice.index()) * LENGTH;
            assertThat(staying).isGreaterThan(JOURNAL_BYTES / 4 * 2 / 3);
            assertThat(advice.snapshotBytesMax()).isBetween(staying / 4, staying / 2);
        }
    }

    @Test
    void theGroupsAreAdvisedOneAfterTheOther() throws IOException {
        writeInTurn(4, WRITES_PER_JOURNAL * 3 / 4 - 4);
        for (int i = 0; i < WRITES_PER_JOURNAL * 3 / 16; i++) {
            int before = advised.size();
            append("g" + i % 4, 1, LENGTH);
            assertThat(advised.size() - before).isLessThan(2);
        }
        assertThat(advised).isNotEmpty();
    }

    @Test
    void aGroupThatHasFallenIdleIsLeftAlone() throws IOException {
        append("idle", 2_000, 10);
        writeInTurn(1, WRITES_PER_JOURNAL * 15 / 16);

        assertThat(advised).extracting(CompactionAdvice::group).containsOnly("g0");
    }

    @Test
    void shortLogsAreCheaperToMove() throws IOException {
        writeInTurn(16, WRITES_PER_JOURNAL * 15 / 16);

        assertThat(advised).isEmpty();
    }

    @Test
    void manySmallEntriesAreWorthASmallSnapshot() throws IOException {
        for (int i = 0; i < 15; i++) {
            append("small", 100, 10);
            writeInTurn(1, WRITES_PER_JOURNAL / 16);
        }

        assertThat(advised)
                .filteredOn(advice -> advice.group().equals("small"))
                .isNotEmpty()
                .allSatisfy(advice -> assertThat(advice.snapshotBytesMax()).isBetween(15_000L, 25_000L));
    }
}

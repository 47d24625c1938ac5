// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.DiskImage;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.directory.HighWaterMark;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Starts from files that the storage has not written itself. {@code PowerLossTest} shows that they are synced. */
final class CopiedDirectoryTest {
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(4 << 20).build();

    @TempDir
    Path directory;

    private long storageId;

    @BeforeEach
    void write() throws IOException {
        try (RocksStorage storage = open()) {
            storageId = storage.storageId();
            Writes.append(storage, 1, 21);
            DiskImage.awaitIdle(storage);
        }
    }

    private RocksStorage open() throws IOException {
        return RocksStorage.open(directory, PeerId.of("a"), OPTIONS);
    }

    private void copySparsely() throws IOException {
        DiskImage.of(directory).copyTo(directory, true);
    }

    private List<Segment> segments() throws IOException {
        return SegmentPool.list(directory.resolve("log/journal"));
    }

    private boolean isStamped() throws IOException {
        try (HighWaterMark mark = HighWaterMark.open(directory, storageId)) {
            return mark.isStamped();
        }
    }

    private static boolean hasHoles(Segment segment) throws IOException {
        Process stat = new ProcessBuilder("stat", "-c", "%b", segment.path().toString()).start();
        String sectors = new String(stat.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        return Long.parseLong(sectors.strip()) * 512 < segment.size();
    }

    private boolean fill(Segment segment, long freeBytes) throws IOException {
        JournalScan scan = JournalScan.of(new SegmentReader(0), List.of(segment), storageId, 1);
        return new SegmentPreallocator(segment, scan.extents(), () -> freeBytes).run();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aStartFillsTheHolesOfTheJournal() throws IOException {
        copySparsely();
        for (Segment segment : segments()) {
            assertThat(hasHoles(segment)).isTrue();
        }
        try (RocksStorage storage = open()) {
            DiskImage.awaitIdle(storage);
            assertThat(storage.log(Writes.GROUP).entries(1, 100, Long.MAX_VALUE))
                    .isEqualTo(Writes.entries(1, 21, 1));
        }
        for (Segment segment : segments()) {
            assertThat(hasHoles(segment)).isFalse();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fillingLeavesTheLastFreeBytes() throws IOException {
        copySparsely();
        Segment segment = new CrashImage(directory).lastRecord().segment();
        assertThat(fill(segment, SegmentPreallocator.FREE_BYTES_MIN - 1)).isFalse();
        assertThat(hasHoles(segment)).isTrue();
        assertThat(fill(segment, SegmentPreallocator.FREE_BYTES_MIN)).isTrue();
        assertThat(hasHoles(segment)).isFalse();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fillingDoesNotWriteIntoANeededRecord() throws IOException {
        try (RocksStorage storage = open()) {
            Entry zeros = new Entry(21, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[60_000]));
            Writes.write(storage, Writes.put(List.of(zeros)));
        }
        copySparsely();
        // After the start has repeated the record, the storage may delete the file.
        Path link = Files.createLink(directory.resolve("link"), new CrashImage(directory).journal());
        Segment segment = new Segment(link, Files.size(link));
        open().close();
        assertThat(hasHoles(segment)).isTrue();
        assertThat(isStamped()).isFalse();
    }

    @Test
    void onlyTheFirstStartOfACopySyncsEverything() throws IOException {
        assertThat(isStamped()).isTrue();
        copySparsely();
        assertThat(isStamped()).isFalse();
        open().close();
        assertThat(isStamped()).isTrue();
        RocksStorage.open(
                        directory,
                        PeerId.of("a"),
                        OPTIONS.toBuilder().fsync(false).build())
                .close();
        assertThat(isStamped()).isFalse();
    }

    @Test
    void theFirstIdentityDoesNotDeleteTheLog() throws IOException {
        Identity identity = Identity.read(directory).orElseThrow();
        identity.withIncarnation(0).write(directory);
        assertThatThrownBy(this::open).hasMessageContaining("STORAGE is an older copy");
        // After a power failure, the mark may be that of the first start.
        HighWaterMark.create(directory, storageId);
        assertThatThrownBy(this::open).hasMessageContaining("STORAGE is an older copy");
        identity.write(directory);
        try (RocksStorage storage = open()) {
            assertThat(storage.log(Writes.GROUP).lastIndex()).isEqualTo(20);
        }
    }

    @Test
    void theFirstIdentityOfAnotherStorageDoesNotDeleteTheLog() throws IOException {
        new Identity("default", PeerId.of("a"), storageId + 1, 0).write(directory);
        assertThatThrownBy(this::open).hasMessageContaining("STORAGE is an older copy");
    }
}

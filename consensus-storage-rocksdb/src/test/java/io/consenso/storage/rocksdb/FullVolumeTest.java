// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a storage on a real file system without a free block. */
final class FullVolumeTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final long VOLUME = 16 << 20;
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(VOLUME).build();

    @TempDir
    Path root;

    private boolean isMounted;

    @BeforeEach
    void mount() throws InterruptedException {
        isMounted = run("mount", "-t", "tmpfs", "-o", "size=" + VOLUME, "tmpfs", root.toString());
        assumeTrue(isMounted, "needs the right to mount a small file system");
    }

    @AfterEach
    void unmount() throws InterruptedException {
        if (isMounted) {
            run("umount", "-l", root.toString());
        }
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).start().waitFor() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    private Path data() {
        return root.resolve("data");
    }

    private RocksStorage open() throws IOException {
        return RocksStorage.open(data(), SELF, OPTIONS);
    }

    private void fill() {
        assertThatThrownBy(() -> {
                    try (OutputStream out =
                            new FileOutputStream(root.resolve("ballast").toFile(), true)) {
                        for (int i = 0; i <= VOLUME >> 16; i++) {
                            out.write(new byte[1 << 16]);
                        }
                    }
                })
                .isInstanceOf(IOException.class);
    }

    private void free() throws IOException {
        Files.delete(root.resolve("ballast"));
    }

    private static void append(RocksStorage storage, int count, int bytes) throws IOException {
        for (int i = 0; i < count; i++) {
            long index = storage.log(Writes.GROUP).lastIndex() + 1;
            Writes.write(
                    storage,
                    Writes.put(List.of(new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[bytes])))));
        }
    }

    private static List<Entry> entries(RocksStorage storage) {
        return storage.log(Writes.GROUP).entries(1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    /** The last record may be too large to be written again. */
    @ParameterizedTest
    @ValueSource(ints = {100, 2 << 20})
    @Tag("slow")
    void startsAgainAndAgainAndContinuesWhenSpaceReturns(int lastBytes) throws IOException {
        try (RocksStorage storage = open()) {
            append(storage, 10, 100);
            storage.checkpoint();
            append(storage, 1, lastBytes);
        }
        for (int start = 1; start <= 3; start++) {
            fill();
            try (RocksStorage storage = open()) {
                assertThat(entries(storage)).hasSize(11);
                Writes.write(storage, Writes.vote("vote " + start));
                assertThat(storage.hasSpace()).isFalse();
            }
        }
        fill();
        try (RocksStorage storage = open()) {
            free();
            append(storage, 30, 200 << 10);
        }
        try (RocksStorage storage = open()) {
            assertThat(entries(storage)).hasSize(41);
        }
    }

    /** A released build prepares no file while space is low. */
    @Test
    void startsWithoutASpareFile() throws IOException {
        try (RocksStorage storage = open()) {
            append(storage, 10, 100);
        }
        Set<Path> needed = new CrashImage(data())
                .records().stream().map(record -> record.segment().path()).collect(Collectors.toSet());
        for (Segment segment : SegmentPool.list(data().resolve("log/journal"))) {
            if (!needed.contains(segment.path())) {
                Files.delete(segment.path());
            }
        }
        fill();

        try (RocksStorage storage = open()) {
            assertThat(entries(storage)).hasSize(10);
        }
    }

    /** The disk becomes full after the storage has seen free space. */
    @Test
    void repeatsACheckpointAndALargeWriteThatFoundNoSpace() throws IOException {
        Volume late = new Volume(() -> VOLUME, () -> VOLUME);
        try (RocksStorage storage = RocksStorage.open(data(), SELF, OPTIONS, late)) {
            append(storage, 3, 200 << 10);
            storage.reclaim();
            fill();
            assertThatThrownBy(storage::checkpoint).hasMessageContaining("RocksDB");
            assertThatThrownBy(() -> append(storage, 1, 2 << 20)).isInstanceOf(StorageFullException.class);
            assertThat(entries(storage)).hasSize(3);

            free();
            append(storage, 1, 2 << 20);
            storage.checkpoint();
        }
        try (RocksStorage storage = open()) {
            assertThat(entries(storage)).hasSize(4);
        }
    }

    /** Without fsync, the files of the journal get their blocks only when they are written. */
    @Test
    void refusesAllWritesAfterOneHasFailedHalfway() throws IOException {
        try (RocksStorage storage =
                RocksStorage.open(data(), SELF, OPTIONS.toBuilder().fsync(false).build())) {
            append(storage, 1, 100);
            fill();
            assertThatThrownBy(() -> append(storage, 1, 200 << 10))
                    .isNotInstanceOf(StorageFullException.class)
                    .hasMessageContaining("a write to the log failed");
            assertThat(entries(storage)).hasSize(1);

            free();
            assertThatThrownBy(() -> append(storage, 1, 100))
                    .hasMessageContaining("an earlier write to the log failed");
            assertThatThrownBy(() -> storage.log("new group")).isInstanceOf(UncheckedIOException.class);
        }
        try (RocksStorage storage = open()) {
            assertThat(entries(storage)).hasSize(1);
            append(storage, 1, 100);
        }
    }
}

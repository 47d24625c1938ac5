// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots on a disk of 100 MiB, of which 20 MiB are reserved for the log. */
final class SnapshotSpaceTest {
    private static final long MIB = 1 << 20;
    private static final PeerId SELF = PeerId.of("a");
    private static final SnapshotMeta META = new SnapshotMeta(5, 1, Membership.of(Set.of(SELF)));

    @TempDir
    Path root;

    private RocksStorage storage;
    private SnapshotDirectory snapshots;
    private long usedByOthers;

    @BeforeEach
    void open() throws IOException {
        storage = RocksStorage.open(root.resolve("data"), SELF);
        var volume = new Volume(() -> 100 * MIB, () -> 100 * MIB - usedByOthers - used());
        var budget = new SpaceBudget("a", volume, new SpaceBudget.Limits(16 * MIB, 20 * MIB, true));
        snapshots = new SnapshotDirectory(directory(), new SnapshotOwner(1, 1), storage.log("g"), budget);
    }

    @AfterEach
    void close() throws IOException {
        snapshots.close();
        storage.close();
    }

    private Path directory() {
        return root.resolve("snapshots");
    }

    private long used() {
        try (Stream<Path> files = Files.list(directory())) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        } catch (IOException _) {
            return 0;
        }
    }

    private static void write(Writing writing, int mebibytes) throws IOException {
        for (int i = 0; i < mebibytes; i++) {
            writing.out().write(new byte[1 << 20]);
        }
    }

    @Test
    void aFetchThatDoesNotFitIsRefusedBeforeItsFirstByte() {
        assertThatThrownBy(() -> snapshots.fetch(new Stored(META, 81 * MIB, 0)))
                .hasMessageContaining("not enough disk space");
        assertThat(directory()).isEmptyDirectory();
    }

    @Test
    void aFetchThatNoLongerFitsIsDeleted() throws IOException {
        try (Writing fetch = snapshots.fetch(new Stored(META, 70 * MIB, 0))) {
            write(fetch, 10);
            usedByOthers = 15 * MIB;
            assertThatThrownBy(() -> write(fetch, 10)).hasMessageContaining("not enough disk space");
            assertThat(directory()).isEmptyDirectory();
        }
        assertThat(directory()).isEmptyDirectory();
    }

    @Test
    void aSnapshotThatDoesNotFitLeavesTheReserve() throws IOException {
        try (Writing writing = snapshots.create(META)) {
            write(writing, 79);
            assertThatThrownBy(() -> write(writing, 5)).hasMessageContaining("not enough disk space");
            assertThat(directory()).isEmptyDirectory();
        }
    }

    /** The log can only shrink after a snapshot. */
    @Test
    void aSmallSnapshotIsWrittenToADiskThatIsNearlyFull() throws IOException {
        usedByOthers = 90 * MIB;
        Bytes content = Bytes.wrap(new byte[4 << 20]);
        Stored stored = new Stored(META, content.length(), content.crc32c());
        try (Writing writing = snapshots.create(META)) {
            write(writing, 4);
            assertThat(writing.commit()).isEqualTo(stored);
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.SnapshotStore.Writing;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.Writes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the files of snapshots. {@link io.consenso.testkit.SnapshotStoreContract} tests everything else. */
final class SnapshotDirectoryTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path root;

    private RocksStorage open() throws IOException {
        return RocksStorage.open(root.resolve("data"), SELF);
    }

    private static Stored create(RocksStorage storage, long index) throws IOException {
        try (Writing writing = storage.snapshots("g/1").create(meta(index))) {
            writing.out().write(new byte[1000]);
            return writing.commit();
        }
    }

    private static SnapshotMeta meta(long index) {
        return new SnapshotMeta(index, 1, Membership.of(Set.of(SELF)));
    }

    private Path directory() {
        return root.resolve("data/snapshots/1-g_1");
    }

    private List<String> files() throws IOException {
        try (Stream<Path> files = Files.list(directory())) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    private static String name(long index) {
        return String.format(Locale.ROOT, "%020d-%020d.snapshot", index, 1);
    }

    @Test
    void keepsOneFile() throws IOException {
        try (RocksStorage storage = open()) {
            create(storage, 5);
            create(storage, 6);
            assertThat(files()).containsExactly(name(6));
        }
    }

    /** The store holds its lock while it syncs. The status of a replica must not wait for a disk that hangs. */
    @Test
    void tellsTheLatestSnapshotWithoutItsLock() throws Exception {
        try (RocksStorage storage = open()) {
            Stored stored = create(storage, 5);
            SnapshotStore snapshots = storage.snapshots("g/1");
            synchronized (snapshots) {
                assertThat(CompletableFuture.supplyAsync(snapshots::latest).get(60, TimeUnit.SECONDS))
                        .contains(stored);
            }
        }
    }

    @Test
    void readsADamagedFileOnce() throws IOException {
        try (RocksStorage storage = open()) {
            Stored stored = create(storage, 5);
            SnapshotStore snapshots = storage.snapshots("g/1");
            Damage.flipBit(directory().resolve(name(5)), 500);
            assertThatThrownBy(() -> snapshots.read(stored, 0, 10)).hasMessageContaining("damaged");
            Damage.flipBit(directory().resolve(name(5)), 500);
            assertThatThrownBy(() -> snapshots.read(stored, 0, 10)).hasMessageContaining("damaged");
            Stored next = create(storage, 6);
            assertThat(snapshots.read(next, 0, 10).length()).isEqualTo(10);
        }
    }

    @Test
    void deletesAnAbandonedFetchWhenThereIsANewerSnapshot() throws IOException {
        try (RocksStorage storage = open()) {
            create(storage, 5);
            fetchHalf(storage, 7);
            create(storage, 6);
            assertThat(files()).containsExactly(name(6), "fetch.part");
        }
        try (RocksStorage storage = open()) {
            assertThat(files()).containsExactly(name(6), "fetch.part");
            create(storage, 7);
            assertThat(files()).containsExactly(name(7));
            fetchHalf(storage, 7);
            assertThat(files()).containsExactly(name(7));
        }
    }

    private static void fetchHalf(RocksStorage storage, long index) throws IOException {
        try (Writing fetch = storage.snapshots("g/1").fetch(new Stored(meta(index), 10, 0))) {
            fetch.out().write(new byte[5]);
        }
    }

    @Test
    void deletesFilesThatACrashLeft() throws IOException {
        try (RocksStorage storage = open()) {
            create(storage, 5);
        }
        Files.copy(directory().resolve(name(5)), directory().resolve(name(3)));
        Files.write(directory().resolve("create.tmp"), new byte[10]);
        Files.write(directory().resolve("fetch.part"), new byte[10]);
        Files.write(directory().resolve("install.tmp"), new byte[0]);
        try (RocksStorage storage = open()) {
            assertThat(storage.snapshots("g/1").latest().orElseThrow().meta()).isEqualTo(meta(5));
            assertThat(files()).containsExactly(name(5));
            try (Writing fetch = storage.snapshots("g/1").fetch(new Stored(meta(9), 3, 0))) {
                assertThat(fetch.position()).isZero();
            }
        }
    }

    @Test
    void namesTheNewestFileWhenItIsDamaged() throws IOException {
        for (long position : new long[] {0, 20, 1070}) {
            try (RocksStorage storage = open()) {
                create(storage, 5);
            }
            Path file = directory().resolve(name(5));
            Damage.flipBit(file, position == 1070 ? Files.size(file) - 5 : position);
            try (RocksStorage storage = open()) {
                SnapshotStore snapshots = storage.snapshots("g/1");
                assertThatThrownBy(snapshots::latest)
                        .isInstanceOf(UncheckedIOException.class)
                        .hasMessageContaining(name(5));
                // A newer snapshot replaces the damaged one.
                create(storage, 6);
                assertThat(snapshots.latest()).isPresent();
                assertThat(files()).containsExactly(name(6));
            }
            Files.delete(directory().resolve(name(6)));
        }
    }

    @Test
    void usesAnOlderSnapshotOnlyIfTheLogContinuesFromIt() throws IOException {
        Path copy = root.resolve("copy");
        try (RocksStorage storage = open()) {
            create(storage, 5);
            Files.copy(directory().resolve(name(5)), copy);
            create(storage, 8);
            storage.write(List.of(new GroupBatch("g/1", Writes.put(Writes.entries(1, 11, 1)))));
        }
        // Restore the older file, as if the process had been killed before it was deleted.
        Files.move(copy, directory().resolve(name(5)));
        Path file = directory().resolve(name(8));
        Damage.flipBit(file, Files.size(file) / 2);
        try (RocksStorage storage = open()) {
            assertThat(storage.snapshots("g/1").latest().orElseThrow().meta()).isEqualTo(meta(5));
            storage.write(List.of(new GroupBatch("g/1", Writes.compact(8, 1))));
        }
        try (RocksStorage storage = open()) {
            assertThatThrownBy(() -> storage.snapshots("g/1").latest())
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessageContaining(name(8));
        }
    }

    @Test
    void completesAFetchWhoseCommitWasInterrupted() throws IOException {
        Bytes content = Bytes.wrap(new byte[500]);
        Stored offered = new Stored(meta(9), 500, content.crc32c());
        try (RocksStorage storage = open()) {
            try (Writing fetch = storage.snapshots("g/1").fetch(offered)) {
                content.writeTo(fetch.out());
            }
            Damage.append(directory().resolve("fetch.part"), SnapshotFile.encodeFooter(500, content.crc32c()));
        }
        try (RocksStorage storage = open();
                Writing fetch = storage.snapshots("g/1").fetch(offered)) {
            assertThat(fetch.position()).isEqualTo(500);
            assertThat(fetch.commit()).isEqualTo(offered);
            assertThat(storage.snapshots("g/1").latest()).contains(offered);
        }
    }

    @Test
    void aFetchCommittedAfterItsStorageClosedDoesNotReplaceNewerSnapshots() throws IOException {
        Bytes content = Bytes.wrap(new byte[500]);
        RocksStorage closed = open();
        Writing late = closed.snapshots("g/1").fetch(new Stored(meta(5), 500, content.crc32c()));
        content.writeTo(late.out());
        closed.close();
        try (RocksStorage storage = open()) {
            Stored newest = create(storage, 6);
            assertThatThrownBy(late::commit).isInstanceOf(IOException.class);
            assertThat(files()).contains(name(6));
            assertThat(storage.snapshots("g/1").latest()).contains(newest);
        }
    }

    @Test
    void aClosedStorageWritesAndDeletesNoSnapshots() throws IOException {
        RocksStorage closed = open();
        SnapshotStore snapshots = closed.snapshots("g/1");
        Writing late = snapshots.create(meta(5));
        closed.close();
        try (RocksStorage storage = open();
                Writing writing = storage.snapshots("g/1").create(meta(6))) {
            late.close();
            assertThatThrownBy(() -> snapshots.create(meta(7))).hasMessageContaining("closed");
            assertThatThrownBy(() -> snapshots.fetch(new Stored(meta(7), 1, 0))).hasMessageContaining("closed");
            assertThat(writing.commit().meta()).isEqualTo(meta(6));
        }
    }

    /** The process may be killed after the group is deleted from the log and before its files are deleted. */
    @Test
    void deletesTheFilesOfARemovedGroupWhenTheStorageOpens() throws IOException {
        try (RocksStorage storage = open()) {
            create(storage, 5);
            storage.removeGroup("g/1");
            assertThat(directory()).doesNotExist();
        }
        Files.createDirectories(directory());
        Files.write(directory().resolve("left.snapshot"), new byte[10]);
        open().close();
        assertThat(directory()).doesNotExist();
    }
}

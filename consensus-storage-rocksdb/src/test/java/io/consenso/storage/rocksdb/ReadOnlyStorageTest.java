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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReadOnlyStorageTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final SnapshotMeta META = new SnapshotMeta(20, 1, Membership.of(List.of(SELF)));
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().cluster("shop").journalBytesMax(1 << 20).build();

    @TempDir
    Path directory;

    @BeforeEach
    void write() throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF, OPTIONS)) {
            Writes.append(storage, 1, 41);
            try (SnapshotStore.Writing writing = storage.snapshots(GROUP).create(META)) {
                writing.out().write(new byte[1000]);
                writing.commit();
            }
            Writes.write(storage, Writes.compact(10, 1));
            Writes.write(storage, Writes.vote("the last record"));
        }
    }

    private Path snapshot() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("snapshots/1-g"))) {
            return files.findFirst().orElseThrow();
        }
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                int sum = Files.isRegularFile(path)
                        ? Bytes.wrap(Files.readAllBytes(path)).crc32c()
                        : 0;
                files.put(path, Files.getLastModifiedTime(path) + " " + sum);
            }
        }
        return files;
    }

    @Test
    void readsEverythingAndChangesNothingThatAStartWouldCleanUp() throws IOException {
        Path snapshot = snapshot();
        for (String name : List.of("create.tmp", "install.tmp", "fetch.part", "0".repeat(20) + "-0.snapshot")) {
            Files.writeString(snapshot.resolveSibling(name), "left by a crash");
        }
        Files.createFile(directory.resolve("OWNER-1"));
        Files.delete(directory.resolve("LOCK"));
        Map<Path, String> before = files();
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            assertThat(storage.self()).isEqualTo(SELF);
            assertThat(storage.cluster()).isEqualTo("shop");
            assertThat(storage.groups()).containsExactly(GROUP);
            assertThat(storage.verify(GROUP)).isEmpty();
            Log log = storage.log(GROUP);
            assertThat(log.hardState()).contains(Bytes.ofUtf8("the last record"));
            assertThat(log.entries(1, 100, Long.MAX_VALUE)).isEqualTo(Writes.entries(11, 41, 1));
            assertThat(storage.snapshots(GROUP).latest().orElseThrow().meta()).isEqualTo(META);

            assertThatThrownBy(() -> Writes.write(storage, Writes.vote("x"))).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> storage.removeGroup(GROUP)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> storage.snapshots(GROUP).create(META)).isInstanceOf(IOException.class);
            assertThatThrownBy(() -> storage.log("other")).hasMessageContaining("has the groups [g], not 'other'");
        }
        RocksStorage.requireClosed(directory);
        assertThat(Remains.read(directory).groups()).hasSize(1);
        assertThat(files()).isEqualTo(before);
    }

    @Test
    void reportsADamagedSnapshot() throws IOException {
        Damage.flipBit(snapshot(), 500);
        assertDamagedSnapshot("checksum mismatch");
    }

    @Test
    void reportsAMissingSnapshot() throws IOException {
        Files.delete(snapshot());
        assertDamagedSnapshot("up to 10");
    }

    private void assertDamagedSnapshot(String cause) throws IOException {
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            Storage.Damage damage = storage.verify(GROUP).orElseThrow();
            assertThat(damage.cause()).contains(cause);
            assertThat(damage.isInSnapshot()).isTrue();
            assertThat(damage.lastEntry()).isZero();
            assertThat(storage.damage(GROUP)).contains(damage);
        }
    }

    @Test
    void aSnapshotThatCannotBeOpenedIsNoDamage() throws IOException {
        Path snapshot = snapshot();
        Files.delete(snapshot);
        Files.createSymbolicLink(snapshot, snapshot);
        try (ReadOnlyStorage storage = ReadOnlyStorage.open(directory)) {
            assertThatThrownBy(() -> storage.verify(GROUP))
                    .isInstanceOfSatisfying(
                            UnusableStorageException.class,
                            e -> assertThat(e.kind()).isEqualTo(UnusableStorageException.Kind.IO_ERROR));
            assertThat(storage.damage(GROUP)).isEmpty();
        }
    }
}

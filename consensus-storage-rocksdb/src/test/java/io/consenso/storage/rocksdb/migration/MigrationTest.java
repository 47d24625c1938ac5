// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import static io.consenso.storage.rocksdb.migration.FormatOneSample.MANIFEST;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.NEWER_SNAPSHOT;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.ONLY_SNAPSHOT;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.OPTIONS;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.SELF;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.TABLE;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.WRITE_AHEAD_LOG;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.assertOpensWhole;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.files;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.format.ChecksummedRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

/** A directory of format 1 either opens with all its data, or is refused and stays as it was. */
final class MigrationTest {
    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        FormatOneSample.unpack(directory);
    }

    @Test
    void keepsLogsVotesSnapshotsAndIdentity() throws IOException {
        assertOpensWhole(directory);
        assertOpensWhole(directory);
        assertThat(Files.readString(directory.resolve("STORAGE")))
                .startsWith("consenso-storage 2\n")
                .contains("incarnation 4\n");
    }

    @Test
    void keepsTheFilesOfTheApplication() throws IOException {
        Path own = Files.writeString(directory.resolve("peers"), "a,b,c");
        RocksStorage.open(directory, SELF, OPTIONS).close();
        assertThat(own).hasContent("a,b,c");
    }

    /** The old build may have written since. */
    @Test
    void doesNotContinueACopyThatWasNotCommitted() throws IOException {
        Path copy = directory.resolve("migration-" + Long.toHexString(FormatOneSample.STORAGE_ID));
        try (RocksStorage stale = RocksStorage.open(copy, SELF, OPTIONS)) {
            Writes.append(stale, 1, 10);
        }
        assertOpensWhole(directory);
    }

    @Test
    void createsADirectoryAgainWhoseCreationWasInterrupted() throws IOException {
        new Identity(1, "default", SELF, 42, 0).write(directory);
        assertRefused("STORAGE is an older copy");
        DurableFiles.deleteTree(directory.resolve("snapshots"));
        Files.delete(directory.resolve("MARK"));
        try (RocksStorage storage = RocksStorage.open(directory, SELF, OPTIONS)) {
            assertThat(storage.groups()).isEmpty();
        }
        assertThat(Identity.read(directory)).contains(new Identity("default", SELF, 42, 1));
    }

    /** The record has its full length and a wrong checksum. */
    @ParameterizedTest
    @ValueSource(strings = {WRITE_AHEAD_LOG, MANIFEST})
    void dropsAWriteThatAPowerFailureHasTorn(String file) throws IOException {
        Damage.append(directory.resolve(file), new byte[] {1, 2, 3, 4, 5, 0, 1, 9, 9, 9, 9, 9});
        assertOpensWhole(directory);
    }

    @Test
    void usesAnOlderSnapshotIfTheLogContinuesFromIt() throws IOException {
        Damage.flipBit(directory.resolve(NEWER_SNAPSHOT), 5000);
        FormatOneSample.assertOpensWith(directory, 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {TABLE, WRITE_AHEAD_LOG, MANIFEST, ONLY_SNAPSHOT})
    void refusesADamagedFile(String file) throws IOException {
        Path path = directory.resolve(file);
        Damage.flipBit(path, Files.size(path) / 2);
        assertRefused("could not be migrated; its data is unchanged");
    }

    @ParameterizedTest
    @ValueSource(strings = {TABLE, WRITE_AHEAD_LOG, MANIFEST, "log/CURRENT", "MARK"})
    void refusesAMissingFile(String file) throws IOException {
        Files.delete(directory.resolve(file));
        assertRefused("could not be migrated; its data is unchanged");
    }

    @Test
    void refusesALogWithoutItsLastAcknowledgedWrite() throws IOException {
        Path log = directory.resolve(WRITE_AHEAD_LOG);
        Damage.truncate(log, Files.size(log) - 1);
        assertRefused("has lost acknowledged writes");
    }

    @Test
    void refusesALogThatIsOlderThanTheIdentity() throws IOException {
        new Identity(1, "default", SELF, FormatOneSample.STORAGE_ID, 3).write(directory);
        assertRefused("one of them is an older copy");
    }

    @Test
    void refusesALogOnAnotherDisk(@TempDir Path elsewhere) throws IOException {
        Path moved = Files.move(directory.resolve("log"), elsewhere.resolve("log"));
        Files.createSymbolicLink(directory.resolve("log"), moved);
        assertRefused(Kind.NEEDS_MIGRATION, "'log' is a link or a mount point");
    }

    @Test
    void refusesAGroupThatNoReplicaCouldStart() throws Exception {
        NativeLibrary.load();
        byte[] key = Keys.of(Keys.STORAGE, 5);
        try (RocksDB old = RocksDB.open(directory.resolve("log").toString())) {
            old.put(key, ChecksummedRecord.seal(key, GroupNames.encode("client/42")));
        }
        assertRefused(Kind.NEEDS_MIGRATION, "the name of group 'client/42' is reserved");
    }

    @Test
    void doesNotMigrateForAnotherPeerOrCluster() throws IOException {
        assertRefused(() -> RocksStorage.open(directory, PeerId.of("b")), "expected that of peer 'b'");
        RocksOptions other = RocksOptions.builder().cluster("other").build();
        assertRefused(() -> RocksStorage.open(directory, SELF, other), "expected that of cluster 'other'");
    }

    @Test
    void doesNotMigrateForATool() throws IOException {
        assertRefused(() -> RocksStorage.openExisting(directory), "Start its node with this build to migrate it");
    }

    private void assertRefused(String reason) throws IOException {
        assertRefused(Kind.DAMAGED, reason);
    }

    private void assertRefused(Kind kind, String reason) throws IOException {
        assertRefused(() -> RocksStorage.open(directory, SELF, OPTIONS), reason, kind.advice());
    }

    private void assertRefused(ThrowingCallable opening, String... reasons) throws IOException {
        Map<String, Integer> before = files(directory);
        assertThatThrownBy(opening).isInstanceOf(UnusableStorageException.class).hasMessageContainingAll(reasons);
        assertThat(files(directory)).isEqualTo(before);
    }
}

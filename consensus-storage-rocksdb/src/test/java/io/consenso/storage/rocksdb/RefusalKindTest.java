// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.log.directory.OwnerSocket;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Each reason to refuse a directory has its kind, and only proved damage is called damage. */
@SuppressWarnings("try") // some resources are only held
final class RefusalKindTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(1 << 20).build();

    @TempDir
    Path directory;

    private RocksStorage open() throws IOException {
        return RocksStorage.open(directory, SELF, OPTIONS);
    }

    private static void assertKind(Kind kind, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        UnusableStorageException.class,
                        e -> assertThat(e.kind()).as(e.toString()).isEqualTo(kind))
                .hasMessageEndingWith(kind.advice());
    }

    private void assertBothRefuse(Kind kind) {
        assertKind(kind, () -> ReadOnlyStorage.open(directory));
        assertKind(kind, this::open);
    }

    @Test
    void inUse() throws IOException {
        try (RocksStorage _ = open()) {
            assertBothRefuse(Kind.IN_USE);
        }
        try (ReadOnlyStorage _ = ReadOnlyStorage.open(directory)) {
            assertKind(Kind.IN_USE, this::open);
        }
        // A process that has lost its file lock.
        try (OwnerSocket _ = OwnerSocket.open(directory)) {
            assertBothRefuse(Kind.IN_USE);
        }
        open().close();
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void everyUserCanLearnThatTheOwnerOfASocketHasEnded() throws IOException {
        try (OwnerSocket _ = OwnerSocket.open(directory);
                Stream<Path> files = Files.list(directory)) {
            assertThat(Files.getPosixFilePermissions(files.findFirst().orElseThrow()))
                    .contains(PosixFilePermission.OTHERS_WRITE);
        }
    }

    @Test
    void tooNew() throws IOException {
        open().close();
        String text = "consenso-storage 3\n";
        Files.writeString(
                directory.resolve("STORAGE"),
                text + "crc32c " + Integer.toHexString(Bytes.ofUtf8(text).crc32c()) + "\n");
        assertBothRefuse(Kind.TOO_NEW);
        assertKind(Kind.TOO_NEW, () -> RocksStorage.requireClosed(directory));
    }

    @Test
    void anotherPeerOrCluster() throws IOException {
        open().close();
        assertKind(Kind.WRONG_IDENTITY, () -> RocksStorage.open(directory, PeerId.of("b")));
        assertKind(
                Kind.WRONG_IDENTITY,
                () -> RocksStorage.open(
                        directory, SELF, OPTIONS.toBuilder().cluster("other").build()));
    }

    @Test
    void noStorage() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        for (Path path : List.of(directory, directory.resolve("missing"), file, file.resolve("below"))) {
            assertKind(Kind.NO_STORAGE, () -> ReadOnlyStorage.open(path));
            assertKind(Kind.NO_STORAGE, () -> RocksStorage.openExisting(path));
        }
    }

    @Test
    void aLogOnAVolumeThatIsNotMounted() throws IOException {
        open().close();
        DurableFiles.deleteTree(directory.resolve("log"));
        Files.createSymbolicLink(directory.resolve("log"), directory.resolve("volume"));
        assertBothRefuse(Kind.NO_STORAGE);
    }

    @Test
    void anInterruptedMigration() throws IOException {
        long storageId;
        try (RocksStorage storage = open()) {
            storageId = storage.storageId();
        }
        Path copy = Files.createDirectory(directory.resolve("migration-" + Long.toHexString(storageId)));
        Files.move(directory.resolve("log"), copy.resolve("log"));
        assertKind(Kind.NEEDS_MIGRATION, () -> ReadOnlyStorage.open(directory));
        open().close();
    }

    @Test
    void aMissingTableIsDamage() throws IOException {
        open().close();
        try (Stream<Path> files = Files.list(directory.resolve("log/rocksdb"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow());
        }
        assertBothRefuse(Kind.DAMAGED);
    }

    @Test
    void aTableThatCannotBeOpenedIsNoDamage() throws IOException {
        open().close();
        try (Stream<Path> files = Files.list(directory.resolve("log/rocksdb"))) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .findFirst()
                    .orElseThrow();
            Files.delete(table);
            Files.createSymbolicLink(table, table);
        }
        assertBothRefuse(Kind.IO_ERROR);
    }

    @Test
    void errorsOfTheSystem() {
        assertThat(Diagnosis.kind(new IOException("group 'x'", new IOException("No space left on device"))))
                .isEqualTo(Kind.FULL);
        assertThat(Diagnosis.kind(new FileSystemException("f", null, "Disk quota exceeded")))
                .isEqualTo(Kind.FULL);
        assertThat(Diagnosis.kind(rocks(Status.Code.IOError, Status.SubCode.NoSpace, "?")))
                .isEqualTo(Kind.FULL);
        assertThat(List.of(
                        new AccessDeniedException("f"),
                        new FileNotFoundException("f (Read-only file system)"),
                        rocks(Status.Code.Corruption, Status.SubCode.None, "IO error: 9.sst: Permission denied")))
                .allMatch(e -> Diagnosis.kind(e) == Kind.NOT_PERMITTED);
        assertThat(List.of(
                        new IOException("Input/output error"),
                        new IOException("Auf dem Laufwerk ist kein Platz"),
                        new FileNotFoundException("Permission denied/f (Too many open files)"),
                        rocks(Status.Code.Corruption, Status.SubCode.None, "IO error: 9.sst: Input/output error")))
                .allMatch(e -> Diagnosis.kind(e) == Kind.IO_ERROR);
    }

    private static RocksDBException rocks(Status.Code code, Status.SubCode subCode, String text) {
        return new RocksDBException(new Status(code, subCode, text));
    }

    @Test
    void aRocksDbThatCannotBeUsed() throws IOException {
        NativeLibrary.requireSupported(directory, new RocksDB.Version((byte) 11, (byte) 1, (byte) 1));
        NativeLibrary.requireSupported(directory, new RocksDB.Version((byte) 12, (byte) 0, (byte) 0));
        assertKind(
                Kind.WRONG_ROCKSDB,
                () -> NativeLibrary.requireSupported(directory, new RocksDB.Version((byte) 11, (byte) 0, (byte) 4)));
        assertThat(NativeLibrary.notLoaded(directory, new RuntimeException("it was not found inside JAR"))
                        .kind())
                .isEqualTo(Kind.WRONG_ROCKSDB);
        assertThat(NativeLibrary.notLoaded(directory, new UnsatisfiedLinkError("failed to map segment")))
                .hasMessageContaining("ROCKSDB_SHAREDLIB_DIR");
    }

    @Test
    void deniedNativeAccessNamesTheFlag() {
        var denied = new IllegalCallerException("Illegal native access from an unnamed module");
        assertThat(NativeLibrary.notLoaded(directory, denied).kind()).isEqualTo(Kind.NOT_PERMITTED);
        assertThat(NativeLibrary.notLoaded(directory, denied))
                .hasMessageContaining("--enable-native-access=ALL-UNNAMED");
    }
}

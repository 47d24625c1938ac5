// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.storage.rocksdb.CrashImage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.OtherProcess;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.Writes;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class OpeningTest {
    private static final PeerId SELF = PeerId.of("a");

    @TempDir
    Path root;

    private Path directory = Path.of("");

    @BeforeEach
    void nameDirectory() {
        directory = root.resolve("x").resolve("data");
    }

    private void openAndClose() throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            Writes.append(storage, 1, 31);
        }
    }

    private AbstractThrowableAssert<?, ?> assertRefused() {
        return assertThatThrownBy(() -> RocksStorage.open(directory, SELF))
                .isInstanceOf(UnusableStorageException.class)
                .hasMessageContaining(directory.toString());
    }

    @Test
    void countsItsIncarnations() throws IOException {
        for (int i = 1; i <= 3; i++) {
            try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
                assertThat(storage.incarnation()).isEqualTo(i);
                assertThat(storage.self()).isEqualTo(SELF);
            }
        }
    }

    /** Some network file systems cannot sync a directory. Here /proc has the same limitation. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void saysWhichDirectoryCannotBeSynced() {
        assertThatThrownBy(() -> DurableFiles.syncDirectory(Path.of("/proc/self")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("directory /proc/self cannot be synced");
    }

    /** An interrupt is no fault of the directory, so the message must not name it as the cause. */
    @Test
    void saysThatItsThreadWasInterrupted() {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> RocksStorage.open(directory, SELF)).isInstanceOf(ClosedByInterruptException.class);
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void refusesASecondOpenInThisProcess() throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            assertRefused().hasMessageContaining("already open in this process");
            // The failed attempt does not affect the open storage.
            Writes.append(storage, 1, 11);
        }
        openAndClose();
    }

    @Test
    @Tag("slow")
    void refusesASecondOpenInAnotherProcess() throws Exception {
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            assertThat(storage.incarnation()).isEqualTo(1);
            assertThat(openInAnotherProcess()).contains("another process has it open");
        }
    }

    /** When a process closes any descriptor of a file, the kernel releases its POSIX locks on the file. */
    @Test
    @Tag("process")
    void refusesASecondOpenInAnotherProcessAfterThisOneHasReadAllFiles() throws Exception {
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            CrashImage.take(directory, root.resolve("backup"));
            assertThat(openInAnotherProcess()).contains("another process has it open");
            Writes.append(storage, 1, 11);
        }
        openAndClose();
    }

    @Test
    @Tag("process")
    void refusesASecondOpenInAnotherProcessAfterTheLockFileWasDeleted() throws Exception {
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            Files.delete(directory.resolve("LOCK"));
            assertThat(openInAnotherProcess()).contains("another process has it open");
            Writes.append(storage, 1, 11);
        }
        openAndClose();
    }

    private String openInAnotherProcess() throws IOException, InterruptedException {
        Process child = OtherProcess.start("open", directory);
        assertThat(child.waitFor(60, TimeUnit.SECONDS)).isTrue();
        return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    @Test
    void refusesTheDirectoryOfAnotherPeer() throws IOException {
        openAndClose();
        assertThatThrownBy(() -> RocksStorage.open(directory, PeerId.of("b")))
                .isInstanceOf(UnusableStorageException.class)
                .hasMessageContaining("expected that of peer 'b', found that of 'a'")
                .hasMessageContaining(directory.toString());
    }

    @Test
    void refusesTheDirectoryOfAnotherCluster() throws IOException {
        openAndClose();
        assertThatThrownBy(() -> RocksStorage.open(
                        directory, SELF, RocksOptions.builder().cluster("other").build()))
                .isInstanceOf(UnusableStorageException.class)
                .hasMessageContaining("expected that of cluster 'other', found that of 'default'");
    }

    @Test
    void refusesAnUnknownFormat() throws IOException {
        openAndClose();
        Path file = directory.resolve("STORAGE");
        String text = Files.readString(file);
        for (int format : new int[] {0, 3}) {
            String body = text.substring(0, text.lastIndexOf("crc32c"))
                    .replace("consenso-storage 2", "consenso-storage " + format);
            String checksum = Integer.toHexString(Bytes.ofUtf8(body).crc32c());
            Files.writeString(file, body + "crc32c " + checksum + "\n");
            Map<Path, String> before = contents();
            assertRefused().hasMessageContaining("expected format version 2, found " + format);
            assertThat(contents()).isEqualTo(before);
        }
    }

    private Map<Path, String> contents() throws IOException {
        Map<Path, String> contents = new HashMap<>();
        for (Path file : new CrashImage(directory).files()) {
            contents.put(file, Bytes.wrap(Files.readAllBytes(file)).toString());
        }
        return contents;
    }

    @Test
    void refusesADamagedIdentity() throws IOException {
        openAndClose();
        Path file = directory.resolve("STORAGE");
        Files.writeString(file, Files.readString(file).replace("peer a", "peer b"));
        assertRefused().hasMessageContaining("identity file STORAGE is damaged");
        Files.writeString(file, "");
        assertRefused().hasMessageContaining("identity file STORAGE is damaged");
    }

    @Test
    void refusesALogWithoutIdentity() throws IOException {
        openAndClose();
        Files.delete(directory.resolve("STORAGE"));
        assertRefused().hasMessageContaining("STORAGE is missing although 'log' exists");
    }

    @Test
    void refusesAnIdentityWithoutLog() throws IOException {
        openAndClose();
        DurableFiles.deleteTree(directory.resolve("log"));
        assertRefused().hasMessageContaining("its log is missing");
        assertRefused().hasMessageContaining("its log is missing");
    }

    @Test
    void refusesADirectoryWithoutMark() throws IOException {
        openAndClose();
        Files.delete(directory.resolve("MARK"));
        assertRefused().hasMessageContaining("MARK is missing");
    }

    @Test
    void refusesTheLogOfAnotherStorage() throws IOException {
        openAndClose();
        Path own = directory;
        directory = root.resolve("other");
        openAndClose();
        DurableFiles.deleteTree(own.resolve("log"));
        CrashImage.take(directory.resolve("log"), own.resolve("log"));
        directory = own;
        assertRefused().hasMessageContaining("expected the log of storage");
    }

    @Test
    void refusesALogFromABackup() throws IOException {
        openAndClose();
        CrashImage backup = CrashImage.take(directory.resolve("log"), root.resolve("backup"));
        openAndClose();
        DurableFiles.deleteTree(directory.resolve("log"));
        CrashImage.take(backup.directory(), directory.resolve("log"));
        assertRefused().hasMessageContaining("one of them is an older copy");
    }

    @Test
    void startsAgainWhenItsCreationWasInterrupted() throws IOException {
        Files.createDirectories(directory);
        Identity cut = new Identity("default", SELF, 42, 0);
        cut.write(directory);
        openAndClose();
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            assertThat(storage.storageId()).isEqualTo(42);
            assertThat(storage.incarnation()).isEqualTo(2);
        }
    }

    @Test
    void opensAfterAnInterruptedOpening() throws IOException {
        openAndClose();
        byte[] before = Files.readAllBytes(directory.resolve("STORAGE"));
        openAndClose();
        // Now the log has the second incarnation, but the identity file has the first.
        Files.write(directory.resolve("STORAGE"), before);
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            assertThat(storage.incarnation()).isEqualTo(3);
        }
    }

    @Test
    void refusesAnIdentityFromABackup() throws IOException {
        openAndClose();
        byte[] before = Files.readAllBytes(directory.resolve("STORAGE"));
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            Writes.write(storage, Writes.vote("later"));
        }
        openAndClose();
        Files.write(directory.resolve("STORAGE"), before);
        assertRefused().hasMessageContaining("one of them is an older copy");
    }

    @Test
    void worksWithoutFsync() throws IOException {
        for (int i = 0; i < 2; i++) {
            try (RocksStorage storage = RocksStorage.open(
                    directory, SELF, RocksOptions.builder().fsync(false).build())) {
                Writes.append(storage, 1, 31);
                assertThat(storage.log(Writes.GROUP).lastIndex()).isEqualTo(30);
            }
        }
    }

    @Test
    void refusesInvalidOptions() {
        RocksOptions options = RocksOptions.defaults();
        assertThatThrownBy(() -> options.toBuilder().cluster("a b").build())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> options.toBuilder().cacheBytes(0).build())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> options.toBuilder().journalBytesMax(1).build())
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void refusesGroupNamesThatAreNoText() throws IOException {
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            for (String name : new String[] {"", "x".repeat(129), "\ud800"}) {
                assertThatThrownBy(() -> storage.log(name)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }
}

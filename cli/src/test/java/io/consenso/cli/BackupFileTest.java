// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.runtime.Backup;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
    /** An empty header of a snapshot, and a state. */
    private static final Bytes CONTENT = Bytes.wrap(new byte[] {0, 1, 2, 3});

    private final Path directory;
    private final BackupFile file;

    BackupFileTest(@TempDir Path directory) {
        this.directory = directory;
        file = new BackupFile(directory.resolve("b.backup"));
    }

    @Test
    void aSecondBackupThatFailsDoesNotHarmTheFirstOne() throws IOException {
        file.replace(first -> {
            Backup backup = write(1, CONTENT, first);
            assertThatThrownBy(() -> file.replace(second -> {
                        write(2, Bytes.EMPTY, second);
                        throw new IllegalStateException("no leader");
                    }))
                    .hasMessage("no leader");
            return backup;
        });
        assertOnlyBackup(1);
    }

    @Test
    void aBackupIsPrivateFromItsFirstByteAndItsDirectoryIsUnchanged() throws IOException {
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.setPosixFilePermissions(Files.createFile(file.path()), PosixFilePermissions.fromString("rw-r--r--"));
        file.replace(out -> {
            assertThat(rights(directory.resolve("b.backup.partial"))).isEqualTo("rw-------");
            return write(1, CONTENT, out);
        });
        assertThat(rights(file.path())).isEqualTo("rw-------");
        assertThat(rights(directory)).isEqualTo("rwxr-xr-x");
    }

    private static String rights(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    @Test
    void anIncompleteBackupDoesNotReplaceAGoodOne() throws IOException {
        file.replace(out -> write(1, CONTENT, out));
        assertThatThrownBy(() -> file.replace(out -> write(2, CONTENT.slice(0, 2), out)))
                .hasMessageContaining("damaged or incomplete");
        assertOnlyBackup(1);
    }

    @Test
    void theNameMayBeAsLongAsTheFileSystemAllows() throws IOException {
        Path longest = directory.resolve("b".repeat(255));
        try (PartialFile first = new PartialFile(longest);
                PartialFile second = new PartialFile(longest)) {
            first.commit();
            second.commit();
        }
        assertThat(longest).exists();
    }

    @Test
    void aFinishedWriterLeavesTheFileOfTheNextOneAlone() throws IOException {
        PartialFile first = new PartialFile(file.path());
        first.commit();
        try (PartialFile second = new PartialFile(file.path())) {
            first.close();
            assertThat(second.path()).exists();
        }
    }

    @Test
    @Tag("process")
    void theNameOfABackupIsSynced() throws IOException {
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            file.replace(out -> write(1, CONTENT, out));
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .anyMatch(event -> directory.toString().equals(event.getString("path")));
    }

    private void assertOnlyBackup(long index) throws IOException {
        assertThat(file.verify().groups().getFirst().index()).isEqualTo(index);
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactly(file.path());
        }
    }

    private static Backup write(long index, Bytes written, OutputStream out) {
        Backup backup = new Backup(index, CONTENT.length(), CONTENT.crc32c());
        try {
            backup.writeTo(out);
            written.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return backup;
    }
}

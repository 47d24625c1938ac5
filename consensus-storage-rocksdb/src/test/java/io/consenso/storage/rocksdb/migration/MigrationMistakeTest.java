// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import static io.consenso.storage.rocksdb.migration.FormatOneSample.ONLY_SNAPSHOT;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.OPTIONS;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.SELF;
import static io.consenso.storage.rocksdb.migration.FormatOneSample.assertOpensWhole;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The migration cannot be undone. So it refuses a mistake of the operator that the old build refused, too. */
final class MigrationMistakeTest {
    @TempDir
    Path directory;

    @BeforeEach
    void unpack() throws IOException {
        FormatOneSample.unpack(directory);
    }

    /** For example, the volume with the snapshots is not mounted yet, or they were not copied. */
    @ParameterizedTest
    @ValueSource(strings = {"snapshots", "snapshots/1-long", ONLY_SNAPSHOT})
    @Tag("slow")
    void opensWholeWhenMissingSnapshotsAreBack(String missing, @TempDir Path elsewhere) throws IOException {
        Path home = directory.resolve(missing);
        Path away = Files.move(home, elsewhere.resolve("away"));
        assertThatThrownBy(() -> RocksStorage.open(directory, SELF, OPTIONS))
                .hasMessageContainingAll("its data is unchanged", "the snapshot of group 'long'");
        Files.move(away, home);
        assertOpensWhole(directory);
    }

    /** A process of format 1 has no socket. If its file LOCK was deleted or read, it only has the lock of RocksDB. */
    @Test
    void refusesADirectoryWhoseRocksDbIsInUse() throws Exception {
        Process old = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        MigrationMistakeTest.class.getName(),
                        directory.resolve("log/LOCK").toString())
                .start();
        try {
            assertThat(old.inputReader().readLine()).isEqualTo("locked");
            assertThatThrownBy(() -> RocksStorage.open(directory, SELF, OPTIONS).close())
                    .isInstanceOf(UnusableStorageException.class);
        } finally {
            old.destroyForcibly().waitFor();
        }
        assertOpensWhole(directory);
    }

    /** Locks the file in the argument as RocksDB does, until the input ends. */
    public static void main(String[] args) throws IOException {
        try (FileChannel file =
                FileChannel.open(Path.of(args[0]), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.lock();
            System.out.println("locked");
            System.in.read();
        }
    }
}

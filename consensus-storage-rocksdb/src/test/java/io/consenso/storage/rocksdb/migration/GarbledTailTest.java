// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.storage.rocksdb.Damage;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A torn write leaves wrong bytes that look like a record of a recycled file. RocksDB reads such a record again for
 * ever, in native code. So another process opens the storage.
 */
@Tag("process")
final class GarbledTailTest {
    /** The seventh byte is the type. */
    private static final byte[] TAIL = {1, 2, 3, 4, 5, 0, 5, 9, 9, 9, 9, 9, 9, 9, 9, 9};

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {FormatOneSample.WRITE_AHEAD_LOG, FormatOneSample.MANIFEST})
    void theMigrationDropsIt(String file) throws Exception {
        FormatOneSample.unpack(directory);
        Damage.append(directory.resolve(file), TAIL);
        assertOpeningEnds();
        FormatOneSample.assertOpensWhole(directory);
    }

    /** A power failure can tear a new manifest before it replaces the current one. */
    @Test
    void aManifestThatIsNotTheCurrentOneIsIgnored() throws Exception {
        FormatOneSample.unpack(directory);
        for (String log : List.of("log", "log/rocksdb")) {
            Files.write(directory.resolve(log).resolve("MANIFEST-000099"), TAIL);
            FormatOneSample.assertOpensWhole(directory);
        }
    }

    @Test
    void theCurrentFormatIsRefused() throws Exception {
        RocksStorage.open(directory, FormatOneSample.SELF, FormatOneSample.OPTIONS)
                .close();
        try (DirectoryStream<Path> manifests =
                Files.newDirectoryStream(directory.resolve("log/rocksdb"), "MANIFEST-*")) {
            for (Path manifest : manifests) {
                Damage.append(manifest, TAIL);
            }
        }
        assertOpeningEnds();
        assertThatThrownBy(() -> RocksStorage.open(directory, FormatOneSample.SELF, FormatOneSample.OPTIONS))
                .isInstanceOf(UnusableStorageException.class)
                .hasMessageContaining("is damaged");
    }

    private void assertOpeningEnds() throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-Djava.library.path=" + System.getProperty("java.library.path"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        FormatOneSample.class.getName(),
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertThat(process.waitFor(1, TimeUnit.MINUTES))
                    .as("the opening ends")
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }
}

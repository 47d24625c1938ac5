// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.spi.StateDisk;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateFilesLinkTest {
    /** Snapshots could be stored there, but no state could be built from them. */
    @Test
    void aFileSystemWithoutHardLinksIsRefused(@TempDir Path directory) throws IOException {
        StateDisk disk = new StateDisk() {
            @Override
            public void sync(Path path) {}
        };
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("no-links.zip"), Map.of("create", "true"))) {
            Path root = zip.getPath("/state");
            var files = new StateFiles(root, disk, new SplittableRandom(1));

            assertThatThrownBy(files::prepare).isInstanceOf(IOException.class).hasMessageContaining("hard links");

            assertThat(StateFiles.children(root)).containsExactly(files.storedFiles());
        }
    }
}

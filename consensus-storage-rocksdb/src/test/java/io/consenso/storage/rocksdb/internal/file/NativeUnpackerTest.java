// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NativeUnpackerTest {
    @Test
    void usesTheFirstPlaceThatAllowsWritingAndExecutingAndLeavesNothing(@TempDir Path root) throws IOException {
        Path noExec = Files.createDirectory(root.resolve("noexec"));
        Path usable = Files.createDirectory(root.resolve("usable"));
        List<Path> tried = new ArrayList<>();

        NativeUnpacker.loadInFirst(List.of(root.resolve("missing"), noExec, usable, root), directory -> {
            tried.add(directory);
            Files.createFile(directory.resolve("library"));
            if (directory.startsWith(noExec)) {
                throw new UnsatisfiedLinkError("failed to map segment from shared object");
            }
        });

        assertThat(tried).hasSize(2);
        assertThat(tried.get(0)).hasParentRaw(noExec);
        assertThat(tried.get(1)).hasParentRaw(usable);
        assertThat(noExec).isEmptyDirectory();
        assertThat(usable).isEmptyDirectory();
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the error messages of the command line. */
class KvMessagesTest {
    @Test
    void anUnusableDirectoryIsNamedWithTheReason(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        try {
            Files.createDirectories(file);
        } catch (IOException e) {
            assertThat(Kv.describe(e)).isEqualTo("cannot use " + file + ": exists and is not a directory");
            return;
        }
        throw new AssertionError("a file was taken for a directory");
    }
}

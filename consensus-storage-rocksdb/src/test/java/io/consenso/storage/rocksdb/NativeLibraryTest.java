// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class NativeLibraryTest {
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aKilledProcessLeavesNoTemporaryFile(@TempDir Path directory, @TempDir Path temporary) throws Exception {
        Process child = OtherProcess.start("write", directory, temporary);
        try (BufferedReader output = child.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.lines().anyMatch("opened"::equals)).isTrue();
        } finally {
            child.destroyForcibly().waitFor();
        }
        assertThat(temporary).isEmptyDirectory();
    }
}

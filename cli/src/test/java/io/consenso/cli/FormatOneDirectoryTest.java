// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline commands leave an undamaged directory of format 1 as it is. */
final class FormatOneDirectoryTest {
    private static final Path SAMPLE = Path.of("../consensus-storage-rocksdb/src/test/resources/format-1/sample.zip");

    @TempDir
    Path data;

    @BeforeEach
    void unpack() throws IOException {
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(SAMPLE))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (!entry.isDirectory()) {
                    Path path = data.resolve(entry.getName());
                    Files.createDirectories(path.getParent());
                    Files.copy(zip, path);
                }
            }
        }
    }

    @Test
    void repairDoesNotAdviseToMoveTheData() {
        assertThat(runAndKeep("repair", "--data", data.toString())).doesNotContain("--yes");
    }

    @Test
    void repairDoesNotMoveTheData() {
        runAndKeep("repair", "--data", data.toString(), "--yes");
    }

    @Test
    void aRestoreThatFailsDoesNotMigrate(@TempDir Path elsewhere) throws IOException {
        Path backup = Files.writeString(elsewhere.resolve("backup"), "this is not a backup");
        runAndKeep("restore", backup.toString(), "--data", data.toString(), "--id", "a", "--group", "long");
    }

    private String runAndKeep(String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        int exitCode =
                Consenso.commandLine(Map.of()).setOut(writer).setErr(writer).execute(arguments);
        assertThat(data.resolve("STORAGE")).as(output.toString()).content().startsWith("consenso-storage 1\n");
        assertThat(exitCode).as(output.toString()).isEqualTo(Consenso.FAILED);
        return output.toString();
    }
}

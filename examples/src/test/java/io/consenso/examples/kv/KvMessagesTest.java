// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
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

    @Test
    void aHintCanBePastedIntoAShell() {
        assertThat(LocalNode.commandLine("my tools/kv", List.of("node", "--peers=a=h:1,b=h:2", "--data=Ann's $disk")))
                .isEqualTo("'my tools/kv' node --peers=a=h:1,b=h:2 '--data=Ann'\\''s $disk'");
    }

    @Test
    void aKilledNodeIsNotExplainedByItsLastLogLine() {
        Optional<String> complaint = Optional.of("port 7001 is in use");
        assertThat(LocalNode.ending(137, complaint)).isEqualTo("was killed by signal 9");
        assertThat(LocalNode.ending(1, complaint)).isEqualTo("ended with exit code 1: port 7001 is in use");
        assertThat(LocalNode.ending(1, Optional.empty())).isEqualTo("ended with exit code 1");
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that no text of a user or a peer reaches a log without the escapes of {@code ForeignText.logger}. */
class LoggersTest {
    @Test
    void everyLoggerKeepsAnEventOnOneLine() throws IOException {
        List<String> withOwnLogger = new ArrayList<>();
        for (Path sources : sourceFolders()) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    if (Files.readString(file).contains("getLogger(")) {
                        withOwnLogger.add(String.valueOf(file.getFileName()));
                    }
                }
            }
        }

        // The module for Kubernetes has no SLF4J, and escapes its only line itself.
        assertThat(withOwnLogger).containsExactlyInAnyOrder("ForeignText.java", "PodAddresses.java");
    }

    static List<Path> sourceFolders() throws IOException {
        try (Stream<Path> top = Files.list(Page.ROOT);
                Stream<Path> integrations = Files.list(Page.ROOT.resolve("integrations"))) {
            return Stream.concat(top, integrations)
                    .filter(module -> !module.endsWith("lab"))
                    .map(module -> module.resolve("src/main/java"))
                    .filter(Files::isDirectory)
                    .toList();
        }
    }
}

// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.examples.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/** A sample while it is written: a directory for each node, and the file with the expected values. */
record Draft(Path directory, Protocol protocol) {
    /** Adds a line to the expected values. */
    void expect(String key, Object value) throws IOException {
        Files.writeString(
                directory.resolve("expected.txt"),
                key + " = " + value + "\n",
                StandardOpenOption.CREATE,
                StandardOpenOption.APPEND);
    }

    /** Records the names with which the nodes were started. */
    void expectSetup(String cluster, List<String> founders, List<String> groups) throws IOException {
        expect("engine", protocol.word());
        expect("cluster", cluster);
        expect("founders", String.join(" ", founders));
        expect("groups", String.join(" ", groups));
    }

    String expected(String key) throws IOException {
        return find(key).orElseThrow();
    }

    Optional<String> find(String key) throws IOException {
        return Files.readAllLines(directory.resolve("expected.txt")).stream()
                .filter(line -> line.startsWith(key + " = "))
                .findFirst()
                .map(line -> line.substring((key + " = ").length()));
    }
}
